// SCALEIN: before the new version's canaries are promoted, a lower count stops only instances whose room is needed.
// STOP checks which indexes go, AVAILABLE that enough instances serve, and INSTANCES that the rest go in the end.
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
    }
    return std::nullopt;
  }
};

}  // namespace

std::unique_ptr<Promise> make_scale_in(const Terms& terms, const Past& past) {
  return std::make_unique<ScaleIn>(terms, past);
}

}  // namespace simulator::promises
