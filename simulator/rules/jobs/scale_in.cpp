// SCALEIN: a lower count stops only indexes above it. Before the new version's canaries are promoted, it stops only
// those whose room is needed. AVAILABLE checks that enough instances serve, and INSTANCES that the rest go in the end.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"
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
  static bool is_unneeded(const model::Allocation& alloc) {
    return alloc.desired_description == "alloc not needed due to job update";
  }

  Wrong judge_group(const Change& change, const State& state, const Group& group) const {
    if (!group.is_wanted() || group.job->type != "service") return std::nullopt;
    auto deployment = past_.deployment_of(state, *group.job);
    if (deployment == nullptr) deployment = past_.deployment_of(change.after, *group.job);
    std::map<std::string_view, int> claims;
    for (const Alloc& alloc : group.allocs)
      claims[alloc->name] += alloc->server_terminal() || is_on_trial(state, *alloc) ? 0 : 1;
    for (const Alloc& alloc : group.allocs) {
      const Alloc later = change.after.alloc(alloc->id);
      if (later == nullptr || alloc->terminal() || !is_unneeded(*later) || is_on_trial(state, *alloc) ||
          claims[alloc->name] > 1)
        continue;
      if (alloc->index() < group.count()) return fmt::format("a lower count stops {}, which is below it", alloc->name);
      if (deployment != nullptr && awaits_promotion(*deployment, group.spec->name) && !gives_its_room(change, *alloc))
        return fmt::format("{} is stopped for a lower count before the canaries are promoted", alloc->name);
    }
    return std::nullopt;
  }
};

}  // namespace

std::unique_ptr<Promise> make_scale_in(const Terms& terms, const Past& past) {
  return std::make_unique<ScaleIn>(terms, past);
}

}  // namespace simulator::promises
