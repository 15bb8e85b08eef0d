// Finds jobs that were dispatched with an idempotency token.
#pragma once

#include <string>
#include <string_view>

#include "core/state/state.hpp"

namespace core::state {

/// The ID prefix of jobs dispatched from this parent.
inline std::string dispatch_prefix(std::string_view parent_id) { return std::string(parent_id) + "/dispatch-"; }

inline bool has_token(const model::Job& job, std::string_view parent_id, std::string_view token) {
  return !token.empty() && job.parent_id == parent_id && job.dispatch_idempotency_token == token;
}

/// Returns the child job with this token, or null if there is none or it was collected.
inline Ref<model::Job> dispatched_with(const State& state, std::string_view namespace_, std::string_view parent_id,
                                       std::string_view token) {
  return state.dispatched_with(namespace_, parent_id, token);
}

}  // namespace core::state
