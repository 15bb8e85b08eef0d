// One task on each machine asks its name server for the service before each request.
#include <map>
#include <ranges>

#include "core/describe/text.hpp"
#include "simulator/drive/visitors/way.hpp"
#include "simulator/worlds/cluster/dns_route.hpp"

namespace simulator {
namespace {

class WayByDns final : public VisitorWay {
 public:
  explicit WayByDns(VisitScene scene) : scene_(std::move(scene)), world_(scene_.cluster.world()) {}

  void visit() override {
    std::vector<Query> round;
    for (const NodeId node : scene_.machines()) {
      if (!scene_.cluster.plan(node).config->client.dns.enabled) continue;
      follow(node);
      for (const auto& [key, task] : world_.host(node).tasks()) {
        auto route = scene_.is_at_work(task) && scene_.caller_of(key) ? dns_route(world_, node, key) : std::nullopt;
        if (!route) continue;
        round.push_back({{node, world_.now()}, key, task.incarnation, std::move(*route)});
        break;
      }
    }
    for (Query& query : round) {
      query.visit.weight = 1 / static_cast<double>(round.size());
      ask(std::make_shared<Query>(std::move(query)));
    }
  }

 private:
  static constexpr core::Duration resolver_timeout = std::chrono::seconds(5);
  static constexpr core::Duration time_to_store = std::chrono::seconds(10);

  struct Machine {
    checkers::ServiceCaller caller;
    std::string boot_id{};
    TrueTime stored{};  // what `caller.knows` falls back to when the machine starts again
    TrueTime hung_at{};
  };
  struct Query {
    Visit visit;
    core::world::TaskKey key;
    std::uint64_t incarnation = 0;
    DnsRoute route;
    bool is_over = false;
  };

  Machine& follow(NodeId node) {
    Machine& machine = machines_.try_emplace(node, Machine{{.node = node, .uses_dns = true}}).first->second;
    const std::string boot_id = world_.host(node).boot_id();
    if (std::exchange(machine.boot_id, boot_id) != boot_id) machine.caller.knows.at = machine.stored;
    if (world_.is_paused(node)) machine.hung_at = world_.now();
    scene_.catch_up(machine.caller, scene_.conditions.agent_ready(node), {}, "DNS is behind the servers");
    if (scene_.conditions.disk_ready(node).at + time_to_store <= world_.now())
      machine.stored = world_.now() - time_to_store;
    return machine;
  }

  void ask(const std::shared_ptr<Query>& query) {
    const NodeId node = query->visit.node;
    core::world::DnsQueried message = query->route.query;
    message.type = core::world::dns_type::srv;
    message.labels = {scene_.service.name, "service", scene_.service.namespace_};
    for (const auto label : scene_.cluster.plan(node).config->client.dns.domain | std::views::split('.'))
      if (!label.empty()) message.labels.emplace_back(label.begin(), label.end());
    const auto answered = [this, query](const core::world::AnswerDns& answer) {
      for (const core::world::DnsRecord& record : answer.answers) query->visit.list.push_back(record.address);
      if (answer.answers.empty()) query->visit.nothing_found = "gets " + core::describe::text_of(answer.code);
      finish(*query);
    };
    if (!world_.host(node).dns().ask(query->route.to, std::move(message), answered)) {
      query->visit.nothing_found = "finds no name server";
      return finish(*query);
    }
    world_.at(world_.now() + resolver_timeout, [this, query, node] {
      if (query->is_over) return;
      query->visit.nothing_found = "gets no answer from its name server";
      if (follow(node).hung_at >= query->visit.at) query->visit.failure = {1, "the caller's agent hangs"};
      finish(*query);
    });
  }

  void finish(Query& query) {
    if (std::exchange(query.is_over, true)) return;
    const auto& tasks = world_.host(query.visit.node).tasks();
    const auto task = tasks.find(query.key);
    if (task != tasks.end() && task->second.incarnation == query.incarnation && scene_.is_at_work(task->second))
      scene_.report(follow(query.visit.node).caller, query.visit);
  }

  VisitScene scene_;
  io_sim::World& world_;
  std::map<NodeId, Machine> machines_;
};

}  // namespace

std::unique_ptr<VisitorWay> way_by_dns(VisitScene scene) { return std::make_unique<WayByDns>(std::move(scene)); }

}  // namespace simulator
