#include "simulator/tools/rehearse/data.hpp"

#include <algorithm>

namespace simulator::rehearse {

std::set<LocalData> local_data_of(const core::model::TaskGroup& group) {
  std::set<LocalData> out = core::model::data_of(group);
  std::erase_if(out, [](const LocalData& data) { return data.kind == LocalData::Kind::remote_volume; });
  return out;
}

bool is_separated(const Departure& departure, const LocalData& data) {
  if (departure.node_is_dead) return true;
  if (departure.successor == nullptr || departure.successor->node_id == departure.alloc->node_id) return false;
  const bool was_away =
      departure.cause == Departure::Cause::node_died || departure.cause == Departure::Cause::node_cut_off;
  return data.kind != LocalData::Kind::migrating_disk || was_away;
}

void add_data_losses(std::vector<DataLoss>& into, const Departure& departure, const std::set<LocalData>& data) {
  for (const LocalData& one : data) {
    DataLoss loss{group_name_of(group_key_of(*departure.alloc)), one.what, departure.node, departure.node_is_dead};
    const auto is_same = [&](const DataLoss& known) {
      return known.node == loss.node && known.group == loss.group && known.what == loss.what;
    };
    if (is_separated(departure, one) && std::ranges::none_of(into, is_same)) into.push_back(std::move(loss));
  }
}

}  // namespace simulator::rehearse
