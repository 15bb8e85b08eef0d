// READS: a plan accounts for every allocation, and a job that is submitted as it was read is unchanged.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/state/arrivals.hpp"
#include "simulator/rules/readers/probe.hpp"

namespace simulator::readers {
namespace {

// The actions that a drain may plan for the allocation.
std::string_view drain_actions(const model::Allocation& alloc, bool is_forced, bool keeps_system_jobs) {
  if (alloc.server_terminal()) return "stopping";
  if (alloc.job->type == "system") return keeps_system_jobs ? "keep" : "stop";
  if (!promises::is_batch(*alloc.job) || is_forced) return "move unplaced stop";
  return "finish move unplaced";
}

void plan_drain(Probe& probe) {
  if (!probe.subject.node) return;
  const model::Node& node = *probe.subject.node;
  const bool is_forced = probe.rng.chance(0.3);
  const bool keeps_system_jobs = probe.rng.chance(0.5);
  const Reply reply =
      probe.send("PUT", "/v1/nodes/drain/plan",
                 fmt::format(R"({{"NodeIDs":["{}"],"DrainSpec":{{"Deadline":{},"IgnoreSystemJobs":{}}}}})", node.id,
                             is_forced ? -1 : 60'000'000'000, keeps_system_jobs));
  probe.require(reply.status == 200, "fails: " + reply.body.substr(0, 100));
  const json::value plan = reply.value();
  std::map<std::string, std::string> actions;
  std::uint64_t planned = 0;
  for (const json::value& effect : items_at(plan, "Effects")) {
    planned += number_at(effect, "Count");
    for (const json::value& alloc : items_at(effect, "Allocations")) {
      const std::string action = actions[text_at(alloc, "ID")] = text_at(effect, "Action");
      const std::string to = text_at(alloc, "ToNodeName");
      probe.require(action != "move" || !to.empty(), "moves an allocation to no node");
    }
  }
  std::uint64_t present = 0;
  probe.rows.allocs_of_node(node.id, [&](const Ref<model::Allocation>& alloc) {
    if (!alloc->client_terminal()) ++present;
    if (const auto action = actions.find(alloc->id); action != actions.end())
      probe.require(api_model::has_word(drain_actions(*alloc, is_forced, keeps_system_jobs), action->second),
                    fmt::format("plans \"{}\" for {}", action->second, promises::title_of(*alloc)));
    return true;
  });
  probe.require(planned == present, fmt::format("accounts for {} of {} allocations", planned, present));
}

void plan_change(Probe& probe) {
  const model::Job& job = *probe.subject.job;
  constexpr std::string_view actions[] = {"stop", "scale", "scale", "revert", "promote", "fail", "start", "rerun"};
  const std::string_view action = draw_from(probe.rng, actions);
  const std::string& scaled = job.task_groups.front().name;
  const std::uint64_t count = probe.rng.below(4);
  const std::uint64_t version = probe.rng.below(job.version + 1);
  const Reply reply =
      probe.send("PUT", probe.target_of("/v1/jobs/plan"),
                 fmt::format(R"({{"Changes":[{{"JobID":"{}","Action":"{}","Group":"{}","Count":{},"Version":{}}}]}})",
                             job.id, action, scaled, count, version));
  probe.require(reply.status == 200, "fails: " + reply.body.substr(0, 100));
  const json::value plans = reply.value();
  const json::value& plan = at(plans, "Plans.0");
  if (!text_at(plan, "Error").empty()) return;
  if (action == "revert") probe.require_like(json::object{{"RestoredVersion", version}}, plan);
  const bool may_run = !job.stop && !job.dependencies && !probe.rows.job_summary(job.namespace_, job.id)->held;
  for (const model::TaskGroup& group : job.task_groups) {
    const promises::Allocs allocs = promises::group_in(probe.rows, job, group.name).allocs;
    const auto live =
        static_cast<std::uint64_t>(std::ranges::count_if(allocs, [](auto& one) { return !one->terminal(); }));
    const json::value& updates = at(plan, "Annotations.DesiredTGUpdates." + group.name);
    const std::uint64_t stopped = number_at(updates, "Stop");
    const std::uint64_t kept =
        number_at(updates, "Ignore") + number_at(updates, "InPlaceUpdate") + number_at(updates, "DestructiveUpdate");
    const std::uint64_t after = kept + number_at(updates, "Place");
    probe.require(kept + stopped == live, fmt::format("accounts for {} of {} allocations", kept + stopped, live));
    if (action == "stop") probe.require(after == 0, "leaves allocations of a stopped job");
    if (action != "scale" || group.name != scaled || job.type != "service" || !may_run) continue;
    const bool is_settled = std::ranges::all_of(allocs, [&](const auto& one) {
      if (one->server_terminal()) return !one->client_terminal() || one->client_status == model::ClientStatus::complete;
      return promises::is_settled(probe.rows, *one) ||
             (!one->terminal() && core::state::is_on_awaited_node(probe.rows, *one));
    });
    if (excused("an allocation is failing or moving, or finds no room",
                !is_settled || !at(plan, "FailedTGAllocs").is_null()))
      continue;
    probe.require(after == count, fmt::format("ends with {} allocations", after));
  }
}

void plan_same_job(Probe& probe) {
  const model::Job& job = *probe.subject.job;
  if (!job.parent_id.empty()) return;
  const std::string body = R"({"Diff":true,"Job":)" + probe.get("/v1/job/{job}").body + "}";
  const Reply plan = probe.send("PUT", probe.target_of("/v1/job/{job}/plan"), body);
  if (excused("the job needs the settings of its servers", plan.status != 200)) return;
  probe.require_like(json::object{{"Diff", json::object{{"Type", "None"}}}}, plan.value());
}

}  // namespace

void probe_plan(Probe& probe) {
  constexpr void (*probes[])(Probe&) = {plan_drain, plan_change, plan_change, plan_same_job};
  if (probe.subject.job) draw_from(probe.rng, probes)(probe);
}

}  // namespace simulator::readers
