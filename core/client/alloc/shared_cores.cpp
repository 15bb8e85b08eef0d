#include "core/client/alloc/shared_cores.hpp"

#include <utility>

#include "core/model/core_ranges.hpp"

namespace core::client {

void SharedCores::set_host(std::vector<std::uint16_t> usable, const model::Node& node) {
  usable_ = std::move(usable);
  reserved_[""] = node.reserved_resources.cpu.reserved_cpu_cores;
  compute();
}

bool SharedCores::update(const model::Allocation& alloc, bool holds) {
  if (!holds) return reserved_.erase(alloc.id) > 0 && compute();
  std::vector<std::uint16_t> cores;
  for (const auto& [name, task] : alloc.allocated_resources.tasks)
    cores.insert(cores.end(), task.cpu.reserved_cores.begin(), task.cpu.reserved_cores.end());
  // An in-place update does not change an allocation's cores.
  return !cores.empty() && reserved_.try_emplace(alloc.id, std::move(cores)).second && compute();
}

bool SharedCores::compute() {
  std::vector<std::uint16_t> left = usable_;
  for (const auto& [id, cores] : reserved_)
    for (const std::uint16_t core : cores) std::erase(left, core);
  const std::string shared = left.size() == usable_.size() ? "" : model::core_ranges(std::move(left));
  return std::exchange(shared_, shared) != shared;
}

}  // namespace core::client
