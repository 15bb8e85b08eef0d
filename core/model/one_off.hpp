// One-off jobs, which `nomad job exec` makes. Such a job is a child of the job that it copies, so it has that job's
// identity and variables. It is not a run of that job: it takes no slot, and has no result and no problems.
//
// Its task only waits, and the command is an exec session in it. The client stops the task when no session is left
// (TaskSessions), and the leader then purges the job (OneOffJobs). Level 6.
#pragma once

#include <string_view>

#include "core/model/job.hpp"

namespace core::model {

inline constexpr std::string_view one_off_infix = "/exec-";
/// The attribute of nodes that allow exec sessions and stop the task of a one-off job.
inline constexpr const char* one_off_attribute = "nomad.job_exec";
/// The key in a one-off job's `meta` with the Nomad services of its parent, separated by spaces.
inline constexpr const char* parent_services_key = "parent_services";

/// Only servers set `parent_id`, so a submitted job is never one.
inline bool is_one_off(const Job& job) {
  return !job.parent_id.empty() && job.id.starts_with(job.parent_id) &&
         std::string_view(job.id).substr(job.parent_id.size()).starts_with(one_off_infix);
}

}  // namespace core::model
