#include "core/scheduler/exclusions.hpp"

namespace core::scheduler {

Exclusions::Id Exclusions::id_of(Kind kind, std::string_view reason, std::string_view node_class) {
  const Counter& last = counters_[last_id_];
  if (last_id_ != none && last.kind == kind && last.reason == reason && last.node_class == node_class) return last_id_;
  const auto [entry, is_new] =
      ids_.try_emplace({kind, std::string(reason), node_class}, static_cast<Id>(counters_.size()));
  if (is_new) counters_.push_back({kind, std::string(reason), node_class});
  last_id_ = entry->second;
  return last_id_;
}

void Exclusions::clear() {
  for (const Id id : counted_) counters_[id].times = 0;
  counted_.clear();
}

void Exclusions::add_to(model::AllocMetric& metric) const {
  for (const Id id : counted_) {
    const Counter& counter = counters_[id];
    const std::int32_t times = counter.times;
    const bool is_filtered = counter.kind == Kind::filtered;
    (is_filtered ? metric.nodes_filtered : metric.nodes_exhausted) += times;
    (is_filtered ? metric.constraint_filtered : metric.dimension_exhausted)[counter.reason] += times;
    if (!counter.node_class.empty())
      (is_filtered ? metric.class_filtered : metric.class_exhausted)[std::string(counter.node_class)] += times;
  }
}

}  // namespace core::scheduler
