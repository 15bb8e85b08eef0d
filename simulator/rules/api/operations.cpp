// The operator's writes: in which states each is accepted, and what the next survey must show.
#include <algorithm>

#include "core/base/check.hpp"
#include "simulator/rules/api/filter.hpp"
#include "simulator/rules/api/survey.hpp"

namespace simulator::api_model {
namespace {

/// A write, and the row that it names in the surveys around it.
struct Operation {
  const Survey& before;
  const Call& call;
  const Survey& after;
  const json::value& old_row;
  const json::value& new_row;

  const json::value& given(std::string_view path) const { return at(call.body, path); }
};

struct Promise {
  std::optional<bool> is_accepted;       // in the state of the earlier survey; empty if the lists do not tell
  json::value row = any_value;           // a pattern for the later survey, if the write succeeded
  const json::value* subject = nullptr;  // the row that must match, if it is not the one that the write names
};

json::value with_field(std::string_view path, json::value value) {
  const auto names = split(path, '.');
  for (auto name = names.rbegin(); name != names.rend(); ++name) {
    json::object outer;
    outer[*name] = std::move(value);
    value = std::move(outer);
  }
  return value;
}

// A failed deployment may revert the job at any time.
Promise for_this_version(const Operation& one, bool is_accepted, json::value job) {
  if (number_at(one.new_row, "JobModifyIndex") > one.call.index) return {is_accepted};
  return {is_accepted, std::move(job)};
}

Promise on_register(const Operation& one) {
  const bool follows_survey =
      number_at(one.new_row, "Version") == number_at(one.old_row, "Version") + 1 && one.before.is_complete;
  const auto kept_by = [&](const char* option, const std::string& path) {
    if (one.given(option) != true || at(one.new_row, "Version") == 0) return one.given("Job." + path);
    return follows_survey ? at(one.old_row, path) : json::value(any_value);
  };
  const json::value task = with_field("Resources", kept_by("PreserveResources", "TaskGroups.0.Tasks.0.Resources"));
  const json::value group =
      json::object{{"Count", kept_by("PreserveCounts", "TaskGroups.0.Count")}, {"Tasks", json::array(1, task)}};
  json::object job = only(one.given("Job"), "ID Type Meta");
  job["TaskGroups"] = json::array(1, group);
  return for_this_version(one, one.old_row.is_null() || at(one.old_row, "Type") == one.given("Job.Type"), job);
}

Promise on_stop(const Operation& one) {
  const bool is_gone = one.call.query.contains("purge") || at(one.call.response, "JobModifyIndex") == 0;
  return {true, is_gone ? json::value() : with_field("Stop", true)};
}

Promise on_scale(const Operation& one) {
  const bool fits = at(one.old_row, "Type") != "system" || number_at(one.call.body, "Count") <= 1;
  return for_this_version(one, !one.old_row.is_null() && fits && !is_active(one.before.latest_deployment(one.old_row)),
                          with_field("TaskGroups", json::array(1, with_field("Count", one.given("Count")))));
}

Promise on_evaluate(const Operation& one) { return {!one.old_row.is_null() && at(one.old_row, "Periodic").is_null()}; }

Promise on_launch(const Operation& one) {
  if (at(one.old_row, "Periodic").is_null()) return {false};
  return at(one.old_row, "Stop") == true ? Promise{} : Promise{true};
}

// Only periodic jobs are held.
Promise on_hold(const Operation& one) {
  if (at(one.new_row, "Stop") != false) return {};
  const json::value& health = one.after.find("health", one.call.id, one.call.namespace_);
  const char* const released = at(health, "Health") == "degraded" ? "degraded" : "scheduled";
  return {true, with_field("Health", one.call.request.ends_with("/hold") ? "held" : released), &health};
}

Promise on_alloc_stop(const Operation& one) {
  return {!one.old_row.is_null(),
          with_field(one.call.query.contains("no_shutdown_delay") ? "DesiredTransition.NoShutdownDelay"
                                                                  : "DesiredTransition.Migrate",
                     true)};
}

Promise on_eligibility(const Operation& one) {
  return {!one.old_row.is_null() && (one.given("Eligibility") == "ineligible" || at(one.old_row, "Drain") == false),
          with_field("SchedulingEligibility", one.given("Eligibility"))};
}

Promise on_drain(const Operation& one) {
  json::object node;
  if (one.given("DrainSpec").is_null()) {
    node["Drain"] = false;
    node["SchedulingEligibility"] =
        one.given("MarkEligible") == true ? json::value("eligible") : at(one.old_row, "SchedulingEligibility");
  } else {
    node["SchedulingEligibility"] = "ineligible";
    node["LastDrain"] = only(one.call.body, "Meta");
    if (at(one.new_row, "Drain") == true) node["DrainStrategy"] = one.given("DrainSpec");
  }
  return {!one.old_row.is_null(), std::move(node)};
}

bool can_change_deployment(const Operation& one) {
  return is_active(one.old_row) &&
         !one.before.find("job", text_at(one.old_row, "JobID"), text_at(one.old_row, "Namespace")).is_null();
}

Promise on_fail(const Operation& one) { return {can_change_deployment(one), with_field("Status", "failed")}; }

Promise on_pause(const Operation& one) {
  if (!is_active(one.new_row)) return {can_change_deployment(one)};
  return {can_change_deployment(one), with_field("Status", one.given("Pause") == true ? "paused" : "running")};
}

Promise on_promote(const Operation& one) {
  if (!can_change_deployment(one)) return {false};
  const json::value& group = at(one.old_row, "TaskGroups.web");
  if (number_at(group, "DesiredCanaries") == 0 || at(group, "Promoted") == true) return {};
  std::uint64_t healthy = 0;
  for (const json::value& id : items_at(group, "PlacedCanaries"))
    if (passes_filter("DeploymentStatus.Healthy == true and DesiredStatus == run and (ClientStatus == running or "
                      "ClientStatus == pending)",
                      one.before.find("allocation", text_at(id, ""))))
      ++healthy;
  return {healthy >= number_at(group, "DesiredCanaries"), with_field("TaskGroups.web.Promoted", true)};
}

Promise on_alloc_health(const Operation& one) {
  if (!can_change_deployment(one)) return {false};
  if (!one.given("UnhealthyAllocationIDs").is_null()) return {std::nullopt, with_field("Status", "failed")};
  const json::value& alloc = one.after.find("allocation", text_at(one.call.body, "HealthyAllocationIDs.0"));
  if (number_at(alloc, "ModifyIndex") > one.call.index) return {};
  return {std::nullopt, with_field("DeploymentStatus.Healthy", true), &alloc};
}

Promise on_setting(const Operation&) { return {true}; }

Promise on_evaluation_delete(const Operation& one) {
  if (at(one.before.lists, "scheduler.SchedulerConfig.PauseEvalBroker") != true || one.old_row.is_null())
    return {false};
  const json::value& job = one.before.find("job", text_at(one.old_row, "JobID"), text_at(one.old_row, "Namespace"));
  const json::array allocs = one.before.where("allocation", {{"EvalID", at(one.old_row, "ID")}});
  if (allocs.empty() || !passes_filter("Stop == false and Status != dead", job)) return {true, nullptr};
  return passing(allocs, "ClientStatus == running").empty() ? Promise{std::nullopt, nullptr} : Promise{false};
}

Promise on_host_write(const Operation& one) {
  const json::value& volume = one.given("Volume");
  json::object row = only(volume, "Name");
  for (const char* const field : {"ID", "NodeID", "PluginID", "CapacityBytes"})
    if (!at(volume, field).is_null()) row[field] = at(volume, field);
  if (!at(volume, "ID").is_null())
    return {at(one.old_row, "Name") == at(volume, "Name") && one.before.users_of(one.old_row).empty(), row};
  const auto has_room = [&](const json::value& node) {
    return (at(volume, "NodeID").is_null() || at(volume, "NodeID") == at(node, "ID")) &&
           one.before.where("host", {{"Name", at(volume, "Name")}, {"NodeID", at(node, "ID")}}).empty();
  };
  return {std::ranges::any_of(one.before.all("node"), has_room), row};
}

Promise on_host_delete(const Operation& one) {
  return {!one.old_row.is_null() && one.before.users_of(one.old_row).empty(), nullptr};
}

Promise on_claim_delete(const Operation& one) { return {!one.old_row.is_null(), nullptr}; }

// The access mode of a claim must stay among the capabilities.
Promise on_csi_write(const Operation& one) {
  return {number_at(one.old_row, "CurrentWriters") == 0 ||
              at(one.old_row, "AccessMode") == one.given("Volumes.0.RequestedCapabilities.0.AccessMode"),
          only(one.given("Volumes.0"), "ID Name PluginID")};
}

// `force` drops the claims of finished allocations. The survey's own rule protects those that run.
Promise on_csi_delete(const Operation& one) {
  if (number_at(one.old_row, "CurrentWriters") == 0) return {!one.old_row.is_null(), nullptr};
  return one.call.query.contains("force") ? Promise{std::nullopt, nullptr} : Promise{false, nullptr};
}

struct OperationRoute {
  std::string_view pattern;
  std::string_view kind;
  Promise (*promise)(const Operation&);
  std::uint64_t log_entries = 1;
};

constexpr OperationRoute operation_table[] = {
    {"PUT /v1/job/*", "whole-job", on_register},
    {"DELETE /v1/job/*", "whole-job", on_stop},
    {"PUT /v1/job/*/scale", "whole-job", on_scale},
    {"PUT /v1/job/*/evaluate", "whole-job", on_evaluate},
    {"PUT /v1/job/*/periodic/force", "whole-job", on_launch},
    {"PUT /v1/job/*/hold", "whole-job", on_hold},
    {"PUT /v1/job/*/release", "whole-job", on_hold},
    {"PUT /v1/allocation/*/stop", "allocation", on_alloc_stop},
    {"PUT /v1/node/*/evaluate", "whole-node", on_evaluate},
    {"PUT /v1/node/*/eligibility", "whole-node", on_eligibility},
    {"PUT /v1/node/*/drain", "whole-node", on_drain},
    {"PUT /v1/deployment/fail/*", "deployment", on_fail},
    {"PUT /v1/deployment/pause/*", "deployment", on_pause},
    {"PUT /v1/deployment/promote/*", "deployment", on_promote},
    {"PUT /v1/deployment/allocation-health/*", "deployment", on_alloc_health},
    {"PUT /v1/operator/scheduler/configuration", "scheduler", on_setting},
    {"DELETE /v1/evaluations", "evaluation", on_evaluation_delete},
    {"PUT /v1/volume/host/create", "host", on_host_write, 2},
    {"PUT /v1/volume/host/register", "host", on_host_write, 2},
    {"DELETE /v1/volume/host/*", "host", on_host_delete, 2},
    {"DELETE /v1/volumes/claim/*", "claim", on_claim_delete},
    {"PUT /v1/volume/csi/*/create", "csi", on_csi_write},
    {"DELETE /v1/volume/csi/*", "csi", on_csi_delete},
    {"DELETE /v1/volume/csi/*/delete", "csi", on_csi_delete},
};

std::string judge_evaluations(const Call& write, const Survey& after) {
  json::array ids = items_at(write.response, "EvalIDs");
  if (!text_at(write.response, "EvalID").empty()) ids.push_back(at(write.response, "EvalID"));
  json::object pattern{{"CreateIndex", write.index}};
  if (!at(write.body, "EvalPriority").is_null()) pattern["Priority"] = at(write.body, "EvalPriority");
  for (const json::value& id : ids)
    if (const std::string why = difference(pattern, after.find("evaluation", text_at(id, ""))); !why.empty())
      return "afterwards, its evaluation" + why;
  return "";
}

}  // namespace

std::string judge_operation(const Survey& before, Call& write, const Survey& after) {
  const OperationRoute* const route = entry_for<OperationRoute>(operation_table, write);
  core::check(route != nullptr, "each write of the operator has a promise");
  for (const std::string& id :
       {text_at(write.body, "EvalIDs.0"), text_at(write.body, "Volume.ID"), text_at(write.response, "Volume.ID")})
    if (write.id.empty()) write.id = id;
  const std::string in = route->kind == "whole-job" ? write.namespace_ : "";
  const Operation operation{before, write, after, before.find(route->kind, write.id, in),
                            after.find(route->kind, write.id, in)};
  const Promise promise = route->promise(operation);
  if (!write.succeeded()) {
    // In a cluster, a former leader or a client that is down may cause a refusal.
    const bool is_unchanged =
        write.history.has_one_agent && before.is_one_state() && before.last_index == after.first_index;
    return is_unchanged && promise.is_accepted == true ? "it was refused in a state that allows it" : "";
  }
  if (before.is_one_state() && write.index <= before.last_index + route->log_entries && promise.is_accepted == false)
    return "it was accepted in a state that forbids it";
  if (const std::string why =
          difference(promise.row, promise.subject != nullptr ? *promise.subject : operation.new_row);
      !why.empty())
    return "afterwards, the object" + why;
  return judge_evaluations(write, after);
}

}  // namespace simulator::api_model
