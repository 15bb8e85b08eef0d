#include "core/scheduler/capacity.hpp"

#include <utility>
#include <vector>

#include "core/scheduler/holdings.hpp"

namespace core::scheduler {

std::optional<std::string> fits(const model::Node& node, std::span<const model::Allocation* const> allocs) {
  std::vector<const model::Allocation*> to_run;
  for (const model::Allocation* alloc : allocs)
    if (!alloc->terminal()) to_run.push_back(alloc);
  return fits_beside(node, to_run, {});
}

std::optional<std::string> fits_beside(const model::Node& node, std::span<const model::Allocation* const> added,
                                       std::span<const model::Allocation* const> others) {
  Capacity used;
  Holdings holdings(node);
  for (const model::Allocation* alloc : others) {
    if (alloc->client_terminal()) continue;
    used += used_by(alloc->allocated_resources);
    holdings.add(alloc->allocated_resources);
  }
  std::optional<std::string> collision;
  for (const model::Allocation* alloc : added) {
    used += used_by(alloc->allocated_resources);
    auto refused = holdings.add(alloc->allocated_resources);
    if (refused && !collision) collision = std::move(refused);
  }
  if (const char* dimension = exhausted_dimension(capacity_of(node), used)) return dimension;
  return collision;
}

}  // namespace core::scheduler
