// A compact encoding of described values, for rarely read rows. The bytes never leave the process, so they are neither
// versioned nor validated. The round trip is bit-exact.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/describe/type.hpp"

namespace core::model {

void pack_number(std::string& out, std::uint64_t number);
std::uint64_t unpack_number(std::string_view& in);

/// Writes at `out`, which needs room for the text and ten more bytes. Returns the end.
char* pack_string(char* out, std::string_view text);
using UuidText = std::array<char, 36>;
/// The result may point into `room`.
std::string_view unpack_string(std::string_view& in, UuidText& room);

/// Appends the value at `at`. `left_out` may be the address of a member, which is then packed as if it were empty.
void pack(std::string& out, const describe::Type& type, const void* at, const void* left_out = nullptr);
/// Decodes from the front of `in` into the default-constructed value at `at`.
void unpack(std::string_view& in, const describe::Type& type, void* at);

}  // namespace core::model
