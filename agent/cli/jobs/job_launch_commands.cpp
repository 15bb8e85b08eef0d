// Implements the `nomad job dispatch`, `job periodic force` and `job retry` commands.
#include <utility>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/jobs/job_format.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/runs.hpp"
#include "agent/cli/lookup.hpp"
#include "core/base/base64.hpp"

namespace agent::cli {
namespace {

/// Reads the dispatch payload from the file argument, or from stdin for "-". Returns "" if there is no such argument.
std::expected<std::string, std::string> payload_of(Call& call) {
  if (call.args.size() < 2) return "";
  if (call.args[1] == "-") return read_input(call.io(), "-");
  return read_file(call.io(), call.args[1], max_input_bytes);
}

/// Prints the job's allocation counts on each change until the job finishes. Returns the exit code for its result.
int wait_for_job(Call& call, const std::string& id) {
  constexpr std::int64_t pause = 1'000'000'000;
  const std::string path = "/v1/job/" + url_escaped(id);
  for (std::string told;; call.io().sleep(pause)) {
    const auto job = call.api().get(path);
    const auto summary = job ? call.api().get(path + "/summary") : job;
    if (!summary) return call.fail("Error querying allocations: " + summary.error().text);
    std::vector<Row> rows{{"Task Group", "Queued", "Complete", "Failed", "Running", "Starting", "Lost", "Unknown"}};
    bool failed = false;
    for (const auto& [group, counts] : members(*summary, "Summary")) {
      Row row{group};
      for (std::size_t i = 1; i < rows[0].size(); ++i) row.push_back(std::to_string(number(*counts, rows[0][i])));
      rows.push_back(std::move(row));
      failed = failed || number(*counts, "Failed") > 0;
    }
    const std::string shown = format_table(rows);
    if (std::exchange(told, shown) != shown) call.output("\n" + format_time(call.io().now()) + "\n" + shown);
    if (text(*job, "Status") != "dead") continue;
    if (call.api().get(path + "/runs")) return wait_for_run(call, id);
    return failed ? 2 : 0;  // HashiCorp's agents report no result
  }
}

}  // namespace

int job_dispatch(Call& call) {
  bool detach = false, verbose = false, wait = false;
  std::string token, id_prefix;
  std::vector<std::string> meta;
  std::int64_t priority = 0;
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.flags.add(
      "wait", wait,
      "Wait for the dispatched job to finish. Exit as `job run -wait` does, or with 2 if it cannot be placed.");
  call.flags.add("meta", meta, "Metadata for the dispatched job, as KEY=VALUE. Can be repeated.");
  call.flags.add("idempotency-token", token,
                 "Token that prevents duplicates: a repeated dispatch with the same token returns the existing job.");
  call.flags.add("id-prefix-template", id_prefix, "Text to insert before the timestamp in the dispatched job's ID.");
  call.flags.add("priority", priority, "Priority of the dispatched job. Defaults to the parameterized job's priority.");
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (call.args.empty() || call.args.size() > 2)
    return call.usage("This command takes one or two argument: <parameterized job> [input source]");
  const auto payload = payload_of(call);
  if (!payload) return call.fail(fmt::format("Error reading input data {}: {}", quoted(call.args[1]), payload.error()));
  boost::json::object told;
  for (const auto& one : meta) {
    const auto equals = one.find('=');
    if (equals == std::string::npos) return call.fail("Error parsing meta value: " + one);
    told[one.substr(0, equals)] = one.substr(equals + 1);
  }
  const auto job = find_job(call, trimmed(call.args[0]), JobKind::parameterized);
  if (!job) return job.error();
  const Json body = boost::json::object{{"JobID", *job},
                                        {"Payload", core::base::to_base64(*payload)},
                                        {"Meta", std::move(told)},
                                        {"IdPrefixTemplate", id_prefix},
                                        {"Priority", priority}};
  const Query query = token.empty() ? Query{} : Query{{"idempotency_token", token}};
  auto answer = call.api().put("/v1/job/" + url_escaped(*job) + "/dispatch", query, &body);
  if (!answer) return call.fail("Failed to dispatch job: " + answer.error().text);
  const auto eval = text(*answer, "EvalID");
  call.set_ui_page({"View this job", "/jobs/" + ui_name(call.api(), text(*answer, "DispatchedJobID"))});
  std::vector<Row> rows{{"Dispatched Job ID", text(*answer, "DispatchedJobID")}};
  if (!eval.empty()) rows.push_back({"Evaluation ID", call.style(verbose).id(eval)});
  call.output(format_pairs(rows));
  if (detach) return 0;
  const std::string id = text(*answer, "DispatchedJobID");
  if (eval.empty()) {  // the dispatch was a repetition, or the job is periodic and never ends
    if (!wait) return 0;
    const auto dispatched = call.api().get("/v1/job/" + url_escaped(id));
    return dispatched && at(*dispatched, "Periodic").is_object() ? 0 : wait_for_job(call, id);
  }
  call.output("");
  const int code = monitor_evaluation(call, eval, verbose);
  return wait && code == 0 ? wait_for_job(call, id) : code;
}

int job_periodic_force(Call& call) {
  bool detach = false, verbose = false;
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <job id>");
  const auto job = find_job(call, trimmed(call.args[0]), JobKind::periodic);
  if (!job) return job.error();
  auto answer = call.api().put("/v1/job/" + url_escaped(*job) + "/periodic/force");
  if (!answer) return call.fail(fmt::format("Error forcing periodic job {}: {}", quoted(*job), answer.error().text));
  const auto eval = text(*answer, "EvalID");
  if (!detach && !eval.empty()) return monitor_evaluation(call, eval, verbose);
  call.output("Force periodic successful");
  call.output("Evaluation ID: " + eval);
  return 0;
}

int job_retry(Call& call) {
  bool detach = false, verbose = false, wait = false;
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.flags.add("wait", wait, "Wait for the job to finish. Exit as `job run -wait` does.");
  if (!call.parse_one("<job>")) return call.exit();
  if (detach && wait) return call.usage("-wait cannot be used with -detach");
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  const auto answer = call.api().put("/v1/job/" + url_escaped(*job) + "/retry");
  if (!answer) return call.fail("Error retrying job: " + answer.error().text);
  if (const std::string warnings = text(*answer, "Warnings"); !warnings.empty())
    call.warn("Job Warnings:\n" + warnings);
  if (!detach) return monitor_submission(call, *answer, wait, verbose);
  call.output("Evaluation ID: " + text(*answer, "EvalID"));
  return 0;
}

}  // namespace agent::cli
