// What every evaluation reads of every node, side by side in memory.
//
// Nodes lie far apart, so reading them all is most of what a small job costs on a large cluster. A leader keeps views
// between evaluations, and an update reads only the nodes that have changed.
//
// Invariant: after update(), the nodes, their capacities and which of them are of one kind depend on that state alone.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "core/model/node.hpp"
#include "core/scheduler/capacity.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

class NodeView {
 public:
  struct Row {
    const model::Node* node = nullptr;
    Capacity total;
    /// Nodes of one kind have the same pool, datacenter and computed class, and are all ready or all not.
    std::uint32_t kind = 0;
  };

  /// The state may be any other than the last one.
  void update(const state::State& state);

  /// By node ID.
  const std::vector<Row>& rows() const { return rows_; }
  /// Each row's kind is less.
  std::size_t kinds() const { return kinds_.size(); }

 private:
  Row row_of(const model::Node& node, const Row* similar);

  state::Tables::Rows<model::Node> nodes_;  // keeps the nodes of `rows_`
  std::vector<Row> rows_;
  std::map<std::tuple<std::string, std::string, std::string, bool>, std::uint32_t, std::less<>> kinds_;
};

}  // namespace core::scheduler
