// Compares Wakes with a linear search for the earliest entry in a map.
#include "io-sim/wakes.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace io_sim {
namespace {

RC_GTEST_PROP(Wakes, TheFirstIsTheEarliestAndOfOneMomentTheOldest, ()) {
  Wakes wakes;
  std::map<NodeId, Due> model;
  for (std::uint64_t order = 1; order < 200; ++order) {
    const NodeId node = *rc::gen::resize(100, rc::gen::inRange<NodeId>(0, 40));
    const int choice = *rc::gen::resize(100, rc::gen::inRange(0, 30));
    if (choice < 24) {
      model[node] = {TrueTime{choice}, order};
      wakes.set(node, model[node]);
    } else {
      const NodeId gone = choice < 27 || model.empty() ? node : wakes.first()->node;
      model.erase(gone);
      wakes.cancel(gone);
    }
    const auto earliest =
        std::ranges::min_element(model, [](const auto& a, const auto& b) { return a.second.is_before(b.second); });
    RC_ASSERT((wakes.first() == nullptr) == model.empty());
    if (!model.empty()) RC_ASSERT(wakes.first()->due.order == earliest->second.order);
  }
}

}  // namespace
}  // namespace io_sim
