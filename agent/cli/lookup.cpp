#include "agent/cli/lookup.hpp"

#include <algorithm>
#include <functional>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "agent/cli/allocs/alloc_format.hpp"
#include "agent/cli/jobs/deployment_format.hpp"
#include "agent/cli/jobs/eval_format.hpp"
#include "agent/cli/jobs/job_format.hpp"
#include "agent/cli/jobs/scaling_format.hpp"
#include "agent/cli/nodes/node_format.hpp"

namespace agent::cli {
namespace {

struct Kind {
  const char* route;  // "/v1/nodes"
  const char* many;   // "nodes"
  std::string none;   // "No node(s) with prefix \"x\" found"
  std::string failed;
  std::function<std::string(const Json&)> table;
};

/// Two ways to write the beginning of a UUID are one: hyphens and upper case say nothing.
std::string digits_of(std::string_view id) {
  std::string out;
  for (const char c : id)
    if (c != '-') out += c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c;
  return out;
}

/// What is named by a UUID, of which at least two characters are needed.
std::expected<std::string, int> find(Call& call, const std::string& prefix, const Kind& kind) {
  if (prefix.size() == 1) return std::unexpected(call.fail("Identifier must contain at least two characters."));
  auto list = call.api().get(kind.route, {{"prefix", even_prefix(prefix)}});
  if (!list) return std::unexpected(call.fail(kind.failed + list.error().text));
  // Servers of HashiCorp's Nomad look for an even number of digits only.
  boost::json::array found;
  for (const auto& one : items(*list))
    if (digits_of(text(one, "ID")).starts_with(digits_of(prefix))) found.push_back(one);
  if (found.empty()) return std::unexpected(call.fail(kind.none));
  if (found.size() == 1) return text(found[0], "ID");
  return std::unexpected(call.fail(fmt::format("Prefix matched multiple {}\n\n{}", kind.many, kind.table(found))));
}

bool is_of_kind(const Json& job, JobKind kind) {
  if (kind == JobKind::periodic) return truth(job, "Periodic");
  return kind == JobKind::any || (truth(job, "ParameterizedJob") && text(job, "ParentID").empty());
}

}  // namespace

std::expected<std::string, int> find_job(Call& call, const std::string& prefix, JobKind kind) {
  constexpr std::uint16_t forbidden = 403;
  std::string& name_space = call.api().options().name_space;
  name_space = call.asked_namespace();
  const bool everywhere = name_space == "*";
  const auto jobs = call.api().get("/v1/jobs", {{"prefix", prefix}});
  // A token may be good for a job and not for lists.
  if (!jobs && jobs.error().status == forbidden) return prefix;
  if (!jobs)
    return std::unexpected(
        call.fail(fmt::format("Error querying job prefix {}: {}", quoted(prefix), jobs.error().text)));
  boost::json::array found;
  for (const Json& job : items(*jobs))
    if (is_of_kind(job, kind)) found.push_back(job);
  // Of this very name there is one in each namespace.
  const auto has_name = [&](const Json& job) { return text(job, "ID") == prefix; };
  if (std::ranges::count_if(found, has_name) == 1) found = {*std::ranges::find_if(found, has_name)};
  if (found.empty()) {
    const auto* const word = kind == JobKind::periodic        ? "periodic "
                             : kind == JobKind::parameterized ? "parameterized "
                                                              : "";
    return std::unexpected(call.fail(fmt::format("No {}job(s) with prefix or ID {} found", word, quoted(prefix))));
  }
  if (found.size() > 1)
    return std::unexpected(call.fail(
        fmt::format("Prefix {} matched multiple jobs\n\n{}", quoted(prefix), format_jobs(found, everywhere))));
  if (everywhere) name_space = text(found[0], "Namespace");
  return text(found[0], "ID");
}

std::expected<std::string, int> find_node(Call& call, const std::string& prefix) {
  return find(call, prefix,
              {"/v1/nodes", "nodes", fmt::format("No node(s) with prefix {} found", quoted(prefix)),
               "Error querying node info: ", [](const Json& list) { return format_nodes(list, {}); }});
}

std::expected<std::string, int> find_alloc(Call& call, const std::string& prefix) {
  return find(
      call, prefix,
      {"/v1/allocations", "allocations", fmt::format("No allocation(s) with prefix or id {} found", quoted(prefix)),
       "Error querying allocation: ", [&](const Json& list) { return format_allocs(list, false, call.style()); }});
}

std::expected<std::string, int> find_deployment(Call& call, const std::string& prefix, bool verbose) {
  if (prefix.size() == full_id_length) {
    const auto found = call.api().get("/v1/deployment/" + url_escaped(prefix));
    if (found) return text(*found, "ID");
    return std::unexpected(call.fail("Error retrieving deployment: " + found.error().text));
  }
  return find(call, prefix,
              {"/v1/deployments", "deployments",
               fmt::format("Error retrieving deployment: Deployment ID {} matched no deployments", quoted(prefix)),
               "Error retrieving deployment: ", [&](const Json& list) {
                 return format_deployments(list, call.style(verbose));
               }});
}

std::expected<std::string, int> find_scaling_policy(Call& call, const std::string& prefix, bool verbose) {
  return find(
      call, prefix,
      {"/v1/scaling/policies", "scaling policies",
       fmt::format("Error querying scaling policy: no scaling policies with prefix or ID {} found", quoted(prefix)),
       "Error querying scaling policy: ", [&](const Json& list) {
         return format_scaling_policies(list, call.style(verbose));
       }});
}

std::expected<std::string, int> find_eval(Call& call, const std::string& prefix, bool verbose) {
  return find(
      call, prefix,
      {"/v1/evaluations", "evaluations", fmt::format("No evaluation(s) with prefix or id {} found", quoted(prefix)),
       "Error querying evaluation: ", [&](const Json& list) { return format_eval_table(list, call.style(verbose)); }});
}

std::expected<std::string, int> only_task(Call& call, const Json& alloc) {
  const auto tasks = task_names(alloc);
  if (tasks.size() == 1) return tasks[0];
  std::string list;
  for (const auto& task : tasks) list += "  * " + task + "\n";
  return std::unexpected(
      call.fail(fmt::format("Allocation {} is running the following tasks:\n{}\nPlease specify the task.",
                            quoted(limit(text(alloc, "ID"), short_id_length)), list)));
}

std::expected<std::string, int> task_named(Call& call, const Json& alloc, const std::string& name) {
  const auto tasks = task_names(alloc);
  if (std::ranges::find(tasks, name) != tasks.end()) return name;
  return std::unexpected(call.fail(fmt::format("Could not find task named: {}, found:\n{}", name, join(tasks, "\n"))));
}

std::expected<std::string, int> alloc_of_job(Call& call, const std::string& prefix, const std::string& group) {
  const auto job = find_job(call, prefix);
  if (!job) return job;
  auto allocs = call.api().get("/v1/job/" + url_escaped(*job) + "/allocations");
  if (!allocs) return std::unexpected(call.fail("Error fetching allocations: " + allocs.error().text));
  const Json* best = nullptr;
  const auto rank = [](const Json& alloc) {
    return std::pair(text(alloc, "ClientStatus") == "running", number(alloc, "CreateIndex"));
  };
  for (const auto& alloc : items(*allocs)) {
    if (!group.empty() && text(alloc, "TaskGroup") != group) continue;
    if (!best || rank(alloc) > rank(*best)) best = &alloc;
  }
  if (!best) {
    return std::unexpected(call.fail(fmt::format("Error fetching allocations: No allocations found for job {}{}",
                                                 quoted(*job), group.empty() ? "" : " group " + quoted(group))));
  }
  return text(*best, "ID");
}

}  // namespace agent::cli
