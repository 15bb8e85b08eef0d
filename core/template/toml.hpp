// Encodes a map as TOML, with plain values before tables.
#pragma once

#include <cstddef>
#include <expected>
#include <string>

#include "core/template/value.hpp"

namespace core::templates {

/// Encodes the value as TOML. Stops once the output exceeds `limit` bytes.
std::expected<std::string, std::string> write_toml(const Value& value, std::size_t limit);

}  // namespace core::templates
