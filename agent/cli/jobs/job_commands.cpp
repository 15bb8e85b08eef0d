// job status, stop, inspect.
#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/confirm.hpp"
#include "agent/cli/jobs/eval_format.hpp"
#include "agent/cli/jobs/job_format.hpp"
#include "agent/cli/jobs/job_versions.hpp"
#include "agent/cli/jobs/live_problems.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/problem_format.hpp"
#include "agent/cli/jobs/runs.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {
namespace {

struct StatusFlags {
  bool brief = false, evaluations = false, all_allocs = false, verbose = false;
};

std::string job_path(const std::string& id) { return "/v1/job/" + url_escaped(id); }

/// Prints jobs as -json or -t ask, each with its summary, allocations, latest deployment and evaluations.
int print_with_parts(Call& call, Json jobs, bool all_allocs) {
  for (Json& job : jobs.is_array() ? std::span<Json>(jobs.get_array()) : std::span<Json>(&jobs, 1)) {
    if (!job.is_object()) continue;
    const Query query{{"namespace", text(job, "Namespace")}, {"all", all_allocs ? "true" : "false"}};
    for (const auto& [key, part] : {std::pair{"Summary", "summary"},
                                    {"Allocations", "allocations"},
                                    {"LatestDeployment", "deployment"},
                                    {"Evaluations", "evaluations"}}) {
      auto answer = call.api().get(job_path(text(job, "ID")) + "/" + part, query);
      // A token may list jobs without the right to read them, and a job may be purged meanwhile.
      if (!answer && answer.error().status != 403 && answer.error().status != 404)
        return call.fail(fmt::format("Error querying job {}: {}", part, answer.error().text));
      if (answer && answer->is_array()) *answer = sorted_newest_first(*answer);
      job.get_object()[key] = std::move(answer).value_or(Json());
    }
  }
  return call.print_formatted(jobs);
}

int show(Call& call, const std::string& id, const StatusFlags& flags) {
  auto job = call.api().get(job_path(id));
  if (!job) return call.fail("Error querying job: " + job.error().text);
  // Nomad prints a list of one job. Scripts written for release 0.1 read the object.
  if (call.wants_format()) return print_with_parts(call, std::move(*job), flags.all_allocs);
  // The summary says whether the job is held.
  auto summary = call.api().get(job_path(id) + "/summary");
  if (summary && job->is_object()) job->get_object()["JobSummary"] = *summary;
  call.output(format_job_basics(*job, call.io()));
  if (flags.brief) return 0;
  if (text(*job, "Status") != "dead" || at(*job, "Dependencies").is_object())
    if (const auto gate = call.api().get(job_path(id) + "/gate"); gate && !text(*gate, "Stage").empty())
      call.output("\n" + format_gate(*gate, *job));
  if (const std::string met = format_met_by(*job, call.style(flags.verbose)); !met.empty()) call.output(met);
  if (!summary) return call.fail("Error querying job summary: " + summary.error().text);
  JobParts parts{.job = std::move(*job), .summary = std::move(*summary)};
  // HashiCorp's agents lack this route, and the other sections do not need it.
  const auto health =
      call.api().get("/v1/jobs/health", {{"job", id}, {"namespace", text(parts.job, "Namespace")}, {"waits", "true"}});
  std::string failure;
  const auto read = [&](Json& into, const std::string& path, const char* what, const Query& query = {}) {
    auto answer = call.api().get(path, query);
    if (answer) {
      into = std::move(*answer);
    } else if (failure.empty()) {
      failure = fmt::format("Error querying {}: {}", what, answer.error().text);
    }
  };
  if (at(parts.job, "Periodic").is_object() || at(parts.job, "ParameterizedJob").is_object()) {
    read(parts.children, "/v1/jobs", "job children", {{"prefix", id + "/"}});
  }
  const Query all{{"all", flags.all_allocs ? "true" : "false"}, {"health", "true"}};
  read(parts.allocations, job_path(id) + "/allocations", "job allocations", all);
  read(parts.evaluations, job_path(id) + "/evaluations", "job evaluations");
  read(parts.deployment, job_path(id) + "/deployment", "latest job deployment");
  if (!failure.empty()) return call.fail(failure);
  const Json diagnosed = with_evidence(call, health.value_or(Json()));
  for (const Json& row : items(diagnosed))
    if (const std::string problems = format_job_problems(row, call.style(flags.verbose)); !problems.empty())
      call.output(problems);
  if (text(parts.job, "Type").ends_with("batch")) {
    const Json runs = call.api().get(job_path(id) + "/runs").value_or(Json());
    if (const std::string shown = format_runs(runs, call.style(flags.verbose)); !shown.empty()) call.output(shown);
  }
  call.output(format_job_parts(parts, flags.evaluations, call.style(flags.verbose)));
  return 0;
}

struct StopFlags {
  bool detach = false, purge = false, yes = false, verbose = false, global = false, no_shutdown_delay = false;
  bool cancel_waiting = false;
  std::int64_t priority = 0;
};

// Children outlive a purge of their parent, whose ID then is only a prefix of theirs.
bool has_children(Call& call, const std::string& id) {
  call.api().options().name_space = call.asked_namespace();
  if (call.asked_namespace() == "*") return false;
  const Json jobs = call.api().get("/v1/jobs", {{"prefix", id + "/"}, {"per_page", "1"}}).value_or(Json());
  return !items(jobs).empty() && text(items(jobs).front(), "ParentID") == id;
}

void print_children(Call& call, const std::string& id, const Json& answer) {
  if (const std::int64_t cancelled = number(answer, "CancelledChildren"); cancelled > 0)
    call.output(
        fmt::format("Cancelled {} waiting {} of {}", cancelled, cancelled == 1 ? "child" : "children", quoted(id)));
  const std::int64_t waiting = number(answer, "WaitingChildren");
  if (waiting == 0) return;
  const std::string& name_space = call.api().options().name_space;
  call.warn(fmt::format("{} {} of {} {} waiting and will still run. To cancel {}: nomad job stop -cancel-waiting {}{}",
                        waiting, waiting == 1 ? "child" : "children", quoted(id), waiting == 1 ? "is" : "are",
                        waiting == 1 ? "it" : "them",
                        name_space.empty() || name_space == "default" ? "" : "-namespace " + name_space + " ", id));
}

int stop(Call& call, const std::string& prefix, const StopFlags& flags) {
  const auto id = flags.cancel_waiting && has_children(call, prefix) ? std::expected<std::string, int>(prefix)
                                                                     : find_job(call, prefix);
  if (!id) return id.error();
  if (*id != prefix && !flags.yes) {
    const std::string question = fmt::format("Are you sure you want to stop job {}? [y/N]", quoted(*id));
    if (const auto code = refused(call, question, "Cancelling job stop")) return *code;
  }
  Query query{{"purge", flags.purge ? "true" : "false"}};
  if (flags.global) query["global"] = "true";
  if (flags.no_shutdown_delay) query["no_shutdown_delay"] = "true";
  if (flags.cancel_waiting) query["cancel_waiting"] = "true";
  if (flags.priority > 0) query["eval_priority"] = std::to_string(flags.priority);
  auto answer = call.api().remove(job_path(*id), query);
  if (!answer) return call.fail("Error deregistering job: " + answer.error().text);
  if (flags.cancel_waiting && !has(*answer, "CancelledChildren"))
    return call.fail("Error: the job was stopped, but the servers do not support -cancel-waiting");
  print_children(call, *id, *answer);
  const auto eval = text(*answer, "EvalID");
  if (eval.empty()) return 0;
  if (flags.detach) {
    call.output(eval);
    return 0;
  }
  return monitor_evaluation(call, eval, flags.verbose);
}

}  // namespace

