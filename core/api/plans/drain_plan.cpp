// Implements /v1/nodes/drain/plan, which shows what draining some nodes would do, or what is left of their drains.
#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "core/api/plans/drain_effects.hpp"
#include "core/api/plans/routes.hpp"
#include "core/describe/text.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

using PlannedDrains = std::map<std::string, model::DrainStrategy>;  // by node ID

constexpr Duration default_drain_deadline = std::chrono::hours(1);
constexpr std::size_t max_listed_drain_allocs = 20;  // for each effect

std::expected<model::DrainStrategy, Answer> planned_strategy(const json::value* spec, WallTime now) {
  model::DrainStrategy out{.deadline = default_drain_deadline, .started_at = now};
  if (spec != nullptr) {
    if (!spec->is_object()) return std::unexpected(failure(400, "DrainSpec: expected an object"));
    const auto deadline = number_member(spec->get_object(), "Deadline");
    if (!deadline) return std::unexpected(deadline.error());
    const auto ignore_system = bool_member(spec->get_object(), "IgnoreSystemJobs");
    if (!ignore_system) return std::unexpected(ignore_system.error());
    out.deadline = Duration{*deadline};
    out.ignore_system_jobs = *ignore_system;
  }
  if (out.deadline > Duration{}) out.force_deadline = now + out.deadline;
  return out;
}

/// Without "DrainSpec", a draining node keeps its strategy.
std::expected<PlannedDrains, Answer> planned_drains(const Call& call, const json::object& body) {
  const json::value* const ids = member(body, "NodeIDs");
  if (ids == nullptr || !ids->is_array() || !std::ranges::all_of(ids->get_array(), &json::value::is_string))
    return std::unexpected(failure(400, "NodeIDs: expected a list of node IDs"));
  const json::value* const spec = member(body, "DrainSpec");
  const auto strategy = planned_strategy(spec, call.now.wall);
  if (!strategy) return std::unexpected(strategy.error());
  PlannedDrains out;
  for (const json::value& id : ids->get_array()) {
    const auto node = call.state().node(stored_id(id.get_string()));
    if (node == nullptr)
      return std::unexpected(failure(404, fmt::format("node \"{:.36}\" not found", std::string_view(id.get_string()))));
    out[node->id] = spec == nullptr ? node->drain_strategy.value_or(*strategy) : *strategy;
  }
  return out;
}

/// Collects the allocations of a group that share an effect into one row.
class DrainReport {
 public:
  DrainReport(const Call& call, const DrainForecast& forecast)
      : call_(call), forecast_(forecast), effects_(call, forecast) {}

  void add(const model::Allocation& alloc, const model::DrainStrategy& drain) {
    DrainEffect effect = effects_.of(alloc, drain);
    if (!call_.may("read-job", alloc.namespace_)) {
      ++hidden_;
      if (effect.action == DrainAction::unplaced) ++hidden_unplaced_;
      return;
    }
    // An outage comes before what only delays the drain, and a delay before what goes well.
    const bool is_milder = (effect.action == DrainAction::unplaced) == effect.waits;
    Row& row = rows_[{effect.action, is_milder, alloc.namespace_, alloc.job_id, alloc.task_group, effect}];
    const auto next = forecast_.at_end().replacement_of(alloc.id);
    if (++row.count > max_listed_drain_allocs) return;
    row.allocs.push_back(json::object{{"ID", alloc.id},
                                      {"Name", alloc.name},
                                      {"NodeID", alloc.node_id},
                                      {"NodeName", alloc.node_name},
                                      {"ToNodeName", next != nullptr ? next->node_name : ""}});
  }

  json::object finish() {
    json::array effects;
    for (auto& [key, row] : rows_) {
      const auto& [action, is_milder, namespace_, job, group, effect] = key;
      effects.push_back(json::object{{"Namespace", namespace_},
                                     {"JobID", job},
                                     {"TaskGroup", group},
                                     {"Action", std::string(describe::text_of(action))},
                                     {"Waits", effect.waits},
                                     {"Text", effect.text},
                                     {"Notes", json::array(effect.notes.begin(), effect.notes.end())},
                                     {"Count", row.count},
                                     {"Allocations", std::move(row.allocs)}});
    }
    json::array victims;
    for (const auto& alloc : forecast_.at_end().preempted())
      if (call_.may("read-job", alloc->namespace_))
        victims.push_back(json::object{
            {"ID", alloc->id}, {"Name", alloc->name}, {"Namespace", alloc->namespace_}, {"JobID", alloc->job_id}});
    return {{"Effects", std::move(effects)},
            {"PreemptedAllocs", std::move(victims)},
            {"PreemptedCount", forecast_.at_end().preempted().size()},
            {"HiddenCount", hidden_},
            {"HiddenUnplacedCount", hidden_unplaced_}};
  }

 private:
  struct Row {
    std::uint64_t count = 0;
    json::array allocs;
  };

  const Call& call_;
  const DrainForecast& forecast_;
  DrainEffects effects_;
  std::map<std::tuple<DrainAction, bool, std::string, std::string, std::string, DrainEffect>, Row> rows_;
  std::uint64_t hidden_ = 0;  // allocations of jobs that the caller may not read
  std::uint64_t hidden_unplaced_ = 0;
};

}  // namespace

Outcome nodes_drain_plan(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto drains = planned_drains(call, *body);
  if (!drains) return drains.error();
  const DrainForecast forecast(call, *drains);
  DrainReport report(call, forecast);
  for (const auto& drain : *drains)
    call.state().live_allocs_of_node(drain.first, [&](const state::Ref<model::Allocation>& alloc) {
      if (!call.budget.spend(500, 512)) return false;
      if (alloc->job != nullptr) report.add(*alloc, drain.second);
      return true;
    });
  const json::value answer = report.finish();
  return spend_on_json(call.budget, answer, true) ? json_answer(call, answer) : over_budget(call.budget);
}

}  // namespace core::api
