// Converts between MessagePack and a JSON tree whose strings may hold arbitrary bytes.
#pragma once

#include <cstddef>
#include <string_view>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "core/wire/serf/msgpack.hpp"

namespace core::migration {

inline constexpr int max_tree_depth = 64;
inline constexpr std::size_t max_tree_values = 2'000'000;  // far more than a row of the state may have

/// Reads the next value and reports failures through the reader. Integers become int64 if they fit.
boost::json::value read_tree(wire::serf::Reader& in);
void write_tree(wire::serf::Writer& out, const boost::json::value& tree);

/// Returns null if the tree is not a map or lacks the key.
const boost::json::value& member_of(const boost::json::value& tree, std::string_view key);
/// Returns an empty string if the member is not a string.
std::string_view string_of(const boost::json::value& tree, std::string_view key);

}  // namespace core::migration
