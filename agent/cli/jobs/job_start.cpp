// `nomad job start` starts a stopped job without changing it.
#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "agent/cli/jobs/job_format.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {

int job_start(Call& call) {
  bool detach = false, verbose = false;
  call.flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.")
      .add("verbose", verbose, "Show full IDs.");
  if (!call.parse_one("<job>")) return call.exit();
  const auto id = find_job(call, trimmed(call.args[0]));
  if (!id) return id.error();
  const auto found = call.api().get("/v1/job/" + url_escaped(*id));
  if (!found) return call.fail("Error querying job: " + found.error().text);
  if (!truth(*found, "Stop"))
    return call.fail(fmt::format("Job {} has not been stopped", quoted(text(*found, "Name"))));
  Json job = *found;
  job.as_object()["Stop"] = false;
  const Json body =
      boost::json::object{{"Job", job}, {"EnforceIndex", true}, {"JobModifyIndex", at(job, "JobModifyIndex")}};
  const auto answer = call.api().put("/v1/jobs", {}, &body);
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
