// A checked schema as a tree. Internal to this folder.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/hcl/type.hpp"
#include "core/hcl/value.hpp"

namespace core::plugins {

struct Spec {
  enum class Kind : std::uint8_t {
    object,            // one child for each of `keys`
    array,             // any number of children
    attribute,         // no children
    block,             // one child, which reads the block's body
    block_attributes,  // no children; `type` is that of each attribute
    block_list,        // one child
    block_set,         // one child
    block_map,         // one child
    with_default,      // the primary and the default
    literal,           // no children
  };

  Kind kind = Kind::literal;
  std::string name{};  // of the attribute or block that it reads
  hcl::Type type{};
  bool required = false;
  std::uint64_t min_items = 0;
  std::uint64_t max_items = 0;      // 0: no limit
  std::vector<std::string> keys{};  // of an object; of a block_map, the names of its labels
  hcl::Value value{};               // of a literal
  std::vector<Spec> children{};
  std::vector<std::string> known_names{};  // sorted; set only where a Spec reads a whole body
};

/// Reads an encoded wire::plugin::HclSpec, and evaluates its types and literals.
std::expected<Spec, std::string> read_spec(std::string_view bytes);

/// Returns the value that `spec` makes of `body`, which is an object.
std::expected<hcl::Value, std::string> apply_spec(const Spec& spec, const hcl::Value& body);

}  // namespace core::plugins
