// `nomad job start` starts the newest version of a stopped job that has run.
#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "agent/cli/jobs/job_format.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {
namespace {

std::expected<Json, ApiError> register_again(Call& call, Json job) {
  job.as_object()["Stop"] = false;
  const Json body =
      boost::json::object{{"Job", job}, {"EnforceIndex", true}, {"JobModifyIndex", at(job, "JobModifyIndex")}};
  return call.api().put("/v1/jobs", {}, &body);
}

// The servers choose the version, as they do for the web UI.
std::expected<Json, ApiError> restore_earlier(Call& call, const std::string& id) {
  const Json change = boost::json::object{{"JobID", id}, {"Action", "start"}};
  const Json request = boost::json::object{{"Changes", boost::json::array(1, change)}};
  auto plans = call.api().put("/v1/jobs/plan", {}, &request);
  if (!plans) return plans;
  if (items(*plans, "Plans").empty()) return std::unexpected(ApiError{.text = "the response has no plan"});
  const Json& plan = items(*plans, "Plans").front();
  if (!text(plan, "Error").empty()) return std::unexpected(ApiError{.text = text(plan, "Error")});
  call.warn(
      fmt::format("The current version never started. Starting version {} again.", number(plan, "RestoredVersion")));
  const Json body = boost::json::object{
      {"JobID", id}, {"JobVersion", at(plan, "RestoredVersion")}, {"EnforcePriorVersion", at(plan, "Version")}};
  return call.api().put("/v1/job/" + url_escaped(id) + "/revert", {}, &body);
}

}  // namespace

int job_start(Call& call) {
  bool detach = false, verbose = false;
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.")
      .add("verbose", verbose, "Show full IDs.");
  if (!call.parse_one("<job>")) return call.exit();
  const auto id = find_job(call, trimmed(call.args[0]));
  if (!id) return id.error();
  const auto found = call.api().get("/v1/job/" + url_escaped(*id));
  if (!found) return call.fail("Error querying job: " + found.error().text);
  const Json& job = *found;
  const bool never_started = truth(at(job, "Admission"), "Unmet");
  if (!truth(job, "Stop") && !never_started)
    return call.fail(fmt::format("Job {} has not been stopped", quoted(text(job, "Name"))));
  const auto answer = never_started ? restore_earlier(call, *id) : register_again(call, job);
  if (!answer) return call.fail("Error starting job: " + answer.error().text);
  const std::string eval = text(*answer, "EvalID");
  const bool waits = at(job, "Periodic").is_object() || at(job, "ParameterizedJob").is_object();
  if (!detach && !waits && !eval.empty()) return monitor_evaluation(call, eval, verbose);
  call.output("Job start successful");
  if (const auto next = format_next_launch(job, call.io()); !next.empty())
    call.output("Approximate next launch time: " + next);
  if (!eval.empty()) call.output("Evaluation ID: " + eval);
  return 0;
}

}  // namespace agent::cli
