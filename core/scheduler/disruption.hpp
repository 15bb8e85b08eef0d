// Measures how much an eviction harms the victim's service, so that preemption can spread its victims.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string_view>
#include <tuple>

#include "core/state/state.hpp"

namespace core::scheduler {

/// The harm of one or more evictions. Less is better, and earlier members weigh more.
struct Harm {
  std::int32_t outages = 0;      // groups that lose their last serving allocation
  std::int32_t over_budget = 0;  // how far groups exceed `migrate.max_parallel` instances that do not serve
  std::int32_t serving = 0;      // serving allocations that are evicted
  std::int32_t repeats = 0;      // earlier victims of this plan in the same groups

  Harm& operator+=(const Harm& more);
  friend auto operator<=>(const Harm&, const Harm&) = default;
};

class Disruption {
 public:
  /// `snapshot` must outlive this object, and contain all allocations that are passed to it.
  explicit Disruption(const state::State& snapshot) : snapshot_(&snapshot) {}

  /// The harm of evicting this allocation in addition to those that are counted.
  Harm harm_of(const model::Allocation& alloc);
  /// Counts an eviction (`by` is 1), or takes it back (-1).
  void count(const model::Allocation& alloc, std::int32_t by);

 private:
  struct Service {
    std::int32_t required = 0;  // the count minus `migrate.max_parallel`
    std::int32_t serving = 0;
    std::int32_t evicted = 0;
  };
  /// Returns null unless the allocation belongs to a service job. Reads each group once.
  Service* service_of(const model::Allocation& alloc);

  const state::State* snapshot_;
  // by job ID, group and namespace
  std::map<std::tuple<std::string_view, std::string_view, std::string_view>, Service> services_;
};

}  // namespace core::scheduler
