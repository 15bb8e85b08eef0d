// Converts between protobuf and the packed form of task events and scores (core/model/packing.hpp) without building the
// value. A server stores these and passes them on, and rarely reads them.
//
// Only common shapes are converted, and only in the form that our encoder writes. For anything else the functions
// return nothing, and the caller decodes or encodes the value. The result is the same either way.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "core/wire/protobuf/plan.hpp"

namespace core::wire::protobuf {

/// Holds a result. Larger values are not converted.
using ConversionBuffer = std::array<char, 8 << 10>;

struct PackedField {
  std::string_view bytes;
  const char* end = nullptr;  // of the input that was read
  std::size_t elements = 0;   // what decoding the input would count against the limits
  std::size_t memory = 0;
};

/// Packs a list or shared field of messages. `in` starts after the field's first tag. A list's further items must
/// follow directly.
std::optional<PackedField> pack_field(const FieldPlan& field, std::string_view in, ConversionBuffer& buffer);

/// Returns the field's protobuf bytes, with their tags.
std::optional<std::string_view> encode_packed_field(const FieldPlan& field, std::string_view packed,
                                                    ConversionBuffer& buffer);

}  // namespace core::wire::protobuf
