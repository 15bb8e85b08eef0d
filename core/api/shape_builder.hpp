// Helpers that define JSON shapes (core/describe/json_shape.hpp) for model rows. Internal to this folder.
#pragma once

#include <initializer_list>
#include <string_view>
#include <utility>

#include "core/describe/json_shape.hpp"

namespace core::api {

template <class T>
describe::JsonShape plain_shape() {
  return describe::shape_of(describe::type_of<T>());
}

/// Defines a JSON member of `Row` whose value is at the pointer returned by `get(row, scratch)`. `get` must not capture
/// anything.
template <class Row, class Get>
describe::JsonShape found_member(std::string_view name, describe::JsonShape shape, Get /*get*/) {
  return describe::computed(name, std::move(shape), [](const void* row, describe::JsonScratch& scratch) -> const void* {
    return Get{}(*static_cast<const Row*>(row), scratch);
  });
}

/// Defines a JSON member of `Row` whose value is built by `make(row)`. `make` must not capture anything.
template <class Row, class Make>
describe::JsonShape built_member(std::string_view name, Make /*make*/) {
  return describe::computed(name, describe::tree_shape(), [](const void* row, describe::JsonScratch& scratch) {
    return scratch.hold(Make{}(*static_cast<const Row*>(row)));
  });
}

inline describe::JsonShape null_member(std::string_view name) {
  return describe::computed(name, describe::tree_shape(),
                            [](const void*, describe::JsonScratch&) -> const void* { return nullptr; });
}

/// Copies the named members of `from` to `to`. The copies are written even when empty, as list stubs require.
inline void pick_members(describe::JsonShape& to, describe::JsonShape& from,
                         std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    to.add(from.member(name));
    to.parts.back().omit_empty = false;
  }
}

/// Returns `make(choices...)`, built on first use. It is never freed, because other threads may read it while the
/// process exits.
template <auto make, auto... choices>
const describe::JsonShape& made_once() {
  static const describe::JsonShape& shape = *new describe::JsonShape(make(choices...));
  return shape;
}

template <auto make>
const describe::JsonShape& made_once_for(bool first, bool second) {
  if (first) return second ? made_once<make, true, true>() : made_once<make, true, false>();
  return second ? made_once<make, false, true>() : made_once<make, false, false>();
}

}  // namespace core::api
