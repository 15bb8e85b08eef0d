// HELD: a job that is on hold launches no child jobs and gets no new allocations. Importing a snapshot puts jobs on
// hold.
#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Holds final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    const auto was_held = [&](const std::string& namespace_, const std::string& id) {
      const auto summary = change.before.job_summary(namespace_, id);
      return summary != nullptr && summary->held;
    };
    for (const auto& [before, after] : change.jobs)
      if (before == nullptr && was_held(after->namespace_, after->parent_id))
        return fmt::format("job {} is launched while {} is held", after->id, after->parent_id);
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr && judged(was_held(after->namespace_, after->job_id)))
        return fmt::format("{} is placed while its job is held", after->name);
    return std::nullopt;
  }
};

}  // namespace

std::unique_ptr<Promise> make_holds(const Terms& terms, const Past& past) {
  return std::make_unique<Holds>(terms, past);
}

}  // namespace simulator::promises
