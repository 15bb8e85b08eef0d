// Reports a job that is not as asked and has stopped changing, so that a failure of an unforeseen kind is not silent.
#pragma once

#include "core/api/call.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// What is left to do for a job that has no other problem.
struct Unfinished {
  bool lacks_instances = false;
  const model::Deployment* deployment = nullptr;  // an active one
  bool is_drained = false;                        // it has an allocation on a draining node
  state::Ref<model::Allocation> awaited{};        // state::awaited_alloc_of()
};

/// Returns nullopt until the job's rows have stayed the same for a minute longer than its file gives the current step.
std::optional<Problem> stall_problem(const Call& call, const model::Job& job, const Unfinished& left);

}  // namespace core::api
