// For programs written against simulator/promises/promises.hpp, in which Promises::broken() returned two fields. With
// this header, a structured binding of a Violation has those two: the rule's name and the message.
#pragma once

#include <concepts>
#include <cstddef>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include "simulator/rules/jobs/promises.hpp"

namespace simulator::checkers {

template <std::size_t index, class One>
  requires std::same_as<std::remove_cvref_t<One>, Violation>
auto&& get(One&& violation) {
  return std::forward<One>(violation).*(index == 0 ? &Violation::invariant : &Violation::what);
}

}  // namespace simulator::checkers

template <>
struct std::tuple_size<simulator::checkers::Violation> : std::integral_constant<std::size_t, 2> {};

template <std::size_t index>
struct std::tuple_element<index, simulator::checkers::Violation> {
  using type = std::string;
};
