// Size and cost limits per request. They are documented in docs/reference/limits.md.
#pragma once

#include <cstddef>

#include "core/base/budget.hpp"

namespace core::api {

/// The body limit for requests served off the event loop, such as jobs, policies and volumes.
inline constexpr std::size_t max_body_bytes = std::size_t{32} << 20;
/// The body limit for requests served on the event loop.
inline constexpr std::size_t max_loop_body_bytes = std::size_t{256} << 10;
/// The body limit for routes that need no capability. On every route, the agent reads at most this many body bytes
/// before it authenticates the caller.
inline constexpr std::size_t max_open_body_bytes = std::size_t{64} << 10;
inline constexpr std::size_t max_body_depth = 64;
inline constexpr std::size_t max_body_values = 500'000;

/// The total budget of a request: about ten seconds of work.
inline constexpr base::Cost request_budget{.steps = 1'000'000'000, .bytes = std::uint64_t{512} << 20};
/// The budget for a request's first attempt. A request that exceeds it is queued as a large request.
inline constexpr base::Cost small_budget{.steps = 4'000'000, .bytes = std::uint64_t{16} << 20};
/// The budget of a read on the event loop (Admitted::is_quick).
inline constexpr base::Cost quick_budget{.steps = 20'000, .bytes = std::uint64_t{1} << 20};

}  // namespace core::api
