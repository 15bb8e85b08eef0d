// A contiguous copy of the node fields that every evaluation reads.
//
// Nodes are scattered in memory, so reading them dominates the cost of a small job on a large cluster. The leader keeps
// views between evaluations, and an update reads only the changed nodes.
//
// Invariant: after update(), the nodes, their capacities and their grouping into kinds depend only on the given state.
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
    /// Nodes of the same kind share their pool, datacenter, computed class and readiness.
    std::uint32_t kind = 0;
  };

  /// `state` need not be a successor of the previous state.
  void update(const state::State& state);

  /// Sorted by node ID.
  const std::vector<Row>& rows() const { return rows_; }
  /// An exclusive upper bound for Row::kind.
  std::size_t kinds() const { return kinds_.size(); }

 private:
  Row row_of(const model::Node& node, const Row* similar);

  state::Tables::Rows<model::Node> nodes_;  // keeps the nodes in `rows_` alive
  std::vector<Row> rows_;
  std::map<std::tuple<std::string, std::string, std::string, bool>, std::uint32_t, std::less<>> kinds_;
};

}  // namespace core::scheduler
