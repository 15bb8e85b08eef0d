// The source of randomness for a generated step. A draw of 0 always gives the simplest result (false, the first item,
// the minimum), so zeroing the draws simplifies a failing case.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iterator>

#include "core/base/function_ref.hpp"

namespace simulator::generated {

class Dice {
 public:
  /// `below(n)` must return a value in [0, n). `below` must outlive this object.
  explicit Dice(core::base::FunctionRef<std::uint64_t(std::uint64_t)> below) : below_(below) {}

  std::size_t below(std::size_t bound) { return bound <= 1 ? 0 : below_(bound); }
  bool chance(std::size_t percent) {
    constexpr std::size_t hundred = 100;
    return below(hundred) + percent >= hundred;
  }
  template <class T>
  T one_of(std::initializer_list<T> values) {
    return std::data(values)[below(values.size())];
  }
  /// Returns a random element of `values`, which must not be empty.
  template <class Values>
  const auto& pick(const Values& values) {
    return values[below(std::size(values))];
  }
  /// Picks a random row for which `allowed` returns true, with a probability proportional to the row's `weight`. At
  /// least one allowed row must have a positive weight.
  template <class Rows, class Allowed>
  const auto& by_weight(const Rows& rows, const Allowed& allowed) {
    std::size_t total = 0;
    for (const auto& row : rows) total += allowed(row) ? row.weight : 0;
    std::size_t left = below(total);
    for (auto row = std::begin(rows);; ++row) {
      if (!allowed(*row)) continue;
      if (left < row->weight) return *row;
      left -= row->weight;
    }
  }

 private:
  core::base::FunctionRef<std::uint64_t(std::uint64_t)> below_;
};

}  // namespace simulator::generated
