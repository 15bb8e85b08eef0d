// Any MessagePack value as a tree, and back. The tree is JSON's, but its strings hold any bytes.
#pragma once

#include <cstddef>
#include <string_view>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "core/wire/serf/msgpack.hpp"

namespace core::migration {

inline constexpr int max_tree_depth = 64;
inline constexpr std::size_t max_tree_values = 2'000'000;  // far more than a row of the state may have

/// The next value. A failure is the reader's error. A whole number is an int64 where it fits.
boost::json::value read_tree(wire::serf::Reader& in);
void write_tree(wire::serf::Writer& out, const boost::json::value& tree);

/// Null where the tree is no map, or lacks the key.
const boost::json::value& member_of(const boost::json::value& tree, std::string_view key);
/// Empty where it is no string.
std::string_view string_of(const boost::json::value& tree, std::string_view key);

}  // namespace core::migration
