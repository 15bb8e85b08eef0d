// SCALEIN: before the new version's canaries are promoted, a lower count stops only instances whose room is needed.
// Among instances that serve, it leaves an even spread as many of its values as the count allows.
// STOP checks which indexes go, AVAILABLE that enough instances serve, and INSTANCES that the rest go in the end.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/spread_moves.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class ScaleIn final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    std::set<std::string_view> seen;  // a plan covers one job
    for (const Edit<model::Allocation>& edit : change.allocs) {
      if (edit.before == nullptr || edit.after == nullptr || edit.before->terminal() ||
          !edit.after->job->is_service() || change.cause_of_stop(*edit.after) != StopCause::lower_count)
        continue;
      const auto may_stop = [&](const State& state) {
        const Group group = bare_group_in(state, *edit.after);
        if (!group.is_wanted() || edit.after->index() < group.count()) return false;
        auto deployment = past_.deployment_of(state, *group.job);
        if (deployment == nullptr) deployment = past_.deployment_of(change.after, *group.job);
        return deployment == nullptr || !awaits_promotion(*deployment, group.spec->name);
      };
      if (!judged(change.was_right(may_stop)) && !gives_its_room(change, *edit.before))
        return fmt::format("{} is stopped for a lower count before the canaries are promoted", edit.after->name);
      if (!seen.insert(edit.after->task_group).second) continue;
      if (Wrong wrong = judge_spread(change, *edit.after)) return wrong;
    }
    return std::nullopt;
  }

 private:
  // Whether nothing but the count decides which instances stay, and there is room for another beside each.
  bool is_free_to_choose(const Change& change, const Group& group) const {
    const State& state = change.before;
    const model::TaskGroup& spec = *group.spec;
    const auto is_equal_to_others = [&](const Alloc& one) {
      if (one->server_terminal()) return one->client_terminal();
      const auto node = state.node(one->node_id);
      return is_settled(state, *one) && is_reported_serving(state, *one) && !is_canary(*one) && node->ready() &&
             !one->desired_transition.has_restart_turn() && one->create_index < group.job->job_modify_index &&
             update_between(*one->job, *group.job, spec.name) == Update::in_place &&
             has_room(state, *group.job, spec, *node);
    };
    std::set<std::int32_t> indexes;
    const auto has_own_index = [&](const Alloc& one) { return one->terminal() || indexes.insert(one->index()).second; };
    return group.job->task_groups.size() == 1 && !(spec.update && spec.update->start_before_stop) &&
           !(spec.migrate && spec.migrate->start_before_stop) && !past_.is_held(state, group) &&
           std::ranges::all_of(group.allocs, is_equal_to_others) && std::ranges::all_of(group.allocs, has_own_index) &&
           std::distance(indexes.begin(), indexes.lower_bound(static_cast<std::int32_t>(group.count()))) ==
               group.count() &&
           state.table_index(core::state::Table::jobs) <= change.oldest_index &&
           change.is_undisturbed_since(change.oldest_index);
  }

  Wrong judge_spread(const Change& change, const model::Allocation& stopped) const {
    if (!may_move_for_spread(bare_group_in(change.before, stopped))) return std::nullopt;
    const Group group = group_in(change.before, stopped);
    std::vector<model::Spread> spreads = group.job->spreads;
    spreads.insert(spreads.end(), group.spec->spreads.begin(), group.spec->spreads.end());
    if (spreads.size() > 1 || !spreads[0].spread_target.empty() || !is_free_to_choose(change, group))
      return std::nullopt;
    const auto values_in = [&](const State& state) {
      std::set<std::optional<std::string>> values;
      for (const Alloc& one : group_in(state, stopped).allocs)
        if (!one->terminal()) values.insert(value_of(spreads[0].attribute, *state.node(one->node_id)));
      values.erase(std::nullopt);
      return std::ssize(values);
    };
    const std::int64_t possible = std::min<std::int64_t>(group.count(), values_in(change.before));
    if (judged(values_in(change.after) >= possible)) return std::nullopt;
    return fmt::format("a lower count leaves {} on {} values of {}, although it could keep {}", group.title(),
                       values_in(change.after), spreads[0].attribute, possible);
  }
};

}  // namespace

std::unique_ptr<Promise> make_scale_in(const Terms& terms, const Past& past) {
  return std::make_unique<ScaleIn>(terms, past);
}

}  // namespace simulator::promises
