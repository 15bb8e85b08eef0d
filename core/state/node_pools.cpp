// Stores and looks up node pools. A pool exists once a node references it, but has no row until an operator creates or
// updates it.
#include <fmt/format.h>

#include "core/state/apply.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

Ref<model::NodePool> undescribed(std::string_view name, std::uint64_t create_index) {
  model::NodePool pool;
  pool.name = name;
  if (name == model::default_pool) pool.description = "Default node pool.";
  if (name == model::pool_of_all) pool.description = "Node pool with all nodes in the cluster.";
  pool.create_index = pool.modify_index = create_index;
  return std::make_shared<const model::NodePool>(std::move(pool));
}

}  // namespace

Ref<model::NodePool> State::node_pool(std::string_view name) const {
  if (model::is_built_in_pool(name)) return undescribed(name, 1);
  if (auto described = row<NodePools>(name)) return described;
  const std::string prefix = pair_key(name, "");
  const auto oldest = shortlists().nodes_by_pool().lower_bound(prefix);
  if (oldest.at_end() || !oldest->key.starts_with(prefix)) return nullptr;
  return undescribed(name, sorted_number(std::string_view(oldest->key).substr(prefix.size())));
}

std::map<std::string, Ref<model::NodePool>, std::less<>> State::node_pools() const {
  std::map<std::string, Ref<model::NodePool>, std::less<>> out;
  for (const std::string_view name : {model::default_pool, model::pool_of_all}) out.emplace(name, node_pool(name));
  for_each_prefixed(tables_.rows<NodePools>(), "", [&](const auto& row) {
    out.emplace(row.value->name, row.value);
    return true;
  });
  const Shortlists::Counts& of_nodes = shortlists().nodes_by_pool();
  for (auto oldest = of_nodes.begin(); !oldest.at_end();) {
    const std::string name = oldest->key.substr(0, oldest->key.size() - 1 - sizeof(std::uint64_t));
    if (!name.empty() && !out.contains(name)) out.emplace(name, node_pool(name));
    oldest = of_nodes.lower_bound(pair_key(name, sortable(~std::uint64_t{0})));
  }
  return out;
}

Apply::Error Apply::on(const PutNodePool& command) {
  if (auto error = check_id("node pool", command.pool.name); !error.empty()) return error;
  if (model::is_built_in_pool(command.pool.name))
    return fmt::format("modifying node pool \"{}\" is not allowed", command.pool.name);
  model::NodePool pool = command.pool;
  const auto* const row = tables_.rows<NodePools>().find(pool.name);
  pool.create_index = row != nullptr ? row->value->create_index : index_;
  pool.modify_index = index_;
  touch(watch::row<NodePools>(pool.name));
  touch_table(Table::node_pools);
  tables_.put<NodePools>(std::make_shared<const model::NodePool>(std::move(pool)));
  return {};
}

Apply::Error Apply::on(const DeleteNodePool& command) {
  if (!tables_.rows<NodePools>().contains(command.name)) return fmt::format("node pool {} not found", command.name);
  tables_.erase<NodePools>(command.name);
  touch(watch::row<NodePools>(command.name));
  touch_table(Table::node_pools);
  return {};
}

}  // namespace core::state
