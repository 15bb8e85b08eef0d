// CPU, memory and disk accounting for nodes and allocations. Schedulers use it to place an allocation, and clients to
// start one.
#pragma once

#include <cstdint>

#include "core/model/node.hpp"
#include "core/model/resources.hpp"

namespace core::model {

/// Additive resource amounts. CPU is in MHz.
struct Capacity {
  std::int64_t cpu = 0;
  std::int64_t memory_mb = 0;
  std::int64_t disk_mb = 0;
  std::int64_t allocs = 0;

  Capacity& operator+=(const Capacity& more) {
    cpu += more.cpu;
    memory_mb += more.memory_mb;
    disk_mb += more.disk_mb;
    allocs += more.allocs;
    return *this;
  }
  Capacity& operator-=(const Capacity& less) {
    cpu -= less.cpu;
    memory_mb -= less.memory_mb;
    disk_mb -= less.disk_mb;
    allocs -= less.allocs;
    return *this;
  }
  friend Capacity operator+(Capacity a, const Capacity& b) { return a += b; }
  friend bool operator==(const Capacity&, const Capacity&) = default;
};

/// Returns the node's total resources minus its reserved resources.
Capacity capacity_of(const Node& node);

/// Returns an allocation's peak resource use. Sidecars add to the main tasks, but tasks that run before or after them
/// do not. memory_max is not counted.
Capacity used_by(const AllocatedResources& resources);

/// Returns the first dimension in which `used` exceeds `total` ("cpu", "memory", "disk" or "max allocation exceeded"),
/// or nullptr if there is none.
const char* exhausted_dimension(const Capacity& total, const Capacity& used);

}  // namespace core::model
