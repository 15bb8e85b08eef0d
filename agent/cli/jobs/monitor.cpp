#include "agent/cli/jobs/monitor.hpp"

#include <fmt/format.h>

#include "agent/cli/jobs/deployment_format.hpp"
#include "agent/cli/jobs/gate_monitor.hpp"
#include "agent/cli/jobs/job_versions.hpp"
#include "agent/cli/jobs/live_problems.hpp"
#include "agent/cli/jobs/placement.hpp"
#include "agent/cli/jobs/runs.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

constexpr std::int64_t poll_interval = 1'000'000'000;
constexpr int max_evaluations = 1000;  // longest chain of evaluations to monitor

std::string heading(std::int64_t now, const std::string& words) { return "==> " + format_time(now) + ": " + words; }
std::string detail(std::int64_t now, const std::string& words) { return "    " + format_time(now) + ": " + words; }

}  // namespace

std::vector<std::string> EvalMonitor::update(const Json& eval, const Json& allocs, std::int64_t now) {
  std::vector<std::string> out;
  const auto tell_once = [&](std::string& told, std::string value, const char* words, bool is_id) {
    if (told.empty() && !value.empty()) {
      out.push_back(detail(now, fmt::format("{} {}", words, quoted(is_id ? style_.id(value) : value))));
    }
    told = std::move(value);
  };
  tell_once(told_.node, text(eval, "NodeID"), "Evaluation triggered by node", true);
  tell_once(told_.job, text(eval, "JobID"), "Evaluation triggered by job", false);
  tell_once(told_.deployment, text(eval, "DeploymentID"), "Evaluation within deployment:", true);
  for (auto& line : update_allocs(allocs, number(eval, "CreateIndex"), now)) out.push_back(std::move(line));
  const auto status = text(eval, "Status");
  if (status != "pending" && status != told_.status) {
    out.push_back(
        detail(now, fmt::format("Evaluation status changed: {} -> {}", quoted(told_.status), quoted(status))));
  }
  told_.status = status;
  return out;
}

std::vector<std::string> EvalMonitor::update_allocs(const Json& allocs, std::int64_t eval_index, std::int64_t now) {
  std::vector<std::string> out;
  for (const auto& alloc : items(allocs)) {
    const auto id = text(alloc, "ID");
    const auto status = text(alloc, "ClientStatus");
    const auto known = told_.allocs.find(id);
    const auto where =
        fmt::format("node {}, group {}", quoted(style_.id(text(alloc, "NodeID"))), quoted(text(alloc, "TaskGroup")));
    if (known == told_.allocs.end()) {
      // If the allocation is older than the evaluation, the evaluation modified it and did not create it.
      if (number(alloc, "CreateIndex") < eval_index) {
        out.push_back(detail(now, fmt::format("Allocation {} modified: {}", quoted(style_.id(id)), where)));
      } else if (text(alloc, "DesiredStatus") == "run") {
        out.push_back(detail(now, fmt::format("Allocation {} created: {}", quoted(style_.id(id)), where)));
      }
    } else if (known->second != status) {
      const auto why = text(alloc, "ClientDescription");
      out.push_back(
          detail(now, fmt::format("Allocation {} status changed: {} -> {}{}", quoted(style_.id(id)),
                                  quoted(known->second), quoted(status), why.empty() ? "" : " (" + why + ")")));
    }
    told_.allocs[id] = status;
  }
  return out;
}

bool EvalMonitor::ended(const Json& eval) {
  const auto status = text(eval, "Status");
  return status == "complete" || status == "failed" || status == "canceled" || status == "cancelled";
}

std::vector<std::string> EvalMonitor::conclude(const Json& eval, std::int64_t now) const {
  auto end = fmt::format("Evaluation {} finished with status {}", quoted(style_.id(text(eval, "ID"))),
                         quoted(text(eval, "Status")));
  const auto& failed = at(eval, "FailedTGAllocs");
  if (size(failed) == 0) return {heading(now, end)};
  std::vector<std::string> out{heading(now, end + " but failed to place all allocations:")};
  for (const auto& group : format_failed_groups(failed, false, "  ")) {
    const auto lines = lines_of(group);
    for (const auto& line : lines) out.push_back(&line == &lines.front() ? detail(now, line) : "    " + line);
  }
  if (const auto blocked = text(eval, "BlockedEval"); !blocked.empty()) {
    out.push_back(detail(now, fmt::format("Evaluation {} waiting for additional capacity to place remainder",
                                          quoted(style_.id(blocked)))));
  }
  return out;
}

