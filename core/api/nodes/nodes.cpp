// Nodes: read, and what operators do to them.
#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "core/api/allocs/alloc_health.hpp"
#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/model/node_events.hpp"
#include "core/server/leader/node_leave.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

Answer node_not_found() { return failure(404, "node not found"); }

// What a change of a node answers: its evaluations and indexes.
std::function<Answer(std::uint64_t, const state::Applied&, const state::State&)> node_written(
    const std::vector<model::Evaluation>& evals, std::string node_id, bool pretty) {
  json::value ids = nullptr;
  if (!evals.empty()) {
    ids = json::array{};
    for (const auto& eval : evals) ids.get_array().push_back(json::string(eval.id));
  }
  return [ids = std::move(ids), node_id = std::move(node_id), pretty](
             std::uint64_t index, const state::Applied& applied, const state::State& state) {
    if (!applied.error.empty()) return failure(500, applied.error);
    const auto node = state.node(node_id);
    return written({{"EvalIDs", ids},
                    {"EvalCreateIndex", ids.is_null() ? 0 : index},
                    {"NodeModifyIndex", node != nullptr ? node->modify_index : index}},
                   index, pretty);
  };
}

/// Nodes whose id begins so, of one pool or of all.
Outcome list_nodes(Call& call, const std::string& wanted, std::string_view pool) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const bool resources = call.query.flag("resources");
  const bool os = call.query.flag("os");
  return read(call, call.state().table_index(Table::nodes), {prefix(watch::node(wanted))}, [&] {
    call.state().nodes_from(
        wanted,
        [&](const auto& node) {
          if (pool != model::pool_of_all && model::pool_named(node->node_pool) != pool) return true;
          return page->add(*node, node->id, node->create_index, {node_stub_shape(resources, os), node_shape()});
        },
        page->first_id());
    return page->answer(call);
  });
}

Answer no_such_node(const std::string& id) {
  if (auto bad = bad_uuid("node", id)) return *bad;
  return node_not_found();
}

}  // namespace

Outcome nodes_list(Call& call) { return list_nodes(call, id_prefix(call), model::pool_of_all); }

// Clients ask with a task's identity, to tell the cluster's machines from other hosts.
Outcome node_addresses(Call& call) {
  if (!call.identity.workload && !call.identity.rights->on_nodes().may("read")) return denied_without("node:read");
  return read(call, call.state().table_index(Table::nodes), {prefix(watch::node(""))}, [&] {
    std::set<std::string> all;
    call.state().nodes("", [&](const state::Ref<model::Node>& node) {
      if (const auto advertised = Address::parse(node->http_addr)) all.insert(advertised->ip_text());
      for (const model::NodeNetwork& network : node->node_resources.node_networks)
        for (const model::NodeNetworkAddress& one : network.addresses) all.insert(one.address);
      return spend_on_row(call.budget);
    });
    return call.budget.is_used_up() ? over_budget(call.budget) : json_answer(call, json::array(all.begin(), all.end()));
  });
}

Outcome node_pool_nodes(Call& call) {
  // Of the pool's name, or of the nodes' ids?
  if (!call.query.get("prefix").empty()) return failure(400, "prefix argument not allowed");
  if (!call.identity.rights->on_nodes().may("read")) return denied_without("node:read");
  return list_nodes(call, "", call.id);
}

Outcome node_read(Call& call) {
  const auto node = call.state().node(call.id);
  if (node == nullptr)
    if (auto bad = bad_uuid("node", call.id)) return *bad;
  const std::uint64_t index = node != nullptr ? node->modify_index : call.state().table_index(Table::nodes);
  return read(call, index, {watch::node(call.id)},
              [&] { return node != nullptr ? row_answer(call, {&node_shape(), node.get()}) : node_not_found(); });
}

Outcome node_allocations(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const AllocHealth health(call);
  const std::uint64_t index = health.index(call.state().table_index(Table::allocs));
  return read(call, index, health.watched({watch::node_allocs(call.id)}), [&] {
    const std::string namespace_ = call.query.get("namespace");
    call.state().allocs_of_node(call.id, [&](const auto& alloc) {
      const bool is_wanted = namespace_.empty() || namespace_ == "*" || alloc->namespace_ == namespace_;
      return !is_wanted || page->add(*alloc, alloc->id, alloc->create_index, {health.whole(), health.whole()});
    });
    return page->answer(call);
  });
}

Outcome node_evaluate(Call& call) {
  const auto node = call.state().node(call.id);
  if (node == nullptr) return no_such_node(call.id);
  auto evals = server::evaluations_of_node(call.state(), *node, model::EvalTrigger::node_update, call.now, call.rng);
  auto answer = node_written(evals, node->id, call.query.pretty());
  return Write{state::UpdateEvals{std::move(evals), call.now.wall}, std::move(answer)};
}

