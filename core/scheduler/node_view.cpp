#include "core/scheduler/node_view.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace core::scheduler {
namespace {

constexpr std::size_t prefetched_nodes = 8;
// Unused kinds are dropped when the number of kinds exceeds twice the node count by this much.
constexpr std::size_t spare_kinds = 16;

struct NodeChange {
  std::string_view id;
  const model::Node* before;           // null if it is new
  const model::Node* after = nullptr;  // null if the node was removed
};

std::tuple<std::string_view, std::string_view, std::string_view, bool> kind_of_node(const model::Node& node) {
  return {node.node_pool, node.datacenter, node.computed_class, node.ready()};
}

// Prefetches the fields that row_of() reads.
void prefetch(const model::Node* node) {
  if (node == nullptr) return;
  for (const void* const member : std::initializer_list<const void*>{
           &node->node_pool, &node->status, &node->drain_strategy, &node->scheduling_eligibility, &node->datacenter,
           &node->node_resources, &node->reserved_resources, &node->computed_class, &node->impairment})
    __builtin_prefetch(member);
}

}  // namespace

void NodeView::update(const state::State& state) {
  if (kinds_.size() > 2 * rows_.size() + spare_kinds) *this = {};
  std::vector<NodeChange> changes;
  decltype(nodes_)::diff(nodes_, state.node_table(), [&](const std::string& id, const auto* before, const auto* after) {
    changes.push_back(
        {id, before != nullptr ? before->value.get() : nullptr, after != nullptr ? after->value.get() : nullptr});
  });
  if (changes.empty()) return;

  std::vector<Row> rows;
  rows.reserve(state.node_count());
  auto old = rows_.cbegin();
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (i + prefetched_nodes < changes.size()) prefetch(changes[i + prefetched_nodes].after);
    const NodeChange& change = changes[i];
    // Comparing addresses loads no node.
    const bool was_there = change.before != nullptr;
    const auto place =
        was_there ? std::ranges::find(old, rows_.cend(), change.before, &Row::node)
                  : std::partition_point(old, rows_.cend(), [&](const Row& row) { return row.node->id < change.id; });
    rows.insert(rows.end(), old, place);
    const Row* const neighbour = rows.empty() ? nullptr : &rows.back();
    if (change.after != nullptr) rows.push_back(row_of(*change.after, was_there ? &*place : neighbour));
    old = was_there ? place + 1 : place;
  }
  rows.insert(rows.end(), old, rows_.cend());
  rows_ = std::move(rows);
  nodes_ = state.node_table();
}

NodeView::Row NodeView::row_of(const model::Node& node, const Row* similar) {
  const auto kind = kind_of_node(node);
  if (similar != nullptr && kind_of_node(*similar->node) == kind) return {&node, capacity_of(node), similar->kind};
  auto found = kinds_.find(kind);
  if (found == kinds_.end()) found = kinds_.emplace(kind, static_cast<std::uint32_t>(kinds_.size())).first;
  return {&node, capacity_of(node), found->second};
}

}  // namespace core::scheduler
