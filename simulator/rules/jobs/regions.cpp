// REGION: a job is stored only in the region that its file names, and runs only on that region's clients.
#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Regions final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.jobs) {
      if (after == nullptr) continue;
      // Generated jobs repeat their region in this key, because the servers overwrite the field with their own region.
      const auto named = after->meta.find("sim_region");
      if (named != after->meta.end() && named->second != after->region)
        return fmt::format("job {} of region {} is stored in region {}", after->id, named->second, after->region);
    }
    return std::nullopt;
  }

  Wrong starting(const Moment& moment, const Process& process) override {
    const Alloc alloc = moment.state.alloc(process.alloc_id);
    const auto node = alloc == nullptr ? nullptr : moment.state.node(alloc->node_id);
    if (node == nullptr || judged(!moment.hosts.is_foreign(*node))) return std::nullopt;
    return fmt::format("{} runs on {}, which belongs to another region", title_of(*alloc), node->name);
  }
};

}  // namespace

std::unique_ptr<Promise> make_regions(const Terms& terms, const Past& past) {
  return std::make_unique<Regions>(terms, past);
}

}  // namespace simulator::promises
