// What one request may bring and cost. docs/operating/security.md states these for operators.
#pragma once

#include <cstddef>

#include "core/base/budget.hpp"

namespace core::api {

/// The body of a request that is computed off the event loop: a job, a policy, a volume.
inline constexpr std::size_t max_body_bytes = std::size_t{32} << 20;
/// Of one that the loop serves itself.
inline constexpr std::size_t max_loop_body_bytes = std::size_t{256} << 10;
/// Of one that needs no right. It is also the most that is read of any body before its caller is known.
inline constexpr std::size_t max_open_body_bytes = std::size_t{64} << 10;
inline constexpr std::size_t max_body_depth = 64;
inline constexpr std::size_t max_body_values = 500'000;

/// All that one request does: about ten seconds of work.
inline constexpr base::Cost request_budget{.steps = 1'000'000'000, .bytes = std::uint64_t{512} << 20};
/// A request is tried with this first. If that is not enough it waits for its turn among the large ones.
inline constexpr base::Cost small_budget{.steps = 4'000'000, .bytes = std::uint64_t{16} << 20};

}  // namespace core::api