Outcome node_eligibility(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto named = text_member(*body, "NodeID");
  if (!named) return named.error();
  if (!named->empty() && stored_id(*named) != call.id) return failure(400, "Node ID does not match");
  const auto wanted = text_member(*body, "Eligibility");
  if (!wanted) return wanted.error();
  if (*wanted != "eligible" && *wanted != "ineligible")
    return failure(500, fmt::format("invalid scheduling eligibility \"{}\"", *wanted));
  const auto node = call.state().node(call.id);
  if (node == nullptr) return no_such_node(call.id);
  const bool eligible = *wanted == "eligible";
  if (eligible && node->drain_strategy)
    return failure(500, "can not set node's scheduling eligibility to eligible while it is draining");
  const auto eligibility = eligible ? model::Eligibility::eligible : model::Eligibility::ineligible;
  state::UpdateNodeEligibility command{
      .node_id = node->id, .eligibility = eligibility, .event = std::nullopt, .evals = {}, .time = call.now.wall};
  // The event keeps a node that has left from becoming eligible again when it returns.
  if (node->scheduling_eligibility != eligibility || server::has_left(*node)) {
    const char* const message = eligible ? model::node_event::marked_eligible : model::node_event::marked_ineligible;
    command.event = model::NodeEvent{message, "Cluster", {}, call.now.wall, 0};
    // There is room now for what had none.
    if (eligible)
      command.evals =
          server::evaluations_of_node(call.state(), *node, model::EvalTrigger::node_update, call.now, call.rng);
  }
  auto answer = node_written(command.evals, node->id, call.query.pretty());
  return Write{std::move(command), std::move(answer)};
}

namespace {

std::expected<std::optional<model::DrainStrategy>, Answer> drain_in(const json::object& body, const model::Node& node,
                                                                    WallTime now) {
  const json::value* const spec = member(body, "DrainSpec");
  if (spec == nullptr) return std::nullopt;
  if (!spec->is_object()) return std::unexpected(failure(400, "DrainSpec: expected an object"));
  const auto deadline = number_member(spec->get_object(), "Deadline");
  if (!deadline) return std::unexpected(deadline.error());
  const auto ignore_system = bool_member(spec->get_object(), "IgnoreSystemJobs");
  if (!ignore_system) return std::unexpected(ignore_system.error());
  model::DrainStrategy drain{.deadline = Duration{*deadline}, .ignore_system_jobs = *ignore_system};
  if (*deadline > 0) drain.force_deadline = now + drain.deadline;
  drain.started_at = node.drain_strategy ? node.drain_strategy->started_at : now;
  return drain;
}

}  // namespace

Outcome node_drain(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto named = text_member(*body, "NodeID");
  if (!named) return named.error();
  if (!named->empty() && stored_id(*named) != call.id) return failure(400, "Node ID does not match");
  const auto mark_eligible = bool_member(*body, "MarkEligible");
  if (!mark_eligible) return mark_eligible.error();
  const auto node = call.state().node(call.id);
  if (node == nullptr) return no_such_node(call.id);
  const auto drain = drain_in(*body, *node, call.now.wall);
  if (!drain) return drain.error();
  if (*drain && state::is_awaited(*node))
    return failure(400, "the node has not moved to this cluster yet, so its allocations cannot be stopped");
  state::DrainNode command{.node_id = node->id, .drain = *drain, .mark_eligible = *mark_eligible, .meta = {}};
  command.time = call.now.wall;
  if (const json::value* const meta = member(*body, "Meta"); meta != nullptr) {
    if (!meta->is_object()) return failure(400, "Meta: expected an object");
    for (const auto& [key, value] : meta->get_object()) {
      if (!value.is_string()) return failure(400, fmt::format("Meta.{}: expected a string", std::string_view(key)));
      command.meta.emplace(key, value.get_string());
    }
  }
  const char* const message = *drain && node->drain_strategy ? "Node drain strategy updated"
                              : *drain                       ? "Node drain strategy set"
                              : node->drain_strategy         ? "Node drain disabled"
                                                             : nullptr;
  if (message != nullptr) command.event = model::NodeEvent{message, "Drain", {}, call.now.wall, 0};
  // There is room now for what had none.
  if (!*drain && *mark_eligible && node->scheduling_eligibility == model::Eligibility::ineligible)
    command.evals =
        server::evaluations_of_node(call.state(), *node, model::EvalTrigger::node_update, call.now, call.rng);
  auto answer = node_written(command.evals, node->id, call.query.pretty());
  return Write{std::move(command), std::move(answer)};
}

Outcome node_purge(Call& call) {
  const auto node = call.state().node(call.id);
  if (node == nullptr) return no_such_node(call.id);
  auto evals = server::evaluations_of_node(call.state(), *node, model::EvalTrigger::node_update, call.now, call.rng);
  auto answer = node_written(evals, node->id, call.query.pretty());
  return Write{state::DeregisterNodes{{node->id}, std::move(evals), call.now.wall}, std::move(answer)};
}

}  // namespace core::api
