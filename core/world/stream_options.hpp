// The TCP options and limits of streams between agents. io-real sets them, and io-sim plays their effect.
#pragma once

#include <chrono>
#include <cstddef>

namespace core::world {

/// TCP_KEEPIDLE and TCP_KEEPINTVL, at Go's default.
inline constexpr std::chrono::seconds keep_alive_interval{15};
/// TCP_USER_TIMEOUT: how long data or keep-alive probes may stay unacknowledged. Linux's own limit is 15 minutes.
inline constexpr std::chrono::seconds unacknowledged_timeout{30};
/// A stream with more unsent bytes than this is closed.
inline constexpr std::size_t max_unsent_bytes = std::size_t{64} << 20;

}  // namespace core::world
