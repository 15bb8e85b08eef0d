// Walks over many rows of the state. Rows lie all over memory, so a walk mostly waits for them, unless the processor is
// told some rows ahead which come next. The folder's own.
#pragma once

#include <array>
#include <cstddef>

#include "core/base/function_ref.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// `walk(offer)` offers rows of a state, as `state.allocs("", offer)` does. `visit` gets them in that order, until it
/// returns false.
template <class Row>
void read_ahead(base::FunctionRef<void(const state::State::Visit<Row>&)> walk,
                base::FunctionRef<bool(const Row&)> visit) {
  std::array<const Row*, 16> ahead{};
  std::size_t offered = 0;
  std::size_t visited = 0;
  bool goes_on = true;
  walk([&](const state::Ref<Row>& row) {
    if (offered - visited == ahead.size()) goes_on = visit(*ahead[visited++ % ahead.size()]);
    ahead[offered++ % ahead.size()] = row.get();
    __builtin_prefetch(&row->id);
    __builtin_prefetch(&row->namespace_);
    __builtin_prefetch(&row->create_index);
    return goes_on;
  });
  while (goes_on && visited < offered) goes_on = visit(*ahead[visited++ % ahead.size()]);
}

}  // namespace core::api
