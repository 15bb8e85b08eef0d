// The views behind the web UI: the health of jobs, the overview and the topology.
#include <algorithm>

#include "simulator/rules/api/filter.hpp"
#include "simulator/rules/api/survey.hpp"

namespace simulator::api_model {
namespace {

bool runs_on_all_nodes(const json::value& job) { return has_word("system sysbatch", text_at(job, "Type")); }

// The word must fit the counts and problems that are shown beside it.
const char* health_word(const json::value& job, const json::value& deployment, const json::value& shown) {
  if (passes_filter("any Problems as one { one.Kind == held }", shown)) return "held";
  if (!at(job, "Periodic").is_null()) return items_at(shown, "Problems").empty() ? "scheduled" : "degraded";
  const bool is_critical = passes_filter("any Problems as one { one.Severity == critical }", shown);
  if (is_critical && at(shown, "Running") == 0) return "failing";
  if (is_critical || at(shown, "Failing") != 0) return "degraded";
  if (passes_filter("any Problems as one { one.Kind == reverted }", shown)) return "degraded";
  for (const json::value& problem : items_at(shown, "Problems"))
    if (at(problem, "Kind") == "restarts" && number_at(problem, "Failures") > 1) return "degraded";
  if (is_active(deployment)) return "deploying";
  if (at(job, "Status") == "dead") return at(job, "Type") == "service" ? "stopped" : "complete";
  if (has_word("batch sysbatch", text_at(job, "Type")))
    return number_at(shown, "Running") + number_at(shown, "Complete") < number_at(shown, "Desired") ? "starting"
                                                                                                    : "healthy";
  const std::uint64_t needed = std::max(number_at(shown, "Desired"), number_at(job, "TaskGroups.0.Count"));
  return number_at(shown, "Serving") < needed ? "starting" : "healthy";
}

// Without trouble, the counts are those of the allocations. With trouble, each live allocation is still counted once.
void add_alloc_counts(const Survey& survey, const json::value& job, const json::value& shown, json::object& out) {
  const json::array allocs = survey.of_job("allocation", job);
  const json::array wanted = passing(allocs, "DesiredStatus == run");
  if (!wanted.empty() && number_at(wanted[0], "CreateIndex") < number_at(job, "CreateIndex")) return;
  const auto count = [&](std::string_view filter) { return passing(wanted, filter).size(); };
  const std::uint64_t running = count("ClientStatus == running");
  const std::uint64_t pending = count("ClientStatus == pending");
  const std::uint64_t complete = count("ClientStatus == complete");
  // In a cluster, a fault can delay the report that an allocation is healthy.
  const bool is_late = !survey.reads.front().history.has_one_agent &&
                       passes_filter("any Problems as one { one.Kind == unhealthy }", shown);
  const bool has_trouble =
      is_late ||
      !passing(allocs,
               "ClientStatus == failed or ClientStatus == lost or DeploymentStatus.Healthy == false or "
               "any TaskStates.work.Events as event { event.Type contains Restarting or event.Type contains Fail }")
           .empty();
  const std::uint64_t sound =
      count("ClientStatus == running and DeploymentStatus.Healthy == true and TaskStates.work.Restarts == 0");
  const std::uint64_t shown_running = std::clamp(number_at(shown, "Running"), has_trouble ? sound : running, running);
  const std::uint64_t starting = has_trouble ? std::min(number_at(shown, "Starting"), pending) : pending;
  const std::uint64_t live_failing = running + pending - shown_running - starting;
  // While the first version has replaced nothing, every allocation that has ended still counts.
  const bool is_first = at(job, "Version") == 0 && allocs.size() <= number_at(job, "TaskGroups.0.Count");
  const std::uint64_t failed = wanted.size() - running - pending - complete;
  // Batch work that a drain's deadline has ended counts as failing, although it is stopped.
  std::uint64_t cut_off = 0;
  for (const json::value& alloc : passing(allocs, "DesiredStatus != run and ClientStatus != running"))
    if (at(alloc, "DesiredTransition.CutOff") == true && at(alloc, "JobVersion") == at(job, "Version")) ++cut_off;
  out["Running"] = shown_running;
  out["Starting"] = starting;
  out["Failing"] =
      std::clamp(number_at(shown, "Failing"), live_failing + (is_first ? failed : 0), live_failing + failed + cut_off);
  out["Complete"] = is_first ? complete : std::min(number_at(shown, "Complete"), complete);
}

// The other problems are about allocations that run again, that start slowly, or that have been stopped.
bool is_present_failure(const json::value& problem) {
  return !has_word("restarts reverted slow-start stalled", text_at(problem, "Kind"));
}

// The operator's tasks fail to start, or they exit. The cause must then name the exit code.
json::value alloc_problem(const Survey& survey, const json::value& shown) {
  const json::value& alloc = survey.find("allocation", text_at(shown, "AllocID"));
  json::object out = only(alloc, "Namespace JobID NodeID NodeName");
  out["AllocID"] = at(alloc, "ID");
  out["Group"] = at(alloc, "TaskGroup");
  if (!is_present_failure(shown)) return out;
  if (!survey.reads.front().history.has_one_agent || at(alloc, "ClientStatus") != "failed") return out;
  out["Kind"] = at(alloc, "TaskStates.work.Restarts") == 0 ? "task-failed" : "crash-loop";
  out["Task"] = "work";
  out["Severity"] = "critical";
  const json::array exits = passing(items_at(alloc, "TaskStates.work.Events"), "Type == Terminated");
  if (exits.empty())
    out["Kind"] = "start-failure";
  else if (!text_at(shown, "Cause").contains("code " + std::to_string(number_at(exits.back(), "ExitCode"))))
    out["Cause"] = "a sentence with the exit code";
  return out;
}

// The metrics of the last evaluation that could not place this version.
json::value failed_placement(const Survey& survey, const json::value& job) {
  json::value out;
  std::uint64_t index = number_at(job, "JobModifyIndex");
  for (const json::value& eval : passing(survey.of_job("evaluation", job), "FailedTGAllocs is not empty")) {
    if (number_at(eval, "ModifyIndex") < index) continue;
    index = number_at(eval, "ModifyIndex");
    out = at(eval, "FailedTGAllocs." + text_at(job, "TaskGroups.0.Name"));
  }
  return out;
}

std::uint64_t queued_of(const Survey& survey, const json::value& job) {
  const json::value& stub = survey.find("job", text_at(job, "ID"), text_at(job, "Namespace"));
  return number_at(stub, "JobSummary.Summary." + text_at(job, "TaskGroups.0.Name") + ".Queued");
}

bool has_given_up(const json::value& job, const json::value& deployment) {
  return at(deployment, "Status") == "failed" && at(deployment, "JobVersion") == at(job, "Version") &&
         !runs_on_all_nodes(job);
}

// A child is listed beside the other jobs if its parent is gone, or if it outlives a stopped parent.
bool is_top_level(const Survey& survey, const json::value& job) {
  if (text_at(job, "ParentID").empty()) return true;
  const json::value& parent = survey.find("whole-job", text_at(job, "ParentID"), text_at(job, "Namespace"));
  return at(parent, "Periodic").is_null() || (at(parent, "Stop") == true && at(job, "Status") != "dead");
}

json::array problems_of(const Survey& survey, const json::value& job, const json::value& deployment,
                        const json::value& shown) {
  json::array out;
  const auto add = [&](const char* kind, const char* severity) {
    out.push_back(json::object{{"Kind", kind}, {"Severity", severity}, {"JobID", at(job, "ID")}});
  };
  if (at(deployment, "JobVersion") == at(job, "Version")) {
    const json::value& group = at(deployment, "TaskGroups.web");
    const bool awaits_promotion = at(deployment, "Status") == "running" && at(group, "Promoted") == false &&
                                  number_at(group, "DesiredCanaries") > 0 &&
                                  number_at(group, "HealthyAllocs") >= number_at(group, "DesiredCanaries");
    if (at(deployment, "Status") == "failed") add("deployment-failed", "critical");
    if (at(deployment, "Status") == "paused") add("deployment-paused", "warning");
    if (awaits_promotion) add("needs-promotion", "warning");
  }
  const json::array& problems = items_at(shown, "Problems");
  const json::array of_allocs = passing(problems, "AllocID is not empty");
  std::uint64_t failing = 0;
  for (const json::value& problem : of_allocs) {
    out.push_back(alloc_problem(survey, problem));
    if (is_present_failure(problem)) failing += number_at(problem, "Count");
  }
  // DIAGNOSIS judges whether a revert is shown.
  if (!passing(problems, "Kind == reverted and AllocID is empty").empty()) add("reverted", "warning");
  // SILENCE judges whether these two are shown.
  if (at(job, "Status") == "dead" && !passing(problems, "Kind == \"service-ended\"").empty())
    add("service-ended", "critical");
  if (!passing(problems, "Kind == stalled and AllocID is empty").empty()) add("stalled", "warning");
  const bool runs_nowhere = runs_on_all_nodes(job) && at(shown, "Desired") == 0;
  const std::uint64_t queued = queued_of(survey, job);
  // Lost allocations are a problem without being counted as failing, if nothing tries to replace them.
  const bool has_no_attempts = runs_nowhere || has_given_up(job, deployment);
  const std::uint64_t lost = has_no_attempts ? sum_of(passing(of_allocs, "Kind == \"node-unreachable\""), "Count") : 0;
  if (failing < number_at(shown, "Failing") || failing > number_at(shown, "Failing") + lost)
    add("one for each failing allocation", any_value);
  const json::value metrics = failed_placement(survey, job);
  // Where no attempt is under way or its metrics are gone, DIAGNOSIS judges whether the problem is shown.
  const bool is_shown = !passing(problems, "Kind == unplaced").empty();
  if (((queued != 0 || runs_nowhere) && !metrics.is_null()) || ((queued != 0 || has_no_attempts) && is_shown)) {
    add("unplaced", "critical");
    out.back().as_object()["Count"] = std::max({std::uint64_t{1}, queued, number_at(shown, "Unplaced")});
    if (passes_filter("memory in DimensionExhausted", metrics) && passing(problems, "Cause contains memory").empty())
      out.back().as_object()["Cause"] = "a sentence about memory";
  }
  const bool is_drained = std::ranges::any_of(survey.of_job("allocation", job), [&](const json::value& alloc) {
    return at(alloc, "DesiredStatus") == "run" && at(survey.find("node", text_at(alloc, "NodeID")), "Drain") == true;
  });
  if (is_drained && !passing(problems, "Kind == \"drain-blocked\"").empty()) add("drain-blocked", "warning");
  if (at(shown, "Health") == "held") add("held", "warning");
  return ordered_like(at(shown, "Problems"), out);
}

json::object health_of(const Survey& survey, const json::value& job, const json::value& shown) {
  json::object out = only(job, "ID Namespace Name ParentID Type NodePool Version SubmitTime CreateIndex");
  const json::value deployment = survey.latest_deployment(job);
  out["Health"] = at(job, "Stop") == true ? "stopped" : health_word(job, deployment, shown);
  if (at(job, "Stop") == true || !at(job, "Periodic").is_null()) return out;
  // A failed allocation whose replacement is queued counts only as failing.
  const std::uint64_t queued = queued_of(survey, job);
  const std::uint64_t unplaced =
      std::clamp(number_at(shown, "Unplaced"), queued - std::min(queued, number_at(shown, "Failing")), queued);
  // After a failed deployment, whatever is missing from the count is unplaced.
  std::uint64_t missing = has_given_up(job, deployment) ? number_at(job, "TaskGroups.0.Count") : 0;
  for (const char* const count : {"Running", "Starting", "Failing", "Complete"})
    missing -= std::min(missing, number_at(shown, count));
  out["Unplaced"] = std::max(unplaced, missing);
  if (!runs_on_all_nodes(job)) out["Desired"] = sum_of(items_at(job, "TaskGroups"), "Count");
  add_alloc_counts(survey, job, shown, out);
  out["Problems"] = problems_of(survey, job, deployment, shown);
  return out;
}

void count_in(json::object& counts, const std::string& name) { counts[name] = number_at(counts[name], "") + 1; }

// The feed is sorted, newest first. Until it is full, it has each submission, finished deployment and failure.
json::array activity_of(const Survey& survey, const Call& call) {
  constexpr std::size_t max_entries = 30;
  json::array out = items_at(call.response, "Activity");
  std::ranges::stable_sort(out, std::greater<>(), [](const json::value& one) { return number_at(one, "Time"); });
  out.resize(std::min(out.size(), max_entries));
  if (out.size() == max_entries) return out;
  const auto require = [&](const json::value& entry) {
    if (std::ranges::none_of(out, [&](const json::value& one) { return difference(entry, one).empty(); }))
      out.insert(out.begin(), entry);
  };
  // One entry stands for the same event on many nodes.
  const auto is_in_burst = [&](const json::value& event) {
    return std::ranges::any_of(out, [&](const json::value& one) {
      return at(one, "Text") == at(event, "Message") && number_at(one, "NodeCount") > 1;
    });
  };
  for (const json::value& node : survey.all("whole-node"))
    for (const json::value& event : items_at(node, "Events"))
      if (!is_in_burst(event)) require(json::object{{"NodeID", at(node, "ID")}, {"Text", at(event, "Message")}});
  for (const json::value& job : survey.visible("job", call)) {
    const auto require_of_job = [&](const char* level, const json::value& time) {
      require(json::object{
          {"JobID", at(job, "ID")}, {"Namespace", at(job, "Namespace")}, {"Level", level}, {"Time", time}});
    };
    require_of_job("info", at(job, "SubmitTime"));
    for (const json::value& one : passing(survey.of_job("deployment", job), "Status == failed or Status == successful"))
      require_of_job(at(one, "Status") == "failed" ? "error" : "success", at(one, "ModifyTime"));
    if (passes_filter("any JobSummary.Summary as _, group { group.Failed != 0 }", job))
      require_of_job("error", any_value);
  }
  return out;
}

}  // namespace

Expected expected_health(const Survey& survey, const Call& call) {
  if (call.query.contains("health") && !survey.has_steady_health) return {};
  json::array out;
  for (const json::value& job : survey.visible("whole-job", call)) {
    const std::string id = text_at(job, "ID");
    const auto fits = [&](const char* name, const std::string& value) {
      return !call.query.contains(name) || call.parameter(name) == value;
    };
    const bool is_in_scope = call.query.contains("parent") ? fits("parent", text_at(job, "ParentID"))
                                                           : call.query.contains("job") || is_top_level(survey, job);
    if (!is_in_scope || !fits("job", id) || !fits("node_pool", text_at(job, "NodePool")) ||
        !id.contains(lower_case(call.parameter("search"))) ||
        !fits("health", text_at(survey.find("health", id, text_at(job, "Namespace")), "Health")))
      continue;
    if (!fits("type", text_at(job, "Type")) && (at(job, "Periodic").is_null() || !fits("type", "periodic"))) continue;
    json::value row = only(job, "ID Namespace");
    for (const json::value& shown : items_at(call.response, ""))
      if (difference(row, shown).empty()) row = health_of(survey, job, shown);
    out.push_back(std::move(row));
  }
  return {200, ordered_like(call.response, out)};
}

Expected expected_overview(const Survey& survey, const Call& call) {
  json::object nodes;
  for (const json::value& node : survey.all("node")) {
    const std::string status = text_at(node, "Status");
    const char* const use = at(node, "SchedulingEligibility") == "eligible" &&
                                    at(survey.find("whole-node", text_at(node, "ID")), "Impairment").is_null()
                                ? "ready"
                                : "ineligible";
    count_in(nodes, status != "ready" ? status : at(node, "Drain") == true ? "draining" : use);
  }
  json::object out{{"Nodes", nodes}, {"Activity", activity_of(survey, call)}};
  if (!survey.has_steady_health) return {200, std::move(out)};
  const json::array health = survey.visible("health", call);
  json::object jobs;
  json::array problems;
  for (const json::value& job : health) {
    count_in(jobs, text_at(job, "Health"));
    for (const json::value& problem : items_at(job, "Problems")) problems.push_back(only(problem, "Kind JobID Count"));
  }
  for (const json::value& node : passing(survey.all("node"), "Status == down and SchedulingEligibility == eligible"))
    problems.push_back(json::object{{"Kind", "node-down"}, {"NodeID", at(node, "ID")}});
  for (const json::value& node : survey.all("node"))
    if (at(node, "Status") == "ready" && !at(survey.find("whole-node", text_at(node, "ID")), "Impairment").is_null())
      problems.push_back(json::object{{"Kind", "node-impaired"}, {"NodeID", at(node, "ID")}});
  if (at(survey.lists, "scheduler.SchedulerConfig.PauseEvalBroker") == true)
    problems.push_back(json::object{{"Kind", "scheduling-paused"}});
  for (const json::value& node : passing(survey.all("node"), "Status == ready and SchedulingEligibility == eligible")) {
    const json::value whole = survey.find("whole-node", text_at(node, "ID"));
    for (const char* const kind : {"Drivers", "CSIControllerPlugins", "CSINodePlugins"})
      if (const json::value plugins = at(whole, kind); plugins.is_object())
        for (const auto& plugin : plugins.get_object())
          if (at(plugin.value(), "Healthy") == false && at(plugin.value(), "Detected") != false)
            problems.push_back(json::object{{"Kind", "plugin-unhealthy"}, {"NodeID", at(node, "ID")}});
  }
  // These come from gossip and heartbeats, which the state does not record.
  for (const json::value& problem : items_at(call.response, "Problems"))
    if (has_word("server-failed server-impaired node-silent", text_at(problem, "Kind"))) problems.push_back(problem);
  out["Jobs"] = std::move(jobs);
  out["ProblemCount"] = problems.size();
  out["Problems"] = ordered_like(at(call.response, "Problems"), problems);
  json::object& allocs = out["Allocations"].emplace_object();
  if (!health.empty())
    for (const char* const state : {"Running", "Starting", "Failing", "Unplaced"})
      allocs[lower_case(state)] = sum_of(health, state);
  return {200, std::move(out)};
}

Expected expected_topology(const Survey& survey, const Call& call) {
  json::array out;
  for (const json::value& node : survey.all("node")) {
    const std::string is_live =
        "DesiredStatus == run and (ClientStatus == pending or ClientStatus == running or ClientStatus == unknown) "
        "and NodeID == " +
        text_at(node, "ID");
    const json::array live = passing(survey.all("allocation"), is_live);
    json::object row = only(node, "ID Name Datacenter NodePool Status Drain SchedulingEligibility");
    for (const auto& [name, path] :
         {std::pair<std::string, std::string>{"CPU", "Cpu.CpuShares"}, {"MemoryMB", "Memory.MemoryMB"}}) {
      row[name] = number_at(node, "NodeResources." + path) - number_at(node, "ReservedResources." + path);
      row["Allocated" + name] = sum_of(live, "AllocatedResources.Tasks.work." + path);
    }
    json::object jobs;
    if (call.query.contains("jobs"))
      for (const json::value& alloc : passing(survey.visible("allocation", call), is_live))
        count_in(jobs, text_at(alloc, "Namespace") + " " + text_at(alloc, "JobID"));
    row["JobCount"] = jobs.size();
    out.push_back(std::move(row));
  }
  return {200, ordered_like(call.response, out)};
}

}  // namespace simulator::api_model
