#include "core/api/overview/root_causes.hpp"

#include <algorithm>
#include <limits>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "core/api/overview/machine_problems.hpp"
#include "core/api/overview/member_problems.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_causes_shown = 50;
constexpr std::size_t max_members_shown = 8;  // jobs, and nodes, of one cause

/// Returns the value that all nodes of the outage have, or "".
std::string_view common_to(const Outage& outage, std::string model::Node::* field) {
  const std::string& first = outage.nodes.front()->*field;
  const bool is_common =
      std::ranges::all_of(outage.nodes, [&](const model::Node* node) { return node->*field == first; });
  return is_common ? std::string_view(first) : std::string_view();
}

bool has_down_node(const Outage& outage) {
  return std::ranges::any_of(outage.nodes,
                             [](const model::Node* node) { return node->status == model::NodeStatus::down; });
}

void describe_outage(const Outage& outage, std::size_t max_nodes, boost::json::object& out) {
  const Problem first = node_problem(*outage.nodes.front());
  const std::string_view pool = common_to(outage, &model::Node::node_pool);
  const std::string_view datacenter = common_to(outage, &model::Node::datacenter);
  const bool is_down = has_down_node(outage);
  out["Kind"] = is_down ? "node-down" : "node-disconnected";
  out["Title"] = first.title;
  out["Cause"] = first.cause;
  out["Advice"] = "";
  out["Time"] = first.time;
  out["NodePool"] = pool;
  out["Datacenter"] = datacenter;
  out["NodeCount"] = outage.nodes.size();
  for (const model::Node* node : outage.nodes | std::views::take(std::min(max_nodes, outage.nodes.size())))
    out["Nodes"].as_array().push_back(boost::json::object{{"ID", node->id}, {"Name", node->name}});
  if (outage.nodes.size() == 1) return;
  const std::string place =
      pool.empty() ? fmt::format("datacenter \"{}\"", datacenter) : fmt::format("pool \"{}\"", pool);
  out["Title"] = fmt::format("{} nodes of {} {}", outage.nodes.size(), place, is_down ? "went down" : "disconnected");
  const std::string where =
      pool.empty() || datacenter.empty() ? "" : fmt::format(" All are in datacenter \"{}\".", datacenter);
  out["Cause"] = "They stopped sending heartbeats at about the same time." + where;
  out["Advice"] = "Check what they have in common: their network, their power, or a change to their agents.";
  if (std::ranges::none_of(outage.nodes, [](const model::Node* node) { return expiry_before_outage(*node).empty(); }))
    out["Advice"] = "Their TLS certificates or their CA had expired. Replace them, and reload the agents.";
}

}  // namespace

Problem node_problem(const model::Node& node) {
  const bool is_down = node.status == model::NodeStatus::down;
  const std::string expiry = expiry_before_outage(node);
  Problem out =
      machine_problem(is_down ? model::ProblemKind("node-down") : model::ProblemKind("node-disconnected"), node.name,
                      expiry.empty() ? "Check its agent, and the network between it and the servers." : expiry, "");
  out.time = node.status_updated_at * 1'000'000'000;
  out.node_id = node.id;
  out.node_name = node.name;
  return out;
}

Problem node_problem(const state::State& state, const model::Node& node) {
  Problem out = node_problem(node);
  out.facts.advice = advice_for_lost_member(state, node.name);
  return out;
}

RootCauses::Cause& RootCauses::cause_with(const std::string& key) {
  const auto [entry, is_new] = by_key_.try_emplace(key, causes_.size());
  if (is_new) causes_.push_back({key});
  return causes_[entry->second];
}

void RootCauses::add(const model::Job& job, const JobHealth& health) {
  for (const Problem& problem : health.problems) {
    Cause& cause = cause_with(problem.root_key);
    if (cause.jobs.empty() || cause.jobs.back().job != &job) {
      cause.time = cause.jobs.empty() ? problem.time : std::min(cause.time, problem.time);
      cause.jobs.push_back({&job, health.health, health.label});
    }
    if (cause.jobs.size() == 1) cause.problems.push_back(problem);
    cause.jobs.back().allocs += problem.own_count;
    cause.is_critical = cause.is_critical || problem.is_critical;
  }
}

