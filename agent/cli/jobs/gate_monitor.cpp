#include "agent/cli/jobs/gate_monitor.hpp"

#include <utility>

#include "agent/cli/jobs/job_versions.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

std::string heading(Call& call, const std::string& words) {
  return "==> " + format_time(call.io().now()) + ": " + words;
}

bool is_batch(const Json& eval) { return text(eval, "Type").ends_with("batch"); }

}  // namespace

std::optional<int> GateMonitor::update(Call& call, const Json& eval) {
  // An evaluation at a gate has a description, although no scheduler has seen it.
  if (!text(eval, "StatusDescription").empty() && number(eval, "SnapshotIndex") == 0) {
    if (text(eval, "Status") == "pending") return report_wait(call, eval);
    // The same version was submitted again, and waits on with the next evaluation.
    if (!text(eval, "NextEval").empty()) return std::nullopt;
    if (const auto code = report_end(call, eval)) return code;
  }
  report_admission(call, eval);
  return std::nullopt;
}

std::optional<int> GateMonitor::report_wait(Call& call, const Json& eval) {
  // Most waits end within moments, so the first reading is not reported.
  if (!std::exchange(has_waited_, true) && !config_.awaits_result) return std::nullopt;
  const Json gate = gate_of(call, eval);
  if (gate.is_null() || text(gate, "Stage") == "failed") return std::nullopt;
  is_update_ = truth(gate, "IsUpdate");
  if (text(gate, "Stage") == "dependency")
    is_unmet_ = true;
  else
    report_admission(call, eval);
  if (const std::string why = text(gate, "Description"); std::exchange(told_, why) != why)
    call.output(heading(call, why));
  return is_batch(eval) && !(config_.awaits_result && is_unmet_) ? std::optional(0) : std::nullopt;
}

std::optional<int> GateMonitor::report_end(Call& call, const Json& eval) {
  const Json gate = gate_of(call, eval);
  const bool is_closed = text(gate, "Stage") == "failed";
  if (!is_closed) {
    // The broker also cancels evaluations, of versions that do run. Servers below level 6 do not mark versions, but
    // the result of a batch job's run tells what became of one that was no update.
    const Json version = version_of(call, eval);
    const bool never_started =
        has(version, "Admission") ? has(version, "Wait") : is_unmet_ && (is_update_ || !is_batch(eval));
    if (!never_started) return std::nullopt;
  }
  const bool has_failed = text(eval, "Status") == "failed";
  const std::string cause = is_closed || has_failed
                                ? text(eval, "StatusDescription")
                                : "the version was discarded while it waited, by a stop or another submission";
  const char* const result = has_failed ? "failed" : truth(gate, "Skipped") ? "skipped" : "cancelled";
  result_ = boost::json::object{{"Result", result}, {"Cause", cause}};
  const std::string line = heading(call, is_closed ? text(gate, "Description") : "The job did not start: " + cause);
  if (has_failed || !is_batch(eval)) return call.fail(line);
  call.output(line);
  return 0;
}

void GateMonitor::report_admission(Call& call, const Json& eval) {
  if (!std::exchange(is_unmet_, false)) return;
  const Json version = version_of(call, eval);
  for (const std::string& run : describe_runs(at(version, {"Admission", "MetBy"}), call.io().now()))
    call.output(heading(call, "Dependency met by " + run));
}

Json GateMonitor::read_job(Call& call, const Json& eval, const std::string& route) const {
  return get(call, "/v1/job/" + url_escaped(text(eval, "JobID")) + route, {{"namespace", text(eval, "Namespace")}})
      .value_or(Json());
}

Json GateMonitor::gate_of(Call& call, const Json& eval) const {
  Json gate = read_job(call, eval, "/gate");
  if (text(gate, "EvalID") != text(eval, "ID")) gate = nullptr;
  return gate;
}

Json GateMonitor::version_of(Call& call, const Json& eval) const {
  return find_version(read_job(call, eval, "/versions"), "JobModifyIndex", number(eval, "JobModifyIndex"));
}

std::expected<Json, ApiError> GateMonitor::get(Call& call, const std::string& path, const Query& query) const {
  constexpr int max_retries = 60;
  const bool is_long = !told_.empty() || config_.is_unmet || config_.awaits_result;
  for (int retries = 0;; ++retries, call.io().sleep(1'000'000'000)) {
    auto answer = call.api().get(path, query);
    if (answer || !is_long || retries == max_retries || answer.error().status / 100 == 4) return answer;
  }
}

}  // namespace agent::cli
