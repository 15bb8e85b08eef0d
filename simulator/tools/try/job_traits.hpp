// Questions about a canonical job that several parts of `try` ask.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/model/job.hpp"

namespace simulator::trial {

inline bool is_batch(const core::model::Job& job) { return job.type == "batch" || job.type == "sysbatch"; }
inline bool runs_on_every_node(const core::model::Job& job) { return job.type == "system" || job.type == "sysbatch"; }
/// Whether the job only launches other jobs.
inline bool has_children(const core::model::Job& job) { return job.is_periodic() || job.is_parameterized(); }
inline bool is_main(const core::model::Task& task) { return !task.lifecycle || task.lifecycle->hook.empty(); }

inline std::int64_t count_of(const core::model::TaskGroup& group) { return group.count.value_or(1); }
inline std::int64_t canaries_of(const core::model::TaskGroup& group) { return group.update ? group.update->canary : 0; }

/// The services of the group and of its tasks.
inline std::vector<core::model::Service> services_of(const core::model::TaskGroup& group) {
  std::vector<core::model::Service> out = group.services;
  for (const core::model::Task& task : group.tasks) out.insert(out.end(), task.services.begin(), task.services.end());
  return out;
}

/// The ports of the group and of its tasks. Static ports have a `value`.
inline std::vector<core::model::Port> ports_of(const core::model::TaskGroup& group) {
  std::vector<core::model::Port> out;
  const auto add = [&](const std::vector<core::model::NetworkResource>& networks) {
    for (const core::model::NetworkResource& network : networks) {
      out.insert(out.end(), network.reserved_ports.begin(), network.reserved_ports.end());
      out.insert(out.end(), network.dynamic_ports.begin(), network.dynamic_ports.end());
    }
  };
  add(group.networks);
  for (const core::model::Task& task : group.tasks)
    if (task.resources) add(task.resources->networks);
  return out;
}

/// The constraints of the job, the group and its tasks.
inline std::vector<core::model::Constraint> constraints_of(const core::model::Job& job,
                                                           const core::model::TaskGroup& group) {
  std::vector<core::model::Constraint> out = job.constraints;
  out.insert(out.end(), group.constraints.begin(), group.constraints.end());
  for (const core::model::Task& task : group.tasks)
    out.insert(out.end(), task.constraints.begin(), task.constraints.end());
  return out;
}

}  // namespace simulator::trial
