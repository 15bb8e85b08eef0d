// STOP: the servers stop a running allocation only for a reason listed in the manual, and stop every allocation that is
// no longer needed. A change that can be applied in place does not replace allocations, and a destructive change is not
// applied in place. A stopped allocation stays stopped.
#include <algorithm>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/spread_moves.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class Stops final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before == nullptr || after == nullptr) continue;
      if (before->server_terminal() && !after->server_terminal())
        return fmt::format("{} was stopped, but its desired status changed back to \"run\"", title_of(*after));
      if (before->client_terminal() && before->client_status != model::ClientStatus::lost && !after->client_terminal())
        return fmt::format("{} had ended but is now {}", title_of(*after),
                           core::describe::text_of(after->client_status));
      if (!has_version(*before, *after->job) && !before->terminal() &&
          update_between(*before->job, *after->job, after->task_group) == Update::destructive)
        return fmt::format("{} is updated in place to version {}, whose tasks differ", title_of(*after),
                           after->job->version);
      if (before->terminal() || after->desired_status != model::DesiredStatus::stop) continue;
      const std::string& id = after->id;
      const auto has_reason = [&](const State& state) {
        const Alloc then = state.alloc(id);
        return may_be_stopped(state, then) ||
               (then != nullptr && moves_for_spread(state, *then, change.after.alloc(after->next_allocation)));
      };
      if (judged(!change.was_right(has_reason)))
        return fmt::format("{} is stopped without a reason (\"{}\")", title_of(*after), after->desired_description);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) {
        if (alloc->terminal()) continue;
        if (!group.is_wanted())
          debts.push_back(fmt::format("{} is not stopped although its job no longer needs it", title_of(*alloc)));
        else if (group.job->type == "service" && is_abandoned_canary(moment.state, group, *alloc))
          debts.push_back(fmt::format("canary {} is not stopped although its deployment has ended", title_of(*alloc)));
      }
  }

 private:
  static bool is_abandoned_canary(const State& state, const Group& group, const model::Allocation& alloc) {
    if (!is_canary(alloc)) return false;
    const auto deployment = state.deployment(alloc.deployment_id);
    if (deployment != nullptr && !awaits_promotion(*deployment, alloc.task_group)) return false;
    return deployment == nullptr || !deployment->active() || !has_version(*deployment, *group.job);
  }

  bool may_be_stopped(const State& state, const Alloc& alloc) const {
    if (alloc == nullptr) return false;
    const Group group = bare_group_in(state, *alloc);
    if (!group.is_wanted() || !is_settled(state, *alloc) || is_abandoned_canary(state, group, *alloc)) return true;
    const bool is_old = !has_version(*alloc, *group.job);
    if (is_old && update_between(*alloc->job, *group.job, alloc->task_group) != Update::in_place) return true;
    if (is_old && wants_distinct(*group.job, *group.spec)) return true;
    if (!is_per_node(*group.job) && !is_on_trial(state, *alloc) && alloc->index() >= group.count()) return true;
    if ((is_old || is_per_node(*group.job)) && may_run_on(*group.job, *group.spec, *state.node(alloc->node_id)) != true)
      return true;
    return is_surplus(state, group_in(state, *alloc), *alloc);
  }

  bool is_surplus(const State& state, const Group& group, const model::Allocation& alloc) const {
    const std::string& place = Past::place_of(alloc);
    const Endings& endings = past_.endings(*group.job, alloc.task_group);
    std::int64_t others = 0;
    for (const Alloc& other : group.allocs) {
      const bool is_done = is_batch(*group.job) && other->client_status == model::ClientStatus::complete;
      if (other->id == alloc.id || (other->server_terminal() && !is_done)) continue;
      if (is_on_trial(state, *other) != is_on_trial(state, alloc) ||
          (other->terminal() && !is_done && !other->next_allocation.empty()))
        continue;
      if (Past::place_of(*other) == place && (!other->terminal() || is_done)) return true;
      ++others;
    }
    if (is_per_node(*group.job)) return group.count() == 0;
    if (is_canary(alloc) && group.spec->update && others >= group.spec->update->canary) return true;
    return (is_canary(alloc) && others >= group.count()) || (is_batch(*group.job) && endings.contains(place));
  }
};

}  // namespace

std::unique_ptr<Promise> make_stops(const Terms& terms, const Past& past) {
  return std::make_unique<Stops>(terms, past);
}

}  // namespace simulator::promises
