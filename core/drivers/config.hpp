// The driver's own words in a job and in the agent's configuration, read into the driver's described types.
//
// Where the words fit in more than one way, Nomad's is taken: a number where a text is wanted is its text, "true" is
// true, and a block that stands in a list by itself (as the API sends it) is the block.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/describe/type.hpp"

namespace core::drivers {

/// Reads `config`, an object or null, over what is at `at`. The error names the key.
std::expected<void, std::string> read_config(const describe::Type& type, const boost::json::value& config, void* at);

/// What read_config() would refuse, for a `config` that is not interpolated yet: `${...}` may become any plain value.
std::expected<void, std::string> check_config(const describe::Type& type, const boost::json::value& config);

template <class T>
std::expected<T, std::string> read_config(const boost::json::value& config) {
  T out{};
  if (auto read = read_config(describe::type_of<T>(), config, &out); !read) return std::unexpected(read.error());
  return out;
}

/// "true", "1", "T" and the like, as Go reads them.
std::optional<bool> parse_bool(std::string_view text);

/// '*' in `pattern` stands for any text.
bool matches_glob(std::string_view pattern, std::string_view text);

/// What a driver says when `key` is not there and has to be.
std::string missing_argument(std::string_view key);

}  // namespace core::drivers