int list_jobs(Call& call) {
  auto jobs = call.api().get("/v1/jobs");
  if (!jobs) return call.fail("Error querying jobs: " + jobs.error().text);
  call.set_ui_page({"View and manage Nomad jobs", "/jobs"});
  if (call.wants_format()) return print_with_parts(call, std::move(*jobs), false);
  if (items(*jobs).empty()) {
    call.output("No running jobs");
    return 0;
  }
  // Scripts read the columns of Nomad, whose agents lack this route.
  const Json health = call.io().is_terminal ? call.api().get("/v1/jobs/health").value_or(Json()) : Json();
  call.output(format_jobs(*jobs, call.api().options().name_space == "*", health));
  return 0;
}

int show_job(Call& call, const std::string& id, bool verbose) {
  const auto found = find_job(call, id);
  if (found) call.set_ui_page({"View job details and metrics", "/jobs/" + ui_name(call.api(), *found)});
  return found ? show(call, *found, {.verbose = verbose}) : found.error();
}

int job_status(Call& call) {
  StatusFlags flags;
  call.flags.add("short", flags.brief, "Show only basic job information.");
  call.flags.add("evals", flags.evaluations, "Show the evaluations of the job.");
  call.flags.add("all-allocs", flags.all_allocs, "Include allocations of earlier jobs with the same ID.");
  call.flags.add("verbose", flags.verbose, "Show full IDs and more detail.");
  call.formats();
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes either no arguments or one: <job>");
  if (call.args.empty()) return list_jobs(call);
  const auto found = find_job(call, trimmed(call.args[0]));
  if (found) call.set_ui_page({"View job details and metrics", "/jobs/" + ui_name(call.api(), *found)});
  return found ? show(call, *found, flags) : found.error();
}

