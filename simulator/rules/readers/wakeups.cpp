// WATCH: if a write changes a response, it raises the response's index and wakes a query that waits for it.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/readers/probe.hpp"

namespace simulator::readers {
namespace {

constexpr std::string_view blocking_routes[] = {
    "/v1/jobs",
    "/v1/jobs?namespace=*&meta=true",
    "/v1/jobs/statuses?include_children=true",
    "/v1/jobs/health",
    "/v1/job/{job}",
    "/v1/job/{job}/versions",
    "/v1/job/{job}/allocations?task_states=false",
    "/v1/job/{job}/evaluations",
    "/v1/job/{job}/deployments",
    "/v1/job/{job}/deployment",
    "/v1/job/{job}/summary",
    "/v1/job/{job}/runs",
    "/v1/job/{job}/instances",
    "/v1/job/{job}/submission?version=0",
    "/v1/job/{job}/actions",
    "/v1/job/{job}/services",
    "/v1/job/{job}/scale",
    "/v1/job/{job}/gate",
    "/v1/queue/jobs?node_pool=night",
    "/v1/scaling/policies",
    "/v1/nodes",
    "/v1/nodes/addresses",
    "/v1/nodes/topology?jobs=true",
    "/v1/node/{node}",
    "/v1/node/{node}/allocations",
    "/v1/node/pools",
    "/v1/node/pool/default/nodes",
    "/v1/node/pool/default/jobs",
    "/v1/allocations?task_states=false&health=true",
    "/v1/allocations?prefix={alloc}",
    "/v1/allocation/{alloc}",
    "/v1/allocation/{alloc}?health=true",
    "/v1/allocation/{alloc}/services",
    "/v1/evaluations?status=blocked",
    "/v1/evaluations/count",
    "/v1/evaluation/{eval}",
    "/v1/evaluation/{eval}/allocations",
    "/v1/deployments",
    "/v1/deployment/{deployment}",
    "/v1/deployment/allocations/{deployment}",
    "/v1/services",
    "/v1/service/{service}",
    "/v1/service/{service}?serving=true",
    "/v1/service/{service}?serving=true&last_known=true",
    "/v1/vars",
    "/v1/var/{variable}",
    "/v1/volumes?type=csi",
    "/v1/volumes?type=host",
    "/v1/volumes/claims",
    "/v1/volume/csi/{csi}",
    "/v1/volume/host/{host}",
    "/v1/plugin/csi/{plugin}",
    "/v1/history?limit=5",
    "/v1/operator/rebalance",
    "/v1/operator/scheduler/configuration",
};

// Members that may change unannounced. They are bookkeeping, or are looked up in other tables, as Nomad's are.
struct LaggingMembers {
  std::string_view route;  // a part of its path
  std::string_view names;
};
constexpr LaggingMembers lagging_members[] = {
    {"/v1/node/", "LastAllocUpdateIndex"},
    {"/service", "ModifyIndex"},
    {"/versions", "Index"},
};

void erase_members(json::value& value, std::string_view names) {
  if (value.is_array())
    for (json::value& item : value.get_array()) erase_members(item, names);
  if (!value.is_object()) return;
  for (const std::string_view name : api_model::split(names, ' ')) value.get_object().erase(name);
  for (auto& member : value.get_object()) erase_members(member.value(), names);
}

json::value without_lagging_members(std::string_view target, const Reply& reply) {
  json::value out = reply.value();
  for (const LaggingMembers& members : lagging_members)
    if (target.contains(members.route)) erase_members(out, members.names);
  return out.is_null() ? json::value(reply.body) : out;
}

bool is_woken(const core::state::Touched& watched, const core::state::Touched& row) {
  const std::string_view key = watched.key;
  return watched.table == row.table &&
         (row.key == "*" || (key.ends_with('*') ? row.key.starts_with(key.substr(0, key.size() - 1)) : row.key == key));
}

std::string first_change(std::string_view before, std::string_view after) {
  constexpr std::size_t context = 60;
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(before, after).in1 - before.begin());
  const std::size_t from = same - std::min(same, context);
  return fmt::format("changes from ...{}... to ...{}...", before.substr(from, 2 * context),
                     after.substr(from, 2 * context));
}

}  // namespace

std::string_view draw_route(core::Rng& rng) { return draw_from(rng, blocking_routes); }

void probe_wakeup(Probe& before, Probe& after, const std::vector<core::state::Touched>& touched) {
  const std::string target = before.target_of(draw_route(before.rng));
  if (target.empty()) return;
  const Reply old = before.send("GET", target);
  const Reply now = after.send("GET", target);
  const std::uint64_t index = api_model::number_in(old.header("X-Nomad-Index"));
  if (old.body == now.body || index == 0 || now.status == 0) return;
  const auto watched = before.send("GET", fmt::format("{}&index={}", target, index)).waits_for;
  const bool is_newer = api_model::number_in(now.header("X-Nomad-Index")) > index;
  const bool wakes = std::ranges::any_of(touched, [&](const core::state::Touched& row) {
    return std::ranges::any_of(watched, [&](const auto& one) { return is_woken(one, row); });
  });
  if (judged(is_newer && wakes)) return;
  const auto is_nothing = [](const Reply& reply) { return reply.status == 404 || reply.value() == json::array(); };
  if (excused("a job or allocation without services comes or goes",
              target.contains("/services") && is_nothing(old) && is_nothing(now)) ||
      excused("only a member has changed that may lag",
              without_lagging_members(target, old) == without_lagging_members(target, now)))
    return;
  after.require(false, fmt::format("{}, but {}", first_change(old.body, now.body),
                                   is_newer ? "a blocking query is not woken" : "its index does not rise"));
}

}  // namespace simulator::readers
