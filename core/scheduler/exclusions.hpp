// Counts the nodes that a placement search rejected, by reason and node class, for the allocation's metrics.
//
// A search with a spread visits thousands of nodes per allocation. So each reason and class is interned once, and later
// visits count by ID.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/model/allocation.hpp"

namespace core::scheduler {

class Exclusions {
 public:
  enum class Kind : std::uint8_t { filtered, exhausted };
  using Id = std::uint32_t;
  static constexpr Id none = 0;

  /// Returns the ID for this kind, reason and node class, which is never `none`. The string that `node_class` refers to
  /// must outlive this object.
  Id id_of(Kind kind, std::string_view reason, std::string_view node_class);
  void count(Id id) {
    if (counters_[id].times++ == 0) counted_.push_back(id);
  }
  /// Starts a new search. IDs stay valid.
  void clear();
  void add_to(model::AllocMetric& metric) const;

 private:
  struct Counter {
    Kind kind{};
    std::string reason;
    std::string_view node_class;
    std::int32_t times = 0;
  };

  std::vector<Counter> counters_{Counter{}};  // indexed by Id
  std::map<std::tuple<Kind, std::string, std::string_view>, Id, std::less<>> ids_;
  Id last_id_ = none;        // the last result of id_of(), which usually repeats
  std::vector<Id> counted_;  // the IDs counted in this search
};

}  // namespace core::scheduler
