// Implements the `nomad deployment` commands, `nomad job deployments` and `nomad job promote`.
#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/jobs/deployment_format.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {
namespace {

std::string path_of(const std::string& id) { return "/v1/deployment/" + url_escaped(id); }

constexpr core::Duration shortest_pause = std::chrono::milliseconds(100);

struct DeploymentFlags {
  bool detach = false, verbose = false;
  std::vector<std::string> groups;

  void add_to(config::Flags& flags) {
    flags.add("detach", detach, "Return immediately instead of monitoring the evaluation.");
    flags.add("verbose", verbose, "Show full IDs.");
  }
};

/// Parses the command line. Returns the ID of the deployment named by the argument, or the exit code on error.
std::expected<std::string, int> named(Call& call, const DeploymentFlags& flags) {
  if (!call.parse()) return std::unexpected(call.exit());
  if (call.args.size() != 1) return std::unexpected(call.usage("This command takes one argument: <deployment id>"));
  return find_deployment(call, call.args[0], flags.verbose);
}

int follow(Call& call, const Json& answer, const DeploymentFlags& flags) {
  const auto eval = text(answer, "EvalID");
  if (eval.empty()) return 0;
  if (!flags.detach) return monitor_evaluation(call, eval, flags.verbose);
  call.output("Evaluation ID: " + eval);
  return 0;
}

std::expected<Json, ApiError> change(Call& call, const char* what, const std::string& id, boost::json::object body) {
  body["DeploymentID"] = id;
  const Json sent = std::move(body);
  return call.api().put(fmt::format("/v1/deployment/{}/{}", what, url_escaped(id)), {}, &sent);
}

std::expected<Json, ApiError> promote(Call& call, const std::string& id, const std::vector<std::string>& groups) {
  boost::json::object body{{"All", groups.empty()}};
  if (!groups.empty()) {
    boost::json::array names;
    for (const auto& group : groups) names.emplace_back(group);
    body["Groups"] = std::move(names);
  }
  return change(call, "promote", id, std::move(body));
}

int pause(Call& call, bool paused) {
  DeploymentFlags flags;
  if (!paused) call.flags.add("detach", flags.detach, "Return immediately instead of monitoring the evaluation.");
  call.flags.add("verbose", flags.verbose, "Show full IDs.");
  const auto id = named(call, flags);
  if (!id) return id.error();
  auto answer = change(call, "pause", *id, {{"Pause", paused}});
  if (!answer)
    return call.fail(fmt::format("Error {} deployment: {}", paused ? "pausing" : "resuming", answer.error().text));
  if (paused) {
    call.output(fmt::format("Deployment {} paused", quoted(*id)));
    return 0;
  }
  call.output(fmt::format("Deployment {} resumed", quoted(*id)));
  return follow(call, *answer, flags);
}

}  // namespace

int show_deployment(Call& call, const std::string& id, bool verbose) {
  auto deployment = call.api().get(path_of(id));
  if (!deployment) return call.fail("Error retrieving deployment: " + deployment.error().text);
  if (call.wants_format()) return call.print_formatted(*deployment);
  call.output(format_whole_deployment(*deployment, call.style(verbose)));
  return 0;
}

