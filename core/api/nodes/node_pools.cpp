// Routes for node pools. Listing a pool's nodes and jobs is in nodes.cpp and jobs.cpp.
#include <algorithm>

#include <fmt/format.h>

#include "core/api/jobs/job_intake.hpp"
#include "core/api/namespaces/other_regions.hpp"
#include "core/api/routes.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/server/leader/gates/batch_queue.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

constexpr std::size_t longest_name = 128;
constexpr Duration min_identity_ttl = 10s;  // leaves time for a heartbeat, which renews the node's identity

bool is_name(std::string_view name) {
  return !name.empty() && name.size() <= longest_name && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  });
}

// Validates the pool. Returns an error or an empty string.
std::string refusal_of(const model::NodePool& pool) {
  if (!is_name(pool.name))
    return fmt::format("invalid name \"{}\", must match regex ^[a-zA-Z0-9-_]{{1,{}}}$", pool.name, longest_name);
  if (pool.description.size() > longest_description)
    return fmt::format("description longer than {}", longest_description);
  if (pool.node_identity_ttl < min_identity_ttl)
    return fmt::format("node_identity_ttl must be at least {}", describe::duration_text(min_identity_ttl));
  const std::string algorithm = pool.scheduler_configuration ? pool.scheduler_configuration->scheduler_algorithm : "";
  if (!algorithm.empty() && algorithm != "binpack" && algorithm != "spread")
    return fmt::format("invalid scheduler algorithm: {}", algorithm);
  const std::string of_queue = pool.batch_queue_config ? server::refusal_of_queue(*pool.batch_queue_config) : "";
  return of_queue.empty() ? "" : "batch_queue: " + of_queue;
}

/// Returns the blocking query index for node pools. It includes the nodes table, because registering a node can create
/// a pool.
std::uint64_t index_of_pools(const state::State& state) {
  return std::max({std::uint64_t{1}, state.table_index(Table::node_pools), state.table_index(Table::nodes)});
}

Outcome delete_pool_here(Call& call) {
  if (model::is_built_in_pool(call.id))
    return failure(500, fmt::format("deleting node pool \"{}\" is not allowed", call.id));
  std::string why;
  const auto used = [&](std::string_view by) {
    if (!why.empty()) why += '\n';
    why += fmt::format("node pool \"{}\" has {} in regions: [{}]", call.id, by, call.view.region());
  };
  const state::Shortlists& lists = call.state().shortlists();
  if (lists.live_jobs_by_pool().contains(call.id)) used("non-terminal jobs");
  const std::string of_pool = state::pair_key(call.id, "");
  if (const auto first = lists.nodes_by_pool().lower_bound(of_pool); !first.at_end() && first->key.starts_with(of_pool))
    used("nodes");
  if (!why.empty()) return failure(500, why);
  return Write{state::DeleteNodePool{call.id, call.now.wall}, done()};
}

}  // namespace

Outcome node_pools_list(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  return read(call, index_of_pools(call.state()), {everything(Table::node_pools), everything(Table::nodes)}, [&] {
    for (const auto& [name, pool] : call.state().node_pools())
      if (name.starts_with(call.query.get("prefix")) && call.identity.rights->in_node_pool(name).may("read"))
        page->add(*pool, name, pool->create_index, [pool] { return describe::to_json(*pool); });
    return page->answer(call);
  });
}

Outcome node_pool_read(Call& call) {
  const auto pool = call.state().node_pool(call.id);
  const std::uint64_t index = pool != nullptr ? pool->modify_index : index_of_pools(call.state());
  return read(call, index, {watch::row<state::NodePools>(call.id), everything(Table::nodes)}, [&] {
    return pool != nullptr ? json_answer(call, describe::to_json(*pool)) : failure(404, "node pool not found");
  });
}

Outcome node_pool_write(Call& call) {
  auto body = body_object(call.request);
  if (!body) return body.error();
  // The Go client sends "" for an unset TTL.
  const json::value* const ttl = member(*body, "NodeIdentityTTL");
  const bool has_ttl = ttl != nullptr && *ttl != "" && *ttl != 0;
  if (!has_ttl) body->erase("NodeIdentityTTL");
  auto pool = describe::from_json<model::NodePool>(*body);
  if (!pool) return failure(400, pool.error().text());
  if (!call.id.empty() && pool->name != call.id) return failure(400, "Node pool name does not match request path");
  if (!call.identity.rights->in_node_pool(pool->name).may("write")) return denied_without("node-pool:write");
  if (const std::string why = refusal_of(*pool); !why.empty())
    return failure(400, fmt::format("invalid node pool \"{}\": {}", pool->name, why));
  if (model::is_built_in_pool(pool->name))
    return failure(400, fmt::format("modifying node pool \"{}\" is not allowed", pool->name));
  return Write{state::PutNodePool{std::move(*pool), call.now.wall}, done()};
}

Outcome node_pool_delete(Call& call) {
  if (model::is_built_in_pool(call.id) || call.state().row<state::NodePools>(call.id) == nullptr)
    return delete_pool_here(call);
  const std::string pool = "/v1/node/pool/" + call.id;
  return delete_unless_used_elsewhere(
      call, {fmt::format("node pool \"{}\"", call.id),
             {{"non-terminal jobs", pool + "/jobs?namespace=*&filter=Status!=dead"}, {"nodes", pool + "/nodes?"}},
             delete_pool_here});
}

}  // namespace core::api
