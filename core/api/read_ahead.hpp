// Scans state rows with prefetching. Rows are scattered in memory, so cache misses would otherwise dominate a scan.
// Internal to this folder.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <utility>

#include "core/base/function_ref.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// Calls `visit` for each row that `scan` produces, in order, until `visit` returns false. `scan(offer)` must pass each
/// row to `offer`, as `state.scan_jobs("*", "", offer)` does.
template <class Row>
void read_ahead(base::FunctionRef<void(const state::State::Scan<Row>&)> scan, const state::State::Scan<Row>& visit) {
  std::array<std::pair<const Row*, state::Ref<Row>>, 16> ahead{};
  std::size_t offered = 0;
  std::size_t visited = 0;
  const auto visit_next = [&] {
    auto& [row, owner] = ahead[visited++ % ahead.size()];
    return visit(*row, std::move(owner));
  };
  bool goes_on = true;
  scan([&](const Row& row, state::Ref<Row> owner) {
    if (offered - visited == ahead.size()) goes_on = visit_next();
    ahead[offered++ % ahead.size()] = {&row, std::move(owner)};
    __builtin_prefetch(&row.id);
    __builtin_prefetch(&row.namespace_);
    __builtin_prefetch(&row.create_index);
    if constexpr (std::same_as<Row, model::Job>) {
      __builtin_prefetch(&row.name);
      __builtin_prefetch(&row.type);
      __builtin_prefetch(&row.datacenters);
      __builtin_prefetch(&row.node_pool);
      __builtin_prefetch(&row.dispatched);
      __builtin_prefetch(&row.status);
      __builtin_prefetch(&row.task_groups);
      __builtin_prefetch(&row.periodic);
      __builtin_prefetch(&row.parameterized_job);
      __builtin_prefetch(&row.meta);
      if (offered > ahead.size() / 2) {
        const model::Job& sooner = *ahead[(offered - ahead.size() / 2) % ahead.size()].first;
        __builtin_prefetch(sooner.datacenters.data());
        if (!sooner.task_groups.empty()) __builtin_prefetch(&sooner.task_groups.front().count);
      }
    }
    return goes_on;
  });
  while (goes_on && visited < offered) goes_on = visit_next();
}

}  // namespace core::api
