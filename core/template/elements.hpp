// Implements iteration for `range` over lists, maps, integers and the sequences that the `loop` function returns.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/template/value.hpp"

namespace core::templates {

/// Calls `turn` with each key and element, in order, until `turn` returns false. Returns false only if `value` is not
/// iterable.
template <typename Turn>
bool each_element(const Value& value, const Turn& turn) {
  const auto is_any = [&] { return value.type().element == &types::any; };
  switch (value.kind()) {
    case Type::Kind::any:
      return true;
    case Type::Kind::integer:
      for (std::int64_t i = 0; i < value.integer() && turn({}, Value(i, value.type())); ++i) {
      }
      return true;
    case Type::Kind::natural:
      for (std::uint64_t i = 0; i < value.natural() && turn({}, Value(i, value.type())); ++i) {
      }
      return true;
    case Type::Kind::list: {
      const auto& list = value.list();
      for (std::size_t i = 0; i < list.size(); ++i) {
        if (!turn(Value(static_cast<std::int64_t>(i)), list[i].boxed(is_any()))) break;
      }
      return true;
    }
    case Type::Kind::map: {
      // Iterate over a copy, because the loop body may modify the map.
      const auto entries = value.map().entries;
      for (const auto& [key, element] : entries) {
        if (!turn(key, element.boxed(is_any()))) break;
      }
      return true;
    }
    case Type::Kind::channel: {
      auto& counter = value.counter();
      for (std::int64_t i = 0; counter.next < counter.end; ++i) {
        if (!turn(Value(i), Value(counter.next++, types::int64))) break;
      }
      return true;
    }
    default:
      return false;
  }
}

}  // namespace core::templates