namespace {

struct Followed {
  Json eval;                // the last one, as it was last read; null if it could not be read
  std::optional<int> code;  // unless all went well so far
};

Followed follow_to_end(Call& call, const std::string& id, GateMonitor& gate, bool verbose) {
  const auto failed = [&](const std::string& why) { return Followed{{}, call.fail(heading(call.io().now(), why))}; };
  EvalMonitor monitor(verbose);
  call.output(heading(call.io().now(), "Monitoring evaluation " + quoted(call.style(verbose).id(id))));
  for (;; call.io().sleep(poll_interval)) {
    auto eval = gate.get(call, "/v1/evaluation/" + url_escaped(id));
    if (!eval && eval.error().status == 404) return failed("No evaluation with id " + quoted(id) + " found");
    if (!eval) return failed("Error reading evaluation: " + eval.error().text);
    const auto allocs = gate.get(call, "/v1/evaluation/" + url_escaped(id) + "/allocations");
    if (!allocs) return failed("Error reading allocations: " + allocs.error().text);
    for (const auto& line : monitor.update(*eval, *allocs, call.io().now())) call.output(line);
    if (const auto code = gate.update(call, *eval)) return {std::move(*eval), code};
    if (!eval->is_object()) return failed("Error reading evaluation: the response is not an evaluation");
    if (!EvalMonitor::ended(*eval)) continue;
    for (const auto& line : monitor.conclude(*eval, call.io().now())) call.output(line);
    return {std::move(*eval), std::nullopt};
  }
}

Followed follow_chain(Call& call, std::string id, GateMonitor& gate, bool verbose) {
  Followed last;
  bool unplaced = false;
  for (int followed = 0; followed < max_evaluations; ++followed) {
    last = follow_to_end(call, id, gate, verbose);
    if (last.code) return last;
    if (size(at(last.eval, "FailedTGAllocs")) > 0) {
      ProblemMonitor(call, verbose).look(last.eval, true);
      unplaced = true;
    }
    id = text(last.eval, "NextEval");
    if (id.empty()) break;
    if (const auto wait = number(last.eval, "Wait"); wait > 0) {
      call.output(heading(call.io().now(), fmt::format("Monitoring next evaluation {} in {}",
                                                       quoted(call.style(verbose).id(id)), go_duration(wait))));
      call.io().sleep(wait);
    }
  }
  if (unplaced) last.code = 2;
  return last;
}

int follow_deployment(Call& call, const Followed& followed, bool verbose) {
  const std::string id = text(followed.eval, "DeploymentID");
  if (followed.code || id.empty()) return followed.code.value_or(0);
  call.output(heading(call.io().now(), "Monitoring deployment " + quoted(call.style(verbose).id(id))));
  return monitor_deployment(call, id, verbose) ? 0 : 1;
}

// A scheduler takes the version that is current when it runs, which can be newer than that of its evaluation.
int check_version(Call& call, const Json& eval) {
  const Json versions = call.api().get("/v1/job/" + url_escaped(text(eval, "JobID")) + "/versions").value_or(Json());
  const std::string id = text(eval, "DeploymentID");
  const Json deployment = id.empty() ? Json() : call.api().get("/v1/deployment/" + url_escaped(id)).value_or(Json());
  const Json& ran = deployment.is_object() ? find_version(versions, "Version", number(deployment, "JobVersion"))
                                           : current_version(versions);
  if (!replaces(versions, ran, number(eval, "JobModifyIndex"))) return 0;
  return call.fail(
      heading(call.io().now(), fmt::format("Version {} has replaced the submitted version", number(ran, "Version"))));
}

}  // namespace

int monitor_evaluation(Call& call, std::string id, bool verbose) {
  GateMonitor gate(GateMonitor::Config{});
  return follow_deployment(call, follow_chain(call, std::move(id), gate, verbose), verbose);
}

int monitor_submission(Call& call, const Json& response, bool awaits_result, bool verbose) {
  const auto runs = describe_runs(at(response, "MetBy"), call.io().now());
  for (const std::string& run : runs) call.output(heading(call.io().now(), "Dependency met by " + run));
  GateMonitor gate({.is_unmet = has(response, "JobVersion") && runs.empty(), .awaits_result = awaits_result});
  const Followed followed = follow_chain(call, text(response, "EvalID"), gate, verbose);
  if (awaits_result && followed.eval.is_object()) {
    const std::string job_id = text(followed.eval, "JobID");
    return gate.result().is_object() ? report_run(call, job_id, gate.result())
                                     : wait_for_run(call, job_id, number(followed.eval, "JobModifyIndex"));
  }
  const int code = follow_deployment(call, followed, verbose);
  return code != 0 || text(followed.eval, "Type").ends_with("batch") ? code : check_version(call, followed.eval);
}

bool monitor_deployment(Call& call, std::string id, bool verbose, core::Duration pause) {
  const auto style = call.style(verbose);
  std::string told;
  ProblemMonitor problems(call, verbose);
  while (true) {
    auto deployment = call.api().get("/v1/deployment/" + url_escaped(id));
    if (!deployment) {
      call.fail(heading(call.io().now(), "Error fetching deployment: " + deployment.error().text));
      return false;
    }
    const auto shown = format_whole_deployment(*deployment, style);
    if (std::exchange(told, shown) != shown) call.output("\n" + format_time(call.io().now()) + "\n" + shown);
    const auto status = text(*deployment, "Status");
    if (status == "successful") return true;
    if (status == "cancelled" || status == "blocked") return false;
    problems.look(*deployment, status == "failed");
    if (status != "failed") {
      call.io().sleep(pause.count());
      continue;
    }
    // With auto_revert, the job rolls back to an older version in a new deployment.
    call.io().sleep(pause.count());
    auto next = call.api().get("/v1/job/" + url_escaped(text(*deployment, "JobID")) + "/deployment");
    if (!next || !next->is_object() || text(*next, "ID") == id) return false;
    id = text(*next, "ID");
    call.output("");
    if (text(*next, "Status") != "successful") monitor_deployment(call, id, verbose, pause);
    call.output("\n" + heading(call.io().now(),
                               fmt::format("The deployment of version {} failed, and version {} has replaced it",
                                           number(*deployment, "JobVersion"), number(*next, "JobVersion"))));
    return false;
  }
}

}  // namespace agent::cli
