// For programs written against simulator/promises/promises.hpp, in which Promises::broken() returned two fields. With
// this header, a structured binding of a Violation has those two: the rule's name and the message.
#pragma once

#include <cstddef>
#include <string>
#include <tuple>

#include "simulator/rules/jobs/promises.hpp"

namespace simulator::checkers {

template <std::size_t index>
const std::string& get(const Violation& violation) {
  return index == 0 ? violation.invariant : violation.what;
}

}  // namespace simulator::checkers

template <>
struct std::tuple_size<simulator::checkers::Violation> : std::integral_constant<std::size_t, 2> {};

template <std::size_t index>
struct std::tuple_element<index, simulator::checkers::Violation> {
  using type = const std::string;
};
