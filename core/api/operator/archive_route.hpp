// The route of saved states, whose requests are larger and take longer than any others.
#pragma once

#include <cstddef>
#include <string_view>

namespace core::api {

inline constexpr std::string_view archive_route = "/v1/operator/snapshot";
/// The largest archive that a request brings, packed. Unpacked it is bounded by core/server/archive/archive.hpp.
inline constexpr std::size_t max_archive_body_bytes = std::size_t{64} << 30;

}  // namespace core::api
