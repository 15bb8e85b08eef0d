#include "simulator/rules/tasks/task_sockets.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

constexpr std::size_t clients_with_sockets_a_round = 32;
// A restarted client needs time to query its host before it recreates the sockets.
constexpr core::Duration patience_with_sockets{15'000'000'000};

// A restarted client takes a task up again when the task's plugin has recovered it.
bool may_await_plugin(const io_sim::Host& host, const core::model::Allocation& alloc, const std::string& task) {
  const std::string& driver = promises::spec_of(alloc).find_task(task)->driver;
  const auto* const record = host.plugins() == nullptr ? nullptr : host.plugins()->record(driver);
  return record != nullptr && record->faults > 0;
}

}  // namespace

TaskSockets::TaskSockets(const Cluster& cluster, std::size_t region) {
  for (const NodeId node : cluster.client_nodes())
    if (cluster.region_of(node) == region) clients_.push_back({.node = node});
}

std::optional<std::string> TaskSockets::at_intervals(const Round& round) {
  std::optional<std::string> wrong;
  for (std::size_t count = std::min(clients_with_sockets_a_round, clients_.size()); count > 0 && !wrong; --count) {
    next_ = (next_ + 1) % clients_.size();
    Client& client = clients_[next_];
    auto seen = round.cluster.world().is_paused(client.node) ? std::nullopt : look_at(round.cluster, client.node);
    client.wrong_since = seen ? std::min(client.wrong_since, round.at) : TrueTime::never();
    if (seen && round.at - client.wrong_since > patience_with_sockets) wrong = std::move(seen);
  }
  return wrong;
}

std::optional<std::string> TaskSockets::look_at(const Cluster& cluster, NodeId node) {
  const core::agent::Agent* const agent = cluster.agent(node);
  const core::client::Client* const client = agent == nullptr ? nullptr : agent->client();
  if (client == nullptr) return std::nullopt;
  const io_sim::Host& host = cluster.world().host(node);
  for (const core::model::Allocation* const alloc : client->allocs())
    for (const auto& [name, state] : alloc->task_states) {
      const core::world::TaskKey key{alloc->id, name};
      const auto task = host.tasks().find(key);
      // The client may not know yet that the task has exited.
      const bool runs = task != host.tasks().end() && !task->second.ended;
      const bool has_one = host.sockets().contains(key);
      if (state.state == core::model::TaskRunState::running && runs && !judged(has_one) &&
          !may_await_plugin(host, *alloc, name))
        return fmt::format("task {} of {} is running on {} without a Task API socket", name, alloc->name,
                           cluster.name(node));
      if (state.state == core::model::TaskRunState::dead && has_one)
        return fmt::format("task {} of {} has ended on {}, but its Task API socket still exists", name, alloc->name,
                           cluster.name(node));
    }
  return std::nullopt;
}

}  // namespace simulator::checkers
