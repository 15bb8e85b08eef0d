// Prefix search, which the CLI uses to resolve short IDs.
#include <algorithm>
#include <array>
#include <optional>

#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "core/api/jobs/scaling.hpp"
#include "core/api/routes.hpp"
#include "core/api/variables/variable_access.hpp"
#include "core/api/volumes/search.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using state::Table;

constexpr std::size_t max_matches = 20;

struct Context {
  std::string_view name;
  Table table;
  void (*each)(const Call& call, const std::string& prefix, const std::function<bool(const std::string&)>& visit);
};

// Visits the IDs that start with `prefix`, skipping rows outside the listed namespaces.
template <auto visit_rows>
void each_row(const Call& call, const std::string& prefix, const std::function<bool(const std::string&)>& visit) {
  (call.state().*visit_rows)(stored_id(prefix), [&](const auto& row) {
    if constexpr (requires { row->namespace_; })
      if (!call.is_listed(row->namespace_)) return call.budget.spend(0);
    return visit(row->id);
  });
}

// A scan does not hold the cold rows that it skips.
template <auto scan_rows>
void each_scanned(const Call& call, const std::string& prefix, const std::function<bool(const std::string&)>& visit) {
  (call.state().*scan_rows)(stored_id(prefix), state::every_cold_row, [&](const auto& row, const auto& /*owner*/) {
    return call.is_listed(row.namespace_) ? visit(row.id) : call.budget.spend(0);
  });
}

void each_job(const Call& call, const std::string& prefix, const std::function<bool(const std::string&)>& visit) {
  bool goes_on = true;
  const auto search_in = [&](const std::string& namespace_) {
    if (!call.is_listed(namespace_)) return;
    call.state().jobs(namespace_, prefix, [&](const auto& job) { return goes_on = visit(job->id); });
  };
  if (call.namespace_() != "*") return search_in(call.namespace_());
  // Dead jobs outlive their namespace, so the names come from the jobs.
  for (std::string from; goes_on && call.budget.spend(0);) {
    std::optional<std::string> next;
    call.state().jobs_from("*", "", [&](const auto& job) { return next = job->namespace_, false; }, from);
    if (!next) return;
    search_in(*next);
    from = *next + '\1';  // after all keys of this namespace
  }
}

void each_namespace(const Call& call, const std::string& prefix, const std::function<bool(const std::string&)>& visit) {
  for (const auto& [name, namespace_] : call.state().namespaces())
    if (!spend_on_row(call.budget) ||
        (name.starts_with(prefix) && call.identity.rights->in_namespace(name).may_anything() && !visit(name)))
      return;
}

void each_node_pool(const Call& call, const std::string& prefix, const std::function<bool(const std::string&)>& visit) {
  for (const auto& [name, pool] : call.state().node_pools())
    if (!spend_on_row(call.budget) ||
        (name.starts_with(prefix) && call.identity.rights->in_node_pool(name).may("read") && !visit(name)))
      return;
}

void each_scaling_policy(const Call& call, const std::string& prefix,
                         const std::function<bool(const std::string&)>& visit) {
  for (const std::string& id : find_scaling_policies(call, prefix))
    if (!visit(id)) return;
}

void each_variable(const Call& call, const std::string& prefix, const std::function<bool(const std::string&)>& visit) {
  const std::string wanted = call.namespace_();
  call.state().rows<state::Variables>(wanted == "*" ? "" : state::pair_key(wanted, prefix), [&](const auto& variable) {
    if (!spend_on_row(call.budget)) return false;
    return !variable->path.starts_with(prefix) ||
           !may_use_variable(call, "list", variable->namespace_, variable->path) || visit(variable->path);
  });
}

template <auto each>
void each_found(const Call& call, const std::string& prefix, const std::function<bool(const std::string&)>& visit) {
  for (const volumes::Found& one : each(call))
    if (one.id.starts_with(prefix) && !visit(one.id)) return;
}

constexpr std::array contexts{
    Context{"allocs", Table::allocs, each_scanned<&state::State::scan_allocs>},
    Context{"deployment", Table::deployments, each_row<&state::State::deployments>},
    Context{"evals", Table::evals, each_scanned<&state::State::scan_evals>},
    Context{"host_volumes", Table::host_volumes, each_found<volumes::find_host_volumes>},
    Context{"jobs", Table::jobs, each_job},
    Context{"namespaces", Table::namespaces, each_namespace},
    Context{"node_pools", Table::node_pools, each_node_pool},
    Context{"nodes", Table::nodes, each_row<&state::State::nodes>},
    Context{"plugins", Table::nodes, each_found<volumes::find_plugins>},
    Context{"scaling_policy", Table::jobs, each_scaling_policy},
    Context{"vars", Table::variables, each_variable},
    Context{"volumes", Table::csi_volumes, each_found<volumes::find_csi_volumes>},
};

}  // namespace

Outcome search(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  if (auto wrong = take_namespace(call, *body)) return std::move(*wrong);
  const auto prefix = text_member(*body, "Prefix");
  if (!prefix) return prefix.error();
  const auto wanted = text_member(*body, "Context");
  if (!wanted) return wanted.error();
  const bool all = wanted->empty() || *wanted == "all";
  const auto is_wanted = [&](const Context& context) { return all || context.name == *wanted; };
  const acl::Rights& rights = *call.identity.rights;
  const auto is_allowed = [&](const Context& context) {
    if (const auto may = volumes::may_search(call, context.name)) return *may;
    if (context.name == "scaling_policy") return may_search_scaling_policies(call);
    if (context.table == Table::variables)
      return call.identity.workload.has_value() || rights.in_namespace(call.namespace_()).may_anything();
    if (context.table == Table::nodes) return rights.on_nodes().may("read");
    if (context.table == Table::node_pools) return rights.in_node_pool("*").may("read");
    if (context.table == Table::namespaces) return rights.in_namespace("*").may_anything();
    return call.may("read-job", call.namespace_());
  };
  if (std::none_of(contexts.begin(), contexts.end(), is_wanted))
    return failure(400, fmt::format("context must be one of [all allocs deployment evals host_volumes jobs namespaces "
                                    "node_pools nodes plugins scaling_policy vars volumes]; got \"{}\"",
                                    *wanted));
  if (std::none_of(contexts.begin(), contexts.end(),
                   [&](const Context& context) { return is_wanted(context) && is_allowed(context); }))
    return denied_without("read access to what it searches");
  json::object matches;
  json::object truncations;
  std::uint64_t index = 0;
  for (const Context& context : contexts) {
    if (!is_wanted(context) || !is_allowed(context)) continue;
    index = std::max(index, call.state().table_index(context.table));
    json::array found;
    bool truncated = false;
    context.each(call, *prefix, [&](const std::string& id) {
      truncated = found.size() == max_matches;
      if (!truncated) found.push_back(json::string(id));
      return !truncated;
    });
    matches[context.name] = std::move(found);
    truncations[context.name] = truncated;
  }
  Answer out = json_answer(call, json::object{{"Matches", std::move(matches)},
                                              {"Truncations", std::move(truncations)},
                                              {"Index", index},
                                              {"LastContact", last_contact_ms(call.view)},
                                              {"KnownLeader", knows_leader(call.view)}});
  add_query_headers(call, index, out);
  return out;
}

}  // namespace core::api