int job_stop(Call& call) {
  StopFlags flags;
  call.flags.add("detach", flags.detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("purge", flags.purge, "Remove the job immediately instead of waiting for garbage collection.");
  call.flags.add("cancel-waiting", flags.cancel_waiting,
                 "Also stop the job's children that wait, even if the job is already stopped or purged.");
  call.flags.add("yes", flags.yes, "Skip the confirmation prompt.");
  call.flags.add("verbose", flags.verbose, "Show full IDs and more detail.");
  call.flags.add("global", flags.global, "Has no effect.");
  call.flags.add("no-shutdown-delay", flags.no_shutdown_delay,
                 "Do not wait for the shutdown delay of groups and tasks.");
  call.flags.add("eval-priority", flags.priority, "Priority of the resulting evaluation.");
  if (!call.parse()) return call.exit();
  if (call.args.empty()) return call.usage("This command takes at least one argument: <job>");
  int exit = 0;
  for (const auto& job : call.args) {
    if (const int code = stop(call, trimmed(job), flags); exit == 0) exit = code;
  }
  return exit;
}

namespace {

// The text that a version of the job was registered as.
int print_source(Call& call, const std::string& id, std::string version, bool with_variables) {
  if (version.empty()) {
    const auto job = call.api().get(job_path(id));
    if (!job) return call.fail("Error inspecting job: " + job.error().text);
    version = std::to_string(number(*job, "Version"));
  }
  const auto source = call.api().get(job_path(id) + "/submission", {{"version", version}});
  if (!source) return call.fail("Error inspecting job: " + source.error().text);
  call.output(text(*source, "Source"));
  if (!with_variables) return 0;
  if (const std::string files = text(*source, "Variables"); !files.empty())
    call.error("\nVariable files (-var-file):\n" + files);
  if (const Json& flags = at(*source, "VariableFlags"); flags.is_object() && !flags.get_object().empty()) {
    std::string list = "\nVariables (-var):";
    for (const auto& [name, value] : flags.get_object())
      list += fmt::format("\n{}={}", std::string_view(name), std::string_view(value.as_string()));
    call.error(list);
  }
  return 0;
}

}  // namespace

int job_inspect(Call& call) {
  std::string wanted;
  bool hcl = false, with_variables = false;
  call.flags.add("hcl", hcl, "Print the job file that the job was registered with.")
      .add("with-vars", with_variables, "With -hcl, also print the submitted variables.");
  call.flags.add("version", wanted, "Show this version of the job.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes either no arguments or one: <job>");
  if (call.args.empty()) {
    if (!call.wants_format()) return call.usage("This command takes one argument, or none with -json or -t");
    auto jobs = call.api().get("/v1/jobs");
    if (!jobs) return call.fail("Error querying jobs: " + jobs.error().text);
    return call.print_formatted(*jobs);
  }
  if (hcl && call.wants_format()) return call.fail("can only use one of -hcl or -json");
  if (with_variables && !hcl) return call.fail("can only use -with-vars with -hcl");
  const auto id = find_job(call, trimmed(call.args[0]));
  if (!id) return id.error();
  if (hcl) return print_source(call, *id, wanted, with_variables);
  Json job;
  if (wanted.empty()) {
    auto answer = call.api().get(job_path(*id));
    if (!answer) return call.fail("Error inspecting job: " + answer.error().text);
    job = std::move(*answer);
  } else {
    auto versions = call.api().get(job_path(*id) + "/versions");
    if (!versions) return call.fail("Error inspecting job: " + versions.error().text);
    for (const auto& version : items(*versions, "Versions")) {
      if (std::to_string(number(version, "Version")) == wanted) job = version;
    }
    if (job.is_null())
      return call.fail(fmt::format("Error inspecting job: job {} with version {} couldn't be found", *id, wanted));
  }
  if (call.wants_format()) return call.print_formatted(job);
  boost::json::object shown;
  shown["Job"] = std::move(job);
  call.output(pretty(shown));
  return 0;
}

}  // namespace agent::cli
