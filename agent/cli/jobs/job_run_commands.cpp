// job run, plan, validate.
#include <charconv>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/compose/commands.hpp"
#include "agent/cli/jobs/job_file.hpp"
#include "agent/cli/jobs/job_format.hpp"
#include "agent/cli/jobs/job_versions.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/plan_format.hpp"
#include "core/jobspec/api_json.hpp"

namespace agent::cli {
namespace {

constexpr int plan_error = 255;  // 0 and 1 say whether there are changes

struct RunFlags {
  JobFileFlags file;
  bool detach = false, verbose = false, output = false, preserve_counts = false, preserve_resources = false,
       policy_override = false, wait = false;
  std::string check_index;
  std::int64_t eval_priority = 0;
};

// Returns the converted project, or nothing after an error. `has_job_flags`: one that only a job file can have.
std::optional<compose::Release> read_compose(Call& call, const compose::Options& options, const JobFileFlags& file,
                                             bool has_job_flags = false) {
  if (!has_job_flags && !file.json && file.variables.empty()) return compose::prepare(call, options);
  call.usage("One of these flags applies only to job files. A Compose file takes its variables from .env");
  return std::nullopt;
}

void warn(Call& call, const std::string& warnings) {
  if (!warnings.empty()) call.output(call.paint().yellow("Job Warnings:\n" + warnings) + "\n");
}

/// What the job says of where it belongs goes before flags and environment.
void go_where_the_job_belongs(Call& call, const Json& job) {
  if (const auto region = text(job, "Region"); !region.empty() && region != "global")
    call.api().options().region = region;
  if (const auto name_space = text(job, "Namespace"); !name_space.empty()) call.api().options().name_space = name_space;
}

std::expected<Json, int> registration(Call& call, const RunFlags& flags, Json job) {
  boost::json::object out;
  out["Job"] = std::move(job);
  if (!flags.check_index.empty()) {
    std::uint64_t index = 0;
    const auto* end = flags.check_index.data() + flags.check_index.size();
    const auto [stop, error] = std::from_chars(flags.check_index.data(), end, index);
    if (error != std::errc{} || stop != end) {
      return std::unexpected(
          call.fail("Error parsing check-index value " + quoted(flags.check_index) + ": not a number"));
    }
    out["EnforceIndex"] = true;
    out["JobModifyIndex"] = index;
  }
  if (flags.preserve_counts) out["PreserveCounts"] = true;
  if (flags.preserve_resources) out["PreserveResources"] = true;
  if (flags.policy_override) out["PolicyOverride"] = true;
  if (flags.eval_priority > 0) out["EvalPriority"] = flags.eval_priority;
  return out;
}

int registration_failed(Call& call, const ApiError& error) {
  const auto start = error.text.find("Enforcing job modify index");
  if (start == std::string::npos) return call.fail("Error submitting job: " + error.text);
  auto why = error.text.substr(start);
  if (why.ends_with(')')) why.pop_back();
  call.error(why);
  return call.fail("Job not updated");
}

}  // namespace

int job_run(Call& call) {
  RunFlags flags;
  flags.file.add_to(call.flags, call.io());
  call.flags
      .add("check-index", flags.check_index,
           "Register the job only if its modify index matches this value. Use 0 for a new job.", "index")
      .add("detach", flags.detach, "Return immediately instead of monitoring the evaluation.")
      .add("output", flags.output, "Print the job as JSON without registering it.")
      .add("eval-priority", flags.eval_priority, "Priority of the resulting evaluation.")
      .add("policy-override", flags.policy_override, "Has no effect.")
      .add("preserve-counts", flags.preserve_counts, "Keep the current counts of the job's groups.")
      .add("preserve-resources", flags.preserve_resources, "Keep the current resources of the job's tasks.")
      .add("wait", flags.wait,
           "Wait for a batch job to end. Exit with 2 if it failed, 3 if it timed out, 4 if cancelled or skipped.")
      .add("verbose", flags.verbose, "Show full IDs.");
  call.takes_ui_flag();
  compose::Options project;
  compose::add_flags(call.flags, project);
  if (!call.parse()) return call.exit();
  if (compose::names_compose_file(call, project)) {
    auto release = read_compose(call, project, flags.file,
                                flags.output || flags.preserve_counts || flags.preserve_resources ||
                                    !flags.check_index.empty() || flags.eval_priority > 0);
    return release ? compose::run(call, std::move(*release), flags.detach, flags.verbose) : 1;
  }
  if (call.args.size() != 1) return call.usage("This command takes one argument: <path>");
  flags.file.without_inherited = flags.output;
  Json source;
  auto job = read_job(call, call.args[0], flags.file, &source);
  if (!job) return call.fail("Error getting job struct: " + job.error());
  go_where_the_job_belongs(call, *job);
  const bool followed = !flags.detach && !at(*job, "Periodic").is_object() && !at(*job, "ParameterizedJob").is_object();
  if (flags.wait && (!followed || !text(*job, "Type").ends_with("batch")))
    return call.usage("-wait needs a batch or sysbatch job that is not periodic or parameterized, and no -detach");
  auto body = registration(call, flags, std::move(*job));
  if (!body) return body.error();
  body->as_object()["Submission"] = std::move(source);
  if (flags.output) {
    if (const auto read = core::jobspec::job_from_json(at(*body, "Job").as_object()); !read)
      return call.fail("Error getting job struct: " + read.error());
    boost::json::object shown;
    shown["Job"] = at(*body, "Job");
    call.output(pretty(shown));
    return 0;
  }
  auto answer = call.api().put("/v1/jobs", {}, &*body);
  if (!answer) return registration_failed(call, answer.error());
  warn(call, text(*answer, "Warnings"));
  call.set_ui_page({"View this job", "/jobs/" + ui_name(call.api(), text(at(*body, "Job"), "ID"))});
  const auto eval = text(*answer, "EvalID");
  if (followed && !eval.empty()) return monitor_submission(call, *answer, flags.wait, flags.verbose);
  // Scripts parse the standard output.
  for (const auto& run : describe_runs(at(*answer, "MetBy"), call.io().now())) call.warn("Dependency met by " + run);
  call.output("Job registration successful");
  if (const auto next = format_next_launch(at(*body, "Job"), call.io()); !next.empty())
    call.output("Approximate next launch time: " + next);
  if (!eval.empty()) call.output("Evaluation ID: " + eval);
  return 0;
}

int job_plan(Call& call) {
  JobFileFlags file;
  bool diff = true, verbose = false, policy_override = false, json = false;
  std::string words;
  file.add_to(call.flags, call.io());
  call.flags.add("diff", diff, "Show how the job differs from the registered one. Default true.")
      .add("policy-override", policy_override, "Has no effect.")
      .add("verbose", verbose, "Show the fields of added and deleted groups and tasks.")
      .add("json-output", json, "Print the plan as JSON. (-json sets the input format.)")
      .add("t", words, "Format the plan with a Go template.", "template");
  const auto failed = [](int code) { return code == 0 ? 0 : plan_error; };
  compose::Options project;
  compose::add_flags(call.flags, project);
  if (!call.parse()) return failed(call.exit());
  if (compose::names_compose_file(call, project)) {
    auto release = read_compose(call, project, file, json || !words.empty());
    return release ? compose::plan(call, std::move(*release)) : plan_error;
  }
  if (json && !words.empty()) return failed(call.fail("Both json and template formatting are not allowed"));
  if (call.args.size() != 1) return failed(call.usage("This command takes one argument: <path>"));
  auto job = read_job(call, call.args[0], file);
  if (!job) return failed(call.fail("Error getting job struct: " + job.error()));
  go_where_the_job_belongs(call, *job);
  boost::json::object question;
  question["Job"] = *job;
  question["Diff"] = true;  // the exit code depends on it
  question["PolicyOverride"] = policy_override;
  const Json body = question;
  auto plan = call.api().put("/v1/job/" + url_escaped(text(*job, "ID")) + "/plan", {}, &body);
  if (!plan) return failed(call.fail("Error during plan: " + plan.error().text));
  if (json || !words.empty()) {
    const int code = json ? (call.output(pretty(*plan)), 0) : call.print_by_template(*plan, words);
    return code == 0 ? plan_exit_code(*plan) : failed(code);
  }
  const auto& paint = call.paint();
  if (const auto& found = at(*plan, "Diff"); diff && found.is_object()) {
    call.output(trimmed(format_job_diff(found, verbose, paint)) + "\n");
  }
  call.output(paint.bold("Scheduler dry-run:"));
  call.output(format_dry_run(*plan, *job, call.io(), paint) + "\n");
  warn(call, text(*plan, "Warnings"));
  if (const std::string evicted = format_preemptions(*plan, paint); !evicted.empty()) call.output(evicted);
  if (call.names_namespace()) file.repeated += fmt::format("-namespace={} ", quoted(call.asked_namespace()));
  call.output(format_modify_index(number(*plan, "JobModifyIndex"), file.repeated, call.args[0], paint));
  return plan_exit_code(*plan);
}

int job_validate(Call& call) {
  JobFileFlags file;
  file.add_to(call.flags, call.io());
  compose::Options project;
  compose::add_flags(call.flags, project);
  if (!call.parse()) return call.exit();
  if (compose::names_compose_file(call, project)) {
    const auto release = read_compose(call, project, file);
    if (release) call.output(call.paint().green("Compose file validation successful"));
    return release ? 0 : 1;
  }
  if (call.args.size() != 1) return call.usage("This command takes one argument: <path>");
  auto job = read_job(call, call.args[0], file);
  if (!job) return call.fail("Error getting job struct: " + job.error());
  go_where_the_job_belongs(call, *job);
  boost::json::object question;
  question["Job"] = *job;
  const Json body = question;
  auto answer = call.api().put("/v1/validate/job", {}, &body);
  const std::string why_alone = answer || answer.error().status == 0
                                    ? "connection to Nomad agent couldn't be established."
                                    : "the agent refused the request: " + answer.error().text;
  if (!answer) answer = validated_alone(*job);
  if (!truth(*answer, "DriverConfigValidated")) {
    call.output(call.paint().yellow("Driver configuration not validated since " + why_alone) + "\n");
  }
  if (const auto error = text(*answer, "Error"); !error.empty()) {
    call.error("Job validation errors:");
    return call.fail(error);
  }
  warn(call, text(*answer, "Warnings"));
  call.output(call.paint().green("Job validation successful"));
  return 0;
}

}  // namespace agent::cli