void RootCauses::add(const Outage& outage, bool only_with_jobs) {
  if (only_with_jobs && !by_key_.contains(outage.key)) return;
  Cause& cause = cause_with(outage.key);
  cause.outage = &outage;
  cause.is_critical = cause.is_critical || has_down_node(outage);
}

void RootCauses::add(const Problem& problem) {
  Cause& cause = cause_with(problem.root_key);
  cause.problems.push_back(problem);
  cause.is_critical = problem.is_critical;
  cause.time = problem.time;
}

boost::json::object RootCauses::json_of(const Cause& cause, std::size_t max_members) {
  // Show the jobs that are hit hardest first.
  std::vector<AffectedJob> affected = cause.jobs;
  std::ranges::stable_sort(affected, {},
                           [](const AffectedJob& one) { return std::pair(one.health != "failing", -one.allocs); });
  std::int64_t allocs = 0;
  boost::json::array jobs;
  for (const AffectedJob& one : affected) {
    allocs += one.allocs;
    if (jobs.size() < max_members)
      jobs.push_back(boost::json::object{{"ID", one.job->id},
                                         {"Namespace", one.job->namespace_},
                                         {"Health", one.health},
                                         {"Label", one.label},
                                         {"AllocCount", one.allocs}});
  }
  boost::json::array problems;
  // A machine's own problem is described completely by its cause.
  if (!cause.jobs.empty())
    for (const Problem& problem : cause.problems) problems.push_back(problem_json(problem));
  boost::json::object out{{"ID", cause_id(cause.key)}, {"Severity", cause.is_critical ? "critical" : "warning"},
                          {"Time", cause.time},        {"JobCount", cause.jobs.size()},
                          {"AllocCount", allocs},      {"NodeCount", 0}};
  if (!cause.problems.empty()) {
    const Problem& first = cause.problems.front();
    const bool is_shared = cause.jobs.size() > 1 && !first.facts.shared_text.empty();
    out["Kind"] = first.kind;
    out["Title"] = first.title;
    out["Cause"] = is_shared ? first.facts.shared_text : first.cause;
    out["Advice"] = first.facts.advice;
  }
  out["Jobs"] = std::move(jobs);
  out["Nodes"].emplace_array();
  std::set<std::string_view> nodes;
  for (const Problem& one : cause.problems)
    if (cause.jobs.empty() && !one.node_id.empty() && nodes.insert(one.node_id).second && nodes.size() <= max_members)
      out["Nodes"].as_array().push_back(boost::json::object{{"ID", one.node_id}, {"Name", one.node_name}});
  out["NodeCount"] = nodes.size();
  out["Problems"] = std::move(problems);
  if (cause.outage != nullptr) describe_outage(*cause.outage, max_members, out);
  return out;
}

boost::json::array RootCauses::json(const Call& call) const {
  const std::string wanted = call.query.get("cause");
  const bool is_whole = !wanted.empty() || call.query.flag("all");
  std::vector<const Cause*> order;
  for (const Cause& cause : causes_)
    if (wanted.empty() || cause_id(cause.key) == wanted) order.push_back(&cause);
  // Do not sort by time, because the list would keep reordering on screen.
  std::ranges::stable_sort(order, {},
                           [](const Cause* one) { return std::tuple(!one->is_critical, -std::ssize(one->jobs)); });
  boost::json::array out;
  for (const Cause* cause : order) {
    if (!is_whole && out.size() == max_causes_shown) break;
    out.push_back(json_of(*cause, is_whole ? std::numeric_limits<std::size_t>::max() : max_members_shown));
    if (const Outage* const outage = cause->outage) {
      const bool is_one = outage->nodes.size() == 1;
      std::string advice = advice_for_lost_member(call.state(), is_one ? outage->nodes.front()->name : "NAME");
      if (!advice.empty())
        out.back().as_object()["Advice"] =
            is_one ? std::move(advice)
                   : "Check what they have in common: their power, or their way to the servers' RPC port (TCP 4647 by "
                     "default). Remove each one that is gone for good with `nomad cluster leave NAME`.";
    }
    if (!spend_on_json(call.budget, out.back(), true)) break;
  }
  return out;
}

}  // namespace core::api
