// Shapes: hashes of jobs and nodes that leave out what cannot influence a rehearsal, such as their names.
#pragma once

#include <cstdint>
#include <vector>

#include "core/scheduler/constraint.hpp"
#include "simulator/tools/rehearse/capture.hpp"

namespace simulator::rehearse {

/// Covers every field except those known not to matter, so a new field of a job makes shapes differ.
std::uint64_t job_shape(const model::Job& job);

/// Nodes have the same shape if they offer the same resources, and no constraint or affinity tells them apart.
class NodeShapes {
 public:
  explicit NodeShapes(const Capture& capture);
  std::uint64_t of(const model::Node& node) const;

 private:
  std::int64_t ample_disk_mb(const model::Node& node) const;

  std::vector<core::scheduler::CompiledConstraint> tests_;
  std::vector<core::scheduler::Target> properties_;  // whose exact value matters
  // The most disk space that any group needs for each MHz, and for each MB of memory.
  double disk_for_cpu_ = 0;
  double disk_for_memory_ = 0;
  bool are_device_ids_named_ = false;
};

/// Returns a hash that does not depend on the order of `hashes`.
std::uint64_t hash_of_multiset(std::vector<std::uint64_t> hashes);

}  // namespace simulator::rehearse
