// DISCONNECT: allocations on an unresponsive node are `unknown` or `lost`, and are not lost before `lost_after`. They
// are not replaced if `replace = false`, or before `stop_on_client_after`. When the node reconnects, `reconcile`
// determines which copy is kept.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"

namespace simulator::promises {
namespace {

class Disconnects final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (after == nullptr) continue;
      note_wait(*after);
      const Wrong wrong = before == nullptr ? judge_replacement(change, *after) : judge_stop(change, *before, *after);
      if (wrong) return fmt::format("{} {}", title_of(*after), *wrong);
    }
    return std::nullopt;
  }

  void restored(const Moment& moment) override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) note_wait(*alloc);
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) {
        const auto node = alloc->client_terminal() ? nullptr : moment.state.node(alloc->node_id);
        if (node == nullptr || node->status == model::NodeStatus::initializing) continue;
        const bool is_ready = node->status == model::NodeStatus::ready;
        if (is_ready && alloc->client_status == model::ClientStatus::unknown && moment.hosts.works(*node))
          debts.push_back(fmt::format("{} is still unknown although {} has reconnected", title_of(*alloc), node->name));
        if (!is_ready && is_live(*alloc))
          debts.push_back(
              fmt::format("{} is reported as live although {} is unresponsive", title_of(*alloc), node->name));
      }
    for (const Ref<model::Node>& node : moment.nodes) {
      if (node->status != model::NodeStatus::disconnected) continue;
      const Duration wait = longest_waits_.contains(node->id) ? longest_waits_.at(node->id) : Duration{};
      const auto since = past_.silent_since(node->id);
      if (since && judged(is_over(moment.now, *since, wait + terms_.silence)))
        debts.push_back(fmt::format("{} is still disconnected after every lost_after has expired", node->name));
    }
  }

 private:
  // Keeps the longest `lost_after` ever seen on the node, because a job version registered during a disconnect may have
  // a longer one.
  void note_wait(const model::Allocation& alloc) {
    if (const auto wait = lost_after(spec_of(alloc)))
      longest_waits_[alloc.node_id] = std::max(longest_waits_[alloc.node_id], *wait);
  }

  // Returns the allocation if its job is not stopped, it has the job's current version, and it is neither migrating nor
  // a canary. Otherwise returns null.
  static Alloc undisturbed(const State& state, const std::string& id) {
    const Alloc alloc = state.alloc(id);
    if (alloc == nullptr || is_migrating(*alloc) || is_canary(*alloc)) return nullptr;
    const auto job = state.job(alloc->namespace_, alloc->job_id);
    return job != nullptr && !job->stop && has_version(*alloc, *job) ? alloc : nullptr;
  }

  Wrong judge_replacement(const Change& change, const model::Allocation& alloc) const {
    if (is_per_node(*alloc.job) || change.before.alloc(alloc.previous_allocation) == nullptr) return std::nullopt;
    Wrong wrong;
    const auto may_replace = [&](const State& state) {
      const Alloc previous = undisturbed(state, alloc.previous_allocation);
      const auto node = previous == nullptr ? nullptr : state.node(previous->node_id);
      if (node == nullptr || node->status == model::NodeStatus::ready ||
          node->status == model::NodeStatus::initializing)
        return true;
      if (previous->client_terminal() && previous->client_status != model::ClientStatus::lost) return true;
      const model::TaskGroup& group = spec_of(*previous);
      const auto wait = stop_on_client_after(group);
      const auto since = past_.silent_since(node->id);
      const auto limit = lost_after(group);
      // As in Nomad, only a report of the allocation restarts lost_after, and a mere heartbeat does not.
      const bool is_unknown =
          previous->client_status == model::ClientStatus::unknown && !previous->alloc_states.empty();
      const bool is_waited_for =
          limit && since && node->status == model::NodeStatus::disconnected &&
          !may_be_over(change.now, is_unknown ? std::min(*since, previous->alloc_states.back().time) : *since, *limit);
      if (!replaces_disconnected(group) && is_waited_for && previous->client_status != model::ClientStatus::pending &&
          !previous->server_terminal())
        wrong = "replaces an allocation on an unresponsive node although its group sets replace = false";
      else if (wait && since && judged(!may_be_over(change.now, *since, *wait - terms_.silence)))
        wrong = "replaces an allocation on an unresponsive node before stop_on_client_after has elapsed";
      else
        return true;
      return false;
    };
    return change.was_right(may_replace) ? Wrong() : wrong;
  }

  Wrong judge_stop(const Change& change, const model::Allocation& before, const model::Allocation& after) const {
    if (before.terminal() || !after.server_terminal()) return std::nullopt;
    const model::TaskGroup& group = spec_of(before);
    const auto wait = lost_after(group);
    if (!wait || is_per_node(*before.job)) return std::nullopt;
    if (after.client_status == model::ClientStatus::lost) {
      auto since = past_.silent_since(before.node_id);
      // A late heartbeat makes the node ready for a moment, but the allocation stays unknown without a report.
      if (since && before.client_status == model::ClientStatus::unknown && !before.alloc_states.empty())
        since = std::min(*since, before.alloc_states.back().time);
      const auto may_be_lost = [&](const State& state) {
        const Alloc then = undisturbed(state, before.id);
        const auto node = state.node(before.node_id);
        return then == nullptr || node == nullptr || then->client_status == model::ClientStatus::pending ||
               node->status == model::NodeStatus::down;
      };
      const bool is_early = since && !may_be_over(change.now, *since, *wait);
      return is_early && !change.was_right(may_be_lost) ? Wrong("is lost before lost_after has elapsed") : Wrong();
    }
    if (!group.disconnect || after.desired_status != model::DesiredStatus::stop) return std::nullopt;
    if (outgoing_of(change.before, before) != nullptr) return std::nullopt;
    const std::string& choice = group.disconnect->reconcile;
    if (choice != "keep_original" && choice != "keep_replacement") return std::nullopt;
    const std::string& rival_id = choice == "keep_original" ? before.next_allocation : before.previous_allocation;
    const auto may_go = [&](const State& state) {
      const Alloc own = undisturbed(state, before.id);
      const Alloc rival = undisturbed(state, rival_id);
      const Alloc rival_after = change.after.alloc(rival_id);
      return own == nullptr || rival == nullptr || rival_after == nullptr || rival_after->terminal() ||
             !is_settled(state, *own) || !is_settled(state, *rival) ||
             own->client_status != model::ClientStatus::running;
    };
    return change.was_right(may_go) ? Wrong()
                                    : Wrong("is stopped although its group's reconcile strategy is " + choice);
  }

  std::map<std::string, Duration> longest_waits_;  // longest `lost_after` seen on each node, keyed by node ID
};

}  // namespace

std::unique_ptr<Promise> make_disconnects(const Terms& terms, const Past& past) {
  return std::make_unique<Disconnects>(terms, past);
}

}  // namespace simulator::promises
