// Converts described values to and from the form in which Nomad's codec writes Go structs.
//
// A struct is a map keyed by the HTTP API's field names. Bytes are raw, a time is Go's binary form or nanoseconds, and
// an empty list or map is nil. Numbers in free-form data are floats, because they reach Nomad as JSON.
#pragma once

#include <cstddef>
#include <expected>
#include <set>
#include <string>

#include <boost/json/value.hpp>

#include "core/describe/type.hpp"

namespace core::migration {

/// State shared by all reads of one archive.
struct GoReading {
  std::size_t memory_left = 0;      // budget for decoded values; one input byte can expand to a large struct
  std::set<std::string> unknown{};  // "Type.Field" for each set field that our model lacks and that is not dispensable

  /// Returns false if fewer than `bytes` remain.
  bool spend(std::size_t bytes) {
    if (bytes > memory_left) return false;
    memory_left -= bytes;
    return true;
  }
};
inline constexpr const char* too_much_memory = "decoding exceeds the memory limit for an archive of this size";

/// Decodes into the value at `at`. Missing fields keep their values. Errors name the field.
std::expected<void, std::string> read_go(const describe::Type& type, const boost::json::value& tree, void* at,
                                         GoReading& reading);

boost::json::value write_go(const describe::Type& type, const void* at);

template <class T>
boost::json::value write_go(const T& value) {
  return write_go(describe::type_of<T>(), &value);
}

}  // namespace core::migration
