// Facts about CSI volumes and dynamic host volumes for the checkers, derived from docs/jobs/volumes.md.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "simulator/rules/jobs/rows.hpp"

namespace simulator::promises {

/// Returns the CSI volumes that the allocation requests, keyed by volume ID. A volume that does not exist is null.
std::map<std::string, Ref<model::CsiVolume>> csi_volumes_of(const State& state, const model::Allocation& alloc);
bool has_healthy_plugin(const std::map<std::string, model::CsiInfo>& plugins, const model::CsiVolume& volume);
/// Whether the allocation runs a CSI plugin on a node where another allocation uses a CSI volume.
bool is_plugin_in_use(const State& state, const model::Allocation& alloc);
/// Whether it runs a CSI plugin that must stay up, because the poststop task of a failed allocation uses a volume.
bool is_plugin_held_by_poststop(const State& state, const model::Allocation& alloc);
/// Returns the host volumes with this name that the group has sticky claims on.
std::vector<Ref<model::DynamicHostVolume>> sticky_volumes(const State& state, const model::Job& job,
                                                          const std::string& group, const std::string& name);
bool has_sticky_volume(const model::TaskGroup& group);
/// Whether the group must have exactly the indexes below its count, because they select its volumes or its work.
bool has_fixed_indexes(const model::Job& job, const model::TaskGroup& group);
/// Returns the group without the requests for CSI and dynamic volumes that the node can certainly satisfy.
model::TaskGroup without_free_volumes(const State& state, const model::Job& job, model::TaskGroup group,
                                      const model::Node& node);

/// Whether the group has data that two allocations must not use at once.
bool has_one_writer(const model::TaskGroup& group);

}  // namespace simulator::promises
