// Implements `nomad job revert`, `job scale`, `job eval`, `system gc` and `system reconcile summaries`.
#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/lookup.hpp"
#include "core/base/text.hpp"

namespace agent::cli {
namespace {

/// Returns the job version that `wanted` specifies as a number or a tag name. Returns the exit code on error.
std::expected<std::int64_t, int> version_of(Call& call, const std::string& job, const std::string& wanted) {
  if (const auto number = core::base::parse_number<std::int64_t>(wanted)) return *number;
  auto answer = call.api().get("/v1/job/" + url_escaped(job) + "/versions");
  if (!answer) return std::unexpected(call.fail("Error retrieving job versions: " + answer.error().text));
  for (const auto& version : items(*answer, "Versions"))
    if (text(at(version, {"VersionTag", "Name"})) == wanted) return number(version, "Version");
  return std::unexpected(
      call.fail(fmt::format("Error retrieving job versions: version tag {} not found for job {}", wanted, job)));
}

/// Returns the named group, or the job's only group if no name was given.
std::expected<std::string, std::string> group_of(const Json& scale, const std::string& wanted) {
  const auto groups = members(scale, "TaskGroups");
  if (wanted.empty() && groups.size() == 1) return groups[0].first;
  if (wanted.empty()) return std::unexpected("Group name required");
  if (std::ranges::any_of(groups, [&](const auto& group) { return group.first == wanted; })) return wanted;
  return std::unexpected(fmt::format("Group {} not found within job", wanted));
}

// Warnings go to standard error because Nomad prints none for these commands, so scripts do not expect them on standard
// output.
void print_warnings_to_stderr(Call& call, const Json& answer) {
  if (const std::string warnings = text(answer, "Warnings"); !warnings.empty()) call.warn("Job Warnings:\n" + warnings);
}

}  // namespace

int job_revert(Call& call) {
  bool detach = false, verbose = false;
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 2) return call.usage("This command takes two arguments: <job> <version|tag>");
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  const auto version = version_of(call, *job, call.args[1]);
  if (!version) return version.error();
  const Json body = boost::json::object{{"JobID", *job}, {"JobVersion", *version}};
  auto answer = call.api().put("/v1/job/" + url_escaped(*job) + "/revert", {}, &body);
  if (!answer) return call.fail("Error retrieving job versions: " + answer.error().text);
  print_warnings_to_stderr(call, *answer);
  const auto eval = text(*answer, "EvalID");
  if (eval.empty()) return 0;
  if (!detach) return monitor_evaluation(call, eval, verbose);
  call.output("Evaluation ID: " + eval);
  return 0;
}

int job_redeploy(Call& call) {
  bool detach = false, verbose = false;
  call.flags.add("detach", detach, "Return immediately instead of monitoring the deployment.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  if (!call.parse_one("<job>")) return call.exit();
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  const auto answer = call.api().put("/v1/job/" + url_escaped(*job) + "/redeploy");
  if (!answer) return call.fail("Error redeploying job: " + answer.error().text);
  print_warnings_to_stderr(call, *answer);
  if (!detach) return monitor_evaluation(call, text(*answer, "EvalID"), verbose);
  call.output("Evaluation ID: " + text(*answer, "EvalID"));
  return 0;
}

int job_scale(Call& call) {
  bool detach = false, verbose = false;
  std::int64_t check_index = 0;
  call.flags.add("check-index", check_index, "Scale the job only if its modify index matches this value.");
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  if (!call.parse()) return call.exit();
  if (call.args.size() < 2 || call.args.size() > 3)
    return call.usage("This command takes two or three arguments: <job> [<group>] <count>");
  const auto count = core::base::parse_number<std::int64_t>(call.args.back());
  if (!count) return call.usage(fmt::format("count {} is not an integer", quoted(call.args.back())));
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  const std::string path = "/v1/job/" + url_escaped(*job) + "/scale";
  auto scale = call.api().get(path);
  if (!scale) return call.fail("Error querying job: " + scale.error().text);
  const auto group = group_of(*scale, call.args.size() == 3 ? call.args[1] : "");
  if (!group) return call.fail(group.error());
  const Json body = boost::json::object{{"Count", *count},
                                        {"Target", boost::json::object{{"Job", *job}, {"Group", *group}}},
                                        {"Message", "submitted using the Nomad CLI"},
                                        {"JobModifyIndex", check_index}};
  auto answer = call.api().put(path, {}, &body);
  if (!answer) return call.fail("Error submitting scaling request: " + answer.error().text);
  print_warnings_to_stderr(call, *answer);
  const auto eval = text(*answer, "EvalID");
  if (!detach && !eval.empty()) return monitor_evaluation(call, eval, verbose);
  call.output("Job scale successful");
  if (!eval.empty()) call.output("Evaluation ID: " + eval);
  return 0;
}

int job_eval(Call& call) {
  bool force = false, detach = false, verbose = false;
  call.flags.add("force-reschedule", force, "Reschedule failed allocations even if their attempts are used up.");
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <job>");
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  const Json body =
      boost::json::object{{"JobID", *job}, {"EvalOptions", boost::json::object{{"ForceReschedule", force}}}};
  auto answer = call.api().put("/v1/job/" + url_escaped(*job) + "/evaluate", {}, &body);
  if (!answer) return call.fail("Error evaluating job: " + answer.error().text);
  const auto eval = text(*answer, "EvalID");
  if (!detach) return monitor_evaluation(call, eval, verbose);
  call.output(fmt::format("Created eval ID: {} ", quoted(call.style(verbose).id(eval))));
  return 0;
}

int system_reconcile(Call& call) {
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  auto answer = call.api().put("/v1/system/reconcile/summaries");
  return answer ? 0 : call.fail("Error running system summary reconciliation: " + answer.error().text);
}

int system_gc(Call& call) {
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  auto answer = call.api().put("/v1/system/gc");
  return answer ? 0 : call.fail("Error running system garbage-collection: " + answer.error().text);
}

}  // namespace agent::cli
