// SCALEIN: a lower count stops no serving instance of a service while it keeps one that does not serve, unless volumes
// fix the group's indexes. It stops nothing before the new version's canaries are promoted.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class ScaleIn final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    std::set<std::string_view> judged;  // a plan covers one job
    for (const Edit<model::Allocation>& edit : change.allocs) {
      if (edit.before == nullptr || edit.after == nullptr || edit.before->terminal() || !is_unneeded(*edit.after))
        continue;
      if (edit.after->job->type != "service" || !judged.insert(edit.after->task_group).second) continue;
      const auto judge = [&](const State& state) { return judge_group(change, state, group_in(state, *edit.after)); };
      if (!change.was_right([&](const State& state) { return !judge(state); })) return judge(change.before);
    }
    return std::nullopt;
  }

 private:
  struct Instance {
    bool serves = false;
    bool is_kept = false;
    bool is_stopped = false;
    bool is_ambiguous = false;  // it has several allocations, and the scheduler may judge it by either
  };

  static bool is_unneeded(const model::Allocation& alloc) {
    return alloc.desired_description == "alloc not needed due to job update";
  }

  static bool awaits_rescheduling(const State& state, const model::Allocation& alloc) {
    const auto follow_up = state.eval(alloc.followup_eval_id);
    return alloc.client_status == model::ClientStatus::failed && alloc.next_allocation.empty() &&
           follow_up != nullptr && !follow_up->terminal();
  }

  static std::map<std::string_view, Instance> instances_of(const Change& change, const State& state,
                                                           const Group& group) {
    std::map<std::string_view, Instance> out;
    for (const Alloc& alloc : group.allocs) {
      const Alloc later = change.after.alloc(alloc->id);
      if (later == nullptr || alloc->server_terminal() || is_on_trial(state, *alloc)) continue;
      if (alloc->terminal() && !awaits_rescheduling(state, *alloc)) continue;
      const auto [place, is_first] = out.try_emplace(alloc->name);
      place->second = {is_reported_serving(state, *alloc), !later->server_terminal() || !later->next_allocation.empty(),
                       !alloc->terminal() && is_unneeded(*later), !is_first};
    }
    std::erase_if(out, [](const auto& entry) { return entry.second.is_ambiguous; });
    return out;
  }

  Wrong judge_group(const Change& change, const State& state, const Group& group) const {
    if (!group.is_wanted() || group.job->type != "service") return std::nullopt;
    auto deployment = past_.deployment_of(state, *group.job);
    if (deployment == nullptr) deployment = past_.deployment_of(change.after, *group.job);
    const auto instances = instances_of(change, state, group);
    const auto idle =
        std::ranges::find_if(instances, [](const auto& one) { return one.second.is_kept && !one.second.serves; });
    for (const auto& [name, instance] : instances) {
      if (!instance.is_stopped) continue;
      if (deployment != nullptr && awaits_promotion(*deployment, group.spec->name))
        return fmt::format("{} is stopped for a lower count before the canaries are promoted", name);
      // After a concurrent change, the part of the plan that stops the other instance may have been rejected.
      if (instance.serves && idle != instances.end() && !has_fixed_indexes(*group.job, *group.spec) &&
          change.is_undisturbed_since(change.oldest_index))
        return fmt::format("a lower count stops {}, which serves, and keeps {}, which does not", name, idle->first);
    }
    return std::nullopt;
  }
};

}  // namespace

std::unique_ptr<Promise> make_scale_in(const Terms& terms, const Past& past) {
  return std::make_unique<ScaleIn>(terms, past);
}

}  // namespace simulator::promises
