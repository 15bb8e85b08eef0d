// Any described value as Nomad's codec writes its Go struct, and back.
//
// A struct is a map by the names of the HTTP API. Bytes are raw, a time is Go's binary form or nanoseconds, and an
// empty list or map is nil. Numbers in free-form data are floats, because they reach Nomad as JSON.
#pragma once

#include <cstddef>
#include <expected>
#include <set>
#include <string>

#include <boost/json/value.hpp>

#include "core/describe/type.hpp"

namespace core::migration {

/// What all reads of one archive share.
struct GoReading {
  std::size_t memory_left = 0;      // for the values that are made: one byte of input can stand for a large struct
  std::set<std::string> unknown{};  // "Type.Field" for each key that has a value and no field here

  /// False if less than that is left.
  bool spend(std::size_t bytes) {
    if (bytes > memory_left) return false;
    memory_left -= bytes;
    return true;
  }
};
inline constexpr const char* too_much_memory = "it takes too much memory for the size of the archive";

/// Reads over the value at `at`: a field whose key is missing stays. The error names the field.
std::expected<void, std::string> read_go(const describe::Type& type, const boost::json::value& tree, void* at,
                                         GoReading& reading);

boost::json::value write_go(const describe::Type& type, const void* at);

template <class T>
boost::json::value write_go(const T& value) {
  return write_go(describe::type_of<T>(), &value);
}

}  // namespace core::migration
