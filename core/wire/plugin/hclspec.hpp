// The messages in which a plugin describes its configuration and that of its tasks (proto/wire/plugin_base.proto).
// core/plugins/schema.hpp gives them their meaning.
//
// A nested HclSpec is held as its encoded bytes, which is the same on the wire. The reader decodes one level at a time
// and so controls the depth.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/describe/type.hpp"

namespace core::wire::plugin {

struct SpecObject {
  std::map<std::string, std::string> attributes;
};
BOOST_DESCRIBE_STRUCT(SpecObject, (), (attributes))

struct SpecArray {
  std::vector<std::string> values;
};
BOOST_DESCRIBE_STRUCT(SpecArray, (), (values))

/// Both Attr and BlockAttrs.
struct SpecAttribute {
  std::string name{};  // empty: the key in the enclosing object
  std::string type{};  // HCL source text, such as list(string)
  bool required = false;
};
BOOST_DESCRIBE_STRUCT(SpecAttribute, (), (name, type, required))

struct SpecBlock {
  std::string name{};
  bool required = false;
  std::string nested{};
};
BOOST_DESCRIBE_STRUCT(SpecBlock, (), (name, required, nested))

/// Both BlockList and BlockSet.
struct SpecBlockList {
  std::string name{};
  std::uint64_t min_items = 0;
  std::uint64_t max_items = 0;  // 0: no limit
  std::string nested{};
};
BOOST_DESCRIBE_STRUCT(SpecBlockList, (), (name, min_items, max_items, nested))

struct SpecBlockMap {
  std::string name{};
  std::vector<std::string> labels{};
  std::string nested{};
};
BOOST_DESCRIBE_STRUCT(SpecBlockMap, (), (name, labels, nested))

struct SpecDefault {
  std::string primary{};
  std::string fallback{};
};
BOOST_DESCRIBE_STRUCT(SpecDefault, (), (primary, fallback))

struct SpecLiteral {
  std::string value;  // HCL source text, such as "5s" with its quotes
};
BOOST_DESCRIBE_STRUCT(SpecLiteral, (), (value))

/// Exactly one field is set.
struct HclSpec {
  std::optional<SpecObject> object{};
  std::optional<SpecArray> array{};
  std::optional<SpecAttribute> attribute{};
  std::optional<SpecBlock> block{};
  std::optional<SpecAttribute> block_attributes{};
  std::optional<SpecBlockList> block_list{};
  std::optional<SpecBlockList> block_set{};
  std::optional<SpecBlockMap> block_map{};
  std::optional<SpecDefault> with_default{};
  std::optional<SpecLiteral> literal{};
};
BOOST_DESCRIBE_STRUCT(HclSpec, (),
                      (object, array, attribute, block, block_attributes, block_list, block_set, block_map,
                       with_default, literal))

}  // namespace core::wire::plugin
