// One task on each machine asks its name server for the service before each request. With `via: name` it asks only
// once in its life, for the short name, and its requests go where the rules of its network send that address.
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
      const auto kept = kept_.find({query.visit.node, query.key});
      if (kept != kept_.end() && kept->second.incarnation == query.incarnation)
        connect(query, kept->second.address);
      else
        ask(std::make_shared<Query>(std::move(query)));
    }
  }

 private:
  static constexpr core::Duration resolver_timeout = std::chrono::seconds(5);
  static constexpr core::Duration time_to_retry_rules = std::chrono::seconds(10);
  static constexpr core::Duration time_to_store = std::chrono::seconds(10);

  struct Machine {
    checkers::ServiceCaller caller;
    std::string boot_id{};
    TrueTime stored{};  // what `caller.knows` falls back to when the machine starts again
    TrueTime hung_at{};
    checkers::Deadline has_rules{};  // the agent needs descriptors to run nft
  };
  struct Query {
    Visit visit;
    core::world::TaskKey key;
    std::uint64_t incarnation = 0;
    DnsRoute route;
    bool is_over = false;
  };

  struct Kept {
    std::uint64_t incarnation = 0;
    core::Address address;
  };

  bool uses_short_name() const { return scene_.plan.via == "name"; }

  // A neighbour's own address stands for the instance that has it.
  void connect(Query& query, const core::Address& address) {
    const io_sim::Host& host = world_.host(query.visit.node);
    const std::string& container = host.tasks().at(query.key).handle.container;
    const std::string network = host.networks().contains(query.key.alloc_id) ? "/run/netns/" + query.key.alloc_id
                                                                             : "/run/docker/netns/" + container;
    query.visit.list = host.packet_filter().targets(network, address);
    for (core::Address& target : query.visit.list)
      for (const checkers::VisitedInstance& instance : scene_.service.instances)
        if (instance.node == query.visit.node && is_address_of(host, instance.alloc->id, target))
          target = instance.address;
    query.visit.nothing_found = "is refused";
    finish(query);
  }

  bool is_address_of(const io_sim::Host& host, const std::string& alloc_id, const core::Address& target) {
    if (const auto network = host.networks().find(alloc_id); network != host.networks().end())
      inner_ips_[alloc_id] = network->second.address;
    return inner_ips_[alloc_id] == target.ip_text();
  }

  Machine& follow(NodeId node) {
    Machine& machine = machines_.try_emplace(node, Machine{{.node = node, .uses_dns = true}}).first->second;
    const std::string boot_id = world_.host(node).boot_id();
    if (std::exchange(machine.boot_id, boot_id) != boot_id) machine.caller.knows.at = machine.stored;
    if (world_.is_paused(node)) machine.hung_at = world_.now();
    if (uses_short_name() && world_.disk(node).faults().no_descriptors)
      machine.has_rules = {world_.now() + time_to_retry_rules, "the agent cannot write its rules"};
    checkers::Deadline ready = scene_.conditions.agent_ready(node);
    ready.extend(machine.has_rules);
    scene_.catch_up(machine.caller, ready, {}, "DNS is behind the servers");
    if (scene_.conditions.disk_ready(node).at + time_to_store <= world_.now())
      machine.stored = world_.now() - time_to_store;
    return machine;
  }

  void ask(const std::shared_ptr<Query>& query) {
    const NodeId node = query->visit.node;
    core::world::DnsQueried message = query->route.query;
    message.type = uses_short_name() ? core::world::dns_type::a : core::world::dns_type::srv;
    message.labels = {scene_.service.name, uses_short_name() ? "virtual" : "service", scene_.service.namespace_};
    for (const auto label : scene_.cluster.plan(node).config->client.dns.domain | std::views::split('.'))
      if (!label.empty()) message.labels.emplace_back(label.begin(), label.end());
    const auto answered = [this, query](const core::world::AnswerDns& answer) {
      if (uses_short_name() && !answer.answers.empty() && !world_.node_at(answer.answers.front().address)) {
        kept_[{query->visit.node, query->key}] = {query->incarnation, answer.answers.front().address};
        if (!query->is_over && is_alive(*query)) connect(*query, answer.answers.front().address);
        query->is_over = true;
        return;
      }
      for (const core::world::DnsRecord& record : answer.answers) {
        core::Address& found = query->visit.list.emplace_back(record.address);
        // A caller without rules is told the instances that are on their usual port.
        for (const checkers::VisitedInstance& instance : scene_.service.instances)
          if (uses_short_name() && instance.address.ip == found.ip) found = instance.address;
      }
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

  bool is_alive(const Query& query) const {
    const auto& tasks = world_.host(query.visit.node).tasks();
    const auto task = tasks.find(query.key);
    return task != tasks.end() && task->second.incarnation == query.incarnation && scene_.is_at_work(task->second);
  }

  void finish(Query& query) {
    if (!std::exchange(query.is_over, true) && is_alive(query))
      scene_.report(follow(query.visit.node).caller, query.visit);
  }

  VisitScene scene_;
  io_sim::World& world_;
  std::map<NodeId, Machine> machines_;
  std::map<std::pair<NodeId, core::world::TaskKey>, Kept> kept_;
  std::map<std::string, std::string> inner_ips_;  // by allocation ID; a network forgets its address when it ends
};

}  // namespace

std::unique_ptr<VisitorWay> way_by_dns(VisitScene scene) { return std::make_unique<WayByDns>(std::move(scene)); }

}  // namespace simulator
