// Questions about a canonical job that several parts of `try` ask.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/jobspec/traits.hpp"
#include "core/model/job.hpp"

namespace simulator::trial {

inline bool is_batch(const core::model::Job& job) { return job.type == "batch" || job.type == "sysbatch"; }
inline bool runs_on_every_node(const core::model::Job& job) { return job.type == "system" || job.type == "sysbatch"; }
/// Whether the job only launches other jobs.
inline bool has_children(const core::model::Job& job) { return job.is_periodic() || job.is_parameterized(); }
inline bool is_main(const core::model::Task& task) { return !task.lifecycle || task.lifecycle->hook.empty(); }

inline std::int64_t count_of(const core::model::TaskGroup& group) { return group.count.value_or(1); }
inline std::int64_t canaries_of(const core::model::TaskGroup& group) { return group.update ? group.update->canary : 0; }

inline std::vector<core::model::Service> services_of(const core::model::TaskGroup& group) {
  return core::jobspec::all_services(group);
}
inline std::vector<core::model::Port> ports_of(const core::model::TaskGroup& group) {
  return core::jobspec::all_ports(group);
}
inline std::vector<core::model::Constraint> constraints_of(const core::model::Job& job,
                                                           const core::model::TaskGroup& group) {
  return core::jobspec::all_constraints(job, group);
}

}  // namespace simulator::trial
