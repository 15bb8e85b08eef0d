#include "core/jobspec/validate.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "core/jobspec/checks.hpp"
#include "core/jobspec/secrets.hpp"

namespace core::jobspec {
namespace {

using checks::Errors;

void check_identity(const model::Job& job, Errors& out) {
  if (job.region.empty()) out.emplace_back("Missing job region");
  if (job.id.empty())
    out.emplace_back("Missing job ID");
  else if (job.id.contains(' '))
    out.emplace_back("Job ID contains a space");
  else if (checks::has_null(job.id))
    out.emplace_back("Job ID contains a null character");
  if (job.name.empty())
    out.emplace_back("Missing job name");
  else if (checks::has_null(job.name))
    out.emplace_back("Job Name contains a null character");
  if (job.namespace_.empty()) out.emplace_back("Job must be in a namespace");
}

void check_type(const model::Job& job, const ValidateLimits& limits, Errors& out) {
  static constexpr std::string_view types[] = {"service", "batch", "system", "sysbatch"};
  if (job.type.empty())
    out.emplace_back("Missing job type");
  else if (std::ranges::find(types, job.type) == std::end(types))
    out.push_back(fmt::format("Invalid job type: \"{}\"", job.type));
  if (job.priority < 1 || job.priority > limits.max_priority)
    out.push_back(fmt::format("Job priority must be between [1, {}]", limits.max_priority));
  if (job.datacenters.empty()) out.emplace_back("Missing job datacenters");
  for (const std::string& datacenter : job.datacenters)
    if (datacenter.empty()) out.emplace_back("Job datacenter must be non-empty string");
  if (job.multiregion) out.emplace_back("Multiregion jobs are not supported by this version");
}

void check_placement(const model::Job& job, Errors& out) {
  checks::constraints(job.constraints, false, out);
  if (job.is_system()) {
    if (!job.affinities.empty()) out.emplace_back("System jobs may not have an affinity block");
    if (!job.spreads.empty()) out.emplace_back("System jobs may not have a spread block");
    return;
  }
  checks::affinities(job.affinities, out);
  checks::spreads(job.spreads, out);
}

void check_groups(const model::Job& job, Errors& out) {
  if (job.task_groups.empty()) out.emplace_back("Missing job task groups");
  std::map<std::string, std::size_t> seen;
  for (std::size_t i = 0; i < job.task_groups.size(); ++i) {
    const model::TaskGroup& group = job.task_groups[i];
    const auto [first, fresh] = seen.emplace(group.name, i + 1);
    if (group.name.empty())
      out.push_back(fmt::format("Job task group {} missing name", i + 1));
    else if (!fresh)
      out.push_back(fmt::format("Job task group {} redefines '{}' from group {}", i + 1, group.name, first->second));
    if (job.is_system() && group.count.value_or(1) > 1)
      out.push_back(fmt::format("Job task group {} has count {}. Count cannot exceed 1 with system scheduler",
                                group.name, *group.count));
    Errors inner;
    checks::group(group, job, inner);
    checks::nest(out, fmt::format("Task group {}", group.name), inner);
  }
}

// One job must not keep the scheduler busy for ever, nor fill the servers' memory.
void check_count(const model::Job& job, const ValidateLimits& limits, Errors& out) {
  std::int64_t wanted = 0;
  for (const model::TaskGroup& group : job.task_groups) wanted += std::max(group.count.value_or(1), 0);
  if (wanted > limits.max_count)
    out.push_back(
        fmt::format("total count was greater than configured job_max_count: {} > {}", wanted, limits.max_count));
}

void check_waits(const model::Job& job, Errors& out) {
  constexpr std::size_t max_dependencies = 64;
  const std::int32_t of_dispatches = job.parameterized_job ? job.parameterized_job->max_concurrent : 0;
  if (of_dispatches < 0 || (job.periodic && job.periodic->max_concurrent < 0))
    out.emplace_back("max_concurrent must not be negative");
  if (of_dispatches > 0 && job.periodic)
    out.emplace_back("The dispatches of a periodic job never end, so set max_concurrent in its periodic block instead");
  if (!job.dependencies) return;
  if (job.dependencies->timeout < Duration{}) out.emplace_back("Dependency timeout must not be negative");
  if (job.dependencies->jobs.empty() || job.dependencies->jobs.size() > max_dependencies) {
    out.push_back(fmt::format("A dependency block must have between 1 and {} job blocks", max_dependencies));
    return;
  }
  std::set<std::string_view> seen;
  for (const auto& [name, status, match] : job.dependencies->jobs) {
    if (name.empty() || name.contains(' ') || checks::has_null(name))
      out.emplace_back("The name of a dependency must be a job ID");
    else if (name == job.id)
      out.emplace_back("A job cannot depend on itself");
    else if (!seen.insert(name).second)
      out.push_back(fmt::format("Dependency \"{}\" is listed twice", name));
    if (status != "jobComplete" && status != "jobFailed" && status != "jobRunning")
      out.push_back(fmt::format("Dependency status must be jobComplete, jobFailed or jobRunning; got \"{}\"", status));
    for (const std::string& key : match)
      if (!job.meta.contains(key) &&
          !(job.parameterized_job && std::ranges::count(job.parameterized_job->meta_required, key) > 0))
        out.push_back(
            fmt::format("Dependency \"{}\" matches \"{}\", which is not a key of the job's own meta block", name, key));
  }
}

void check_launching(const model::Job& job, const ValidateLimits& limits, Errors& out) {
  const bool batch = job.runs_to_completion();
  if (job.periodic) {
    if (!batch) out.emplace_back("Periodic can only be used with \"batch\" or \"sysbatch\" scheduler");
    checks::periodic(*job.periodic, limits.time_zones, out);
  }
  if (!job.parameterized_job) return;
  if (!batch) out.emplace_back("Parameterized job can only be used with \"batch\" or \"sysbatch\" scheduler");
  const auto& config = *job.parameterized_job;
  Errors inner;
  if (config.payload != "optional" && config.payload != "required" && config.payload != "forbidden")
    inner.push_back(fmt::format("Invalid payload requirement: \"{}\"", config.payload));
  const std::set<std::string_view> optional(config.meta_optional.begin(), config.meta_optional.end());
  for (const std::string& key : config.meta_required)
    if (optional.contains(key))
      inner.push_back(
          fmt::format("Required and optional meta keys should be disjoint. Following keys exist in both: "
                      "{{{}}}",
                      key));
  checks::nest(out, "Parameterized job", inner);
}

}  // namespace

std::string multi_error(std::span<const std::string> errors) {
  if (errors.empty()) return {};
  std::string out = errors.size() == 1 ? "1 error occurred:" : fmt::format("{} errors occurred:", errors.size());
  for (const std::string& error : errors) out += "\n\t* " + error;
  return out + "\n\n";
}

std::string multi_warning(std::span<const std::string> warnings) {
  if (warnings.empty()) return {};
  std::string out = warnings.size() == 1 ? "1 warning:\n" : fmt::format("{} warnings:\n", warnings.size());
  for (const std::string& warning : warnings) out += "\n* " + warning;
  return out;
}

std::string Validation::error_text() const { return multi_error(errors); }
std::string Validation::warning_text() const { return multi_warning(warnings); }

std::vector<std::string> validate_constraints(const std::vector<model::Constraint>& constraints) {
  checks::Errors out;
  checks::constraints(constraints, false, out);
  return out;
}

std::string refused_change(const model::Job& before, const model::Job& after) {
  if (before.type != after.type)
    return fmt::format("cannot update job from type \"{}\" to \"{}\"", before.type, after.type);
  const auto kept = [](bool was, bool is, std::string_view kind) {
    if (was == is) return std::string();
    return was ? fmt::format("cannot update {0} job to being non-{0}", kind)
               : fmt::format("cannot update non-{0} job to being {0}", kind);
  };
  if (auto why = kept(before.is_periodic(), after.is_periodic(), "periodic"); !why.empty()) return why;
  return kept(before.is_parameterized(), after.is_parameterized(), "parameterized");
}

Validation validate(const model::Job& job, const ValidateLimits& limits) {
  Validation out;
  check_identity(job, out.errors);
  check_type(job, limits, out.errors);
  check_placement(job, out.errors);
  const bool updates = job.is_service() || job.is_system();
  if (job.update && updates) {
    Errors inner;
    checks::update(*job.update, inner);
    // A group's own block repeats the job's, so that its errors are told there once.
    if (job.task_groups.empty()) checks::nest(out.errors, "Job update block", inner);
  }
  check_count(job, limits, out.errors);
  check_groups(job, out.errors);
  check_launching(job, limits, out.errors);
  check_waits(job, out.errors);
  if (secret_providers(job).size() > max_secret_providers)
    out.errors.push_back(fmt::format("A job may use at most {} secret providers", max_secret_providers));
  checks::warnings(job, out.warnings);
  return out;
}

}  // namespace core::jobspec