int deployment_list(Call& call) {
  bool verbose = false;
  std::string filter;
  call.flags.add("filter", filter, "Filter the results with an expression.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  auto list = call.api().get("/v1/deployments", filter.empty() ? Query{} : Query{{"filter", filter}});
  if (!list) return call.fail("Error retrieving deployments: " + list.error().text);
  if (call.wants_format()) return call.print_formatted(*list);
  call.output(format_deployments(*list, call.style(verbose)));
  return 0;
}

int deployment_status(Call& call) {
  bool monitor = false, verbose = false;
  core::Duration pause = std::chrono::seconds(2);
  call.flags.add("monitor", monitor, "Monitor the deployment until it finishes.");
  call.flags.add("wait", pause, "Polling interval for -monitor. Default 2s.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.formats();
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (monitor && call.wants_format()) return call.usage("-monitor cannot be used with -json or -t");
  if (call.args.size() > 1) return call.usage("This command takes one argument: <deployment id>");
  if (call.args.empty()) {
    auto list = call.api().get("/v1/deployments");
    if (!list) return call.fail("Error retrieving deployments: " + list.error().text);
    call.output(format_deployments(*list, call.style(verbose)));
    return 0;
  }
  const auto id = find_deployment(call, call.args[0], verbose);
  if (!id) return id.error();
  call.set_ui_page({"View this deployment", "/deployments/" + *id});
  if (!monitor) return show_deployment(call, *id, verbose);
  monitor_deployment(call, *id, verbose, std::max(pause, shortest_pause));
  return 0;
}

int deployment_promote(Call& call) {
  DeploymentFlags flags;
  flags.add_to(call.flags);
  call.flags.add("group", flags.groups, "Promote the canaries of this group only. Can be repeated.");
  const auto id = named(call, flags);
  if (!id) return id.error();
  auto answer = promote(call, *id, flags.groups);
  if (!answer) return call.fail("Error promoting deployment: " + answer.error().text);
  return follow(call, *answer, flags);
}

int deployment_fail(Call& call) {
  DeploymentFlags flags;
  flags.add_to(call.flags);
  const auto id = named(call, flags);
  if (!id) return id.error();
  auto answer = change(call, "fail", *id, {});
  if (!answer) return call.fail("Error failing deployment: " + answer.error().text);
  const Json& reverted = at(*answer, "RevertedJobVersion");
  call.output(reverted.is_null() ? fmt::format("Deployment {} failed", quoted(*id))
                                 : fmt::format("Deployment {} failed. Auto-reverted to job version {}.", quoted(*id),
                                               number(reverted)));
  if (!flags.detach) call.output("");
  return follow(call, *answer, flags);
}

int deployment_pause(Call& call) { return pause(call, true); }
int deployment_resume(Call& call) { return pause(call, false); }

int deployment_unblock(Call& call) {
  DeploymentFlags flags;
  flags.add_to(call.flags);
  const auto id = named(call, flags);
  if (!id) return id.error();
  auto answer = change(call, "unblock", *id, {});
  if (!answer) return call.fail("Error unblocking deployment: " + answer.error().text);
  call.output(fmt::format("Deployment {} unblocked", quoted(*id)));
  return follow(call, *answer, flags);
}

int job_deployments(Call& call) {
  bool latest = false, all = false, verbose = false;
  call.flags.add("latest", latest, "Show only the latest deployment.");
  call.flags.add("all", all, "Include deployments of earlier jobs with the same ID.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <job>");
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  const std::string path = "/v1/job/" + url_escaped(*job);
  auto found = latest ? call.api().get(path + "/deployment")
                      : call.api().get(path + "/deployments", {{"all", all ? "true" : "false"}});
  if (!found) return call.fail("Error retrieving deployments: " + found.error().text);
  if (call.wants_format()) return call.print_formatted(*found);
  if (latest)
    call.output(found->is_object() ? format_whole_deployment(*found, call.style(verbose)) : "No deployment found");
  else
    call.output(format_deployments(*found, call.style(verbose)));
  return 0;
}

int job_promote(Call& call) {
  DeploymentFlags flags;
  flags.add_to(call.flags);
  call.flags.add("group", flags.groups, "Promote the canaries of this group only. Can be repeated.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <job>");
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  auto latest = call.api().get("/v1/job/" + url_escaped(*job) + "/deployment");
  if (!latest) return call.fail("Error retrieving deployment: " + latest.error().text);
  if (!latest->is_object()) return call.fail(fmt::format("Job {} has no deployment to promote", quoted(*job)));
  const auto id = text(*latest, "ID");
  auto answer = promote(call, id, flags.groups);
  if (!answer)
    return call.fail(
        fmt::format("Error promoting deployment {} for job {}: {}", quoted(id), quoted(*job), answer.error().text));
  return follow(call, *answer, flags);
}

}  // namespace agent::cli
