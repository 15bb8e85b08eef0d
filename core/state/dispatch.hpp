// Jobs that were dispatched with an idempotency token.
#pragma once

#include <string>
#include <string_view>

#include "core/state/state.hpp"

namespace core::state {

/// What the IDs of all jobs that are dispatched from this one begin with.
inline std::string dispatch_prefix(std::string_view parent_id) { return std::string(parent_id) + "/dispatch-"; }

inline bool has_token(const model::Job& job, std::string_view parent_id, std::string_view token) {
  return !token.empty() && job.parent_id == parent_id && job.dispatch_idempotency_token == token;
}

/// Null: no child has the token, or that child has been collected.
inline Ref<model::Job> dispatched_with(const State& state, std::string_view namespace_, std::string_view parent_id,
                                       std::string_view token) {
  return state.dispatched_with(namespace_, parent_id, token);
}

}  // namespace core::state
