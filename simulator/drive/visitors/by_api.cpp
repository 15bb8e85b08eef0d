// A program on each machine polls its agent for the serving instances, and keeps its list if that fails.
#include <boost/json/parse.hpp>
#include <map>

#include <fmt/format.h>

#include "simulator/drive/visitors/way.hpp"

namespace simulator {
namespace {

class WayByApi final : public VisitorWay {
 public:
  explicit WayByApi(VisitScene scene) : scene_(std::move(scene)), world_(scene_.cluster.world()) {}

  void visit() override {
    std::vector<NodeId> machines = scene_.machines();
    std::erase_if(machines, [&](NodeId node) {
      if (!world_.has_power(node)) pollers_.erase(node);
      if (world_.is_up(node)) poll(node);
      return !pollers_.contains(node);
    });
    for (const NodeId node : machines) {
      Poller& poller = pollers_.at(node);
      scene_.catch_up(poller.caller, scene_.conditions.agent_ready(node), scene_.plan.every, "the caller polls");
      scene_.report(poller.caller, {node, world_.now(), 1 / static_cast<double>(machines.size()), poller.list});
    }
  }

 private:
  struct Poller {
    checkers::ServiceCaller caller;
    TrueTime asked_at{};
    std::vector<core::Address> list{};
  };

  void poll(NodeId node) {
    const std::string target =
        fmt::format("/v1/service/{}?serving=true&namespace={}", scene_.service.name, scene_.service.namespace_);
    world_.ask(node, {{}, "GET", target, {{"x-nomad-token", scene_.cluster.operator_token()}}, ""},
               [this, node, asked_at = world_.now()](const std::optional<core::world::ApiAnswered>& answer) {
                 if (answer && answer->status == 200) read(node, asked_at, answer->body);
               });
  }

  void read(NodeId node, TrueTime asked_at, const std::string& body) {
    Poller& poller = pollers_.try_emplace(node, Poller{{node}}).first->second;
    if (asked_at < poller.asked_at) return;
    poller.asked_at = asked_at;
    poller.list.clear();
    const boost::json::value listed = boost::json::parse(body);
    for (const boost::json::value& one : listed.as_array())
      poller.list.push_back(checkers::address_of_instance(std::string(one.at("Address").as_string()),
                                                          one.at("Port").to_number<std::int32_t>()));
  }

  VisitScene scene_;
  io_sim::World& world_;
  std::map<NodeId, Poller> pollers_;  // those that have had an answer
};

}  // namespace

std::unique_ptr<VisitorWay> way_by_api(VisitScene scene) { return std::make_unique<WayByApi>(std::move(scene)); }

}  // namespace simulator
