#include "agent/cli/migrate/job_check.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <iterator>

#include "agent/cli/migrate/task_check.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/api_json.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/jobspec/support.hpp"
#include "core/jobspec/traits.hpp"
#include "core/jobspec/validate.hpp"
#include "core/migration/adoptable.hpp"
#include "core/migration/cloud_needs.hpp"
#include "core/migration/releases.hpp"

namespace agent::cli::migrate {
namespace {

void add_dropped_fields(const Json& given, const Json& kept, const std::string& path, std::vector<std::string>& out) {
  for (const auto& [key, value] : members(given)) {
    if (!core::migration::is_set(*value)) continue;
    const std::string inner = path.empty() ? key : path + '.' + key;
    if (has(kept, key))
      add_dropped_fields(*value, at(kept, key), inner, out);
    else
      out.push_back(inner);
  }
  const std::span<const Json> all = items(given);
  for (std::size_t place = 0; place < std::min(all.size(), items(kept).size()); ++place) {
    const std::string name = text(all[place], "Name");
    add_dropped_fields(all[place], items(kept)[place],
                       fmt::format("{}[{}]", path, name.empty() ? std::to_string(place) : name), out);
  }
}

// Ignore configurable limits: the old cluster accepted the job, and the new servers can use the same limits.
core::jobspec::Validation validation_of(const core::model::Job& job, const core::cron::TimeZones& zones) {
  return core::jobspec::validate(job, {.max_count = std::numeric_limits<std::int32_t>::max(),
                                       .max_priority = std::numeric_limits<std::int16_t>::max(),
                                       .time_zones = &zones});
}

std::vector<Finding> check_group(const core::model::TaskGroup& group) {
  std::vector<Finding> out;
  for (std::string& sentence : core::jobspec::unsupported_templates(group))
    out.push_back({Severity::blocked, "template", std::move(sentence)});
  for (const core::model::Task& task : group.tasks) std::ranges::move(check_task(group, task), std::back_inserter(out));
  if (group.prevent_reschedule_on_lost)
    out.push_back(
        {Severity::blocked, "disconnect",
         fmt::format("Group \"{}\" would get a second copy when its node is lost. Run the job with "
                     "disconnect {{ replace = false, lost_after = ... }} in place of prevent_reschedule_on_lost",
                     group.name)});
  return out;
}

// A stopped or finished job has no allocations of its own to adopt, and neither has a parent.
Severity severity_for_adoption(const core::model::Job& job) {
  const bool is_parent = job.is_periodic() || job.is_parameterized();
  return job.stop || job.status == core::model::JobStatus::dead || is_parent ? Severity::note : Severity::blocked;
}

}  // namespace

std::vector<std::string> dropped_fields(const Json& given, const Json& kept) {
  std::vector<std::string> out;
  add_dropped_fields(given, kept, "", out);
  return out;
}

std::vector<Finding> check_job(const core::model::Job& job, const core::cron::TimeZones& zones) {
  const core::jobspec::Validation validation = validation_of(job, zones);
  std::vector<Finding> out;
  std::set<std::string> told;
  const auto add = [&](Severity severity, const std::string& kind, const std::string& message) {
    if (!message.empty() && told.insert(message).second) out.push_back({severity, kind, message});
  };
  add(Severity::blocked, "refused", core::jobspec::refused_here(job));
  for (const std::string& error : validation.errors) add(Severity::blocked, "invalid", error);
  for (const core::model::TaskGroup& group : job.task_groups)
    for (const Finding& finding : check_group(group)) add(finding.severity, finding.kind, finding.message);
  for (const core::model::TaskGroup& group : job.task_groups)
    for (const std::string& obstacle : core::migration::obstacles_to_adoption(group))
      add(severity_for_adoption(job), "csi",
          fmt::format("Group \"{}\" {}. The job must be stopped while its machines move", group.name, obstacle));
  for (const std::string& cloud : core::migration::clouds_read_by(job))
    add(Severity::note, "cloud",
        fmt::format("The job uses platform.{0}.* attributes, which clients have only with client.cloud = \"{0}\"",
                    cloud));
  for (const std::string& cloud : core::migration::clouds_signing_for(job))
    add(Severity::note, "cloud",
        fmt::format("If the job's artifacts rely on the instance's credentials, clients need client.cloud = \"{}\"",
                    cloud));
  for (const std::string& warning : core::jobspec::ignored_warnings(job)) add(Severity::differs, "ignored", warning);
  for (const std::string& warning : validation.warnings) add(Severity::note, "warning", warning);
  return out;
}

CheckedJob check_job_json(const Json& job, const core::cron::TimeZones& zones) {
  const auto unreadable = [](std::string why) {
    return CheckedJob{nullptr, {Finding{Severity::blocked, "unreadable", std::move(why)}}};
  };
  if (!job.is_object()) return unreadable("The job is not a JSON object");
  auto read = core::jobspec::job_from_json(job.get_object());
  if (!read) return unreadable("This agent cannot read the job: " + read.error());
  const std::vector<std::string> dropped = dropped_fields(job, core::describe::to_json(*read));
  CheckedJob out{std::make_shared<const core::model::Job>(core::jobspec::in_own_form(std::move(*read))), {}};
  out.findings = check_job(*out.job, zones);
  for (const std::string& path : dropped)
    if (!path.contains("Services[") || !path.ends_with("].Namespace"))  // Nomad copies this field from the job
      out.findings.push_back({Severity::differs, "dropped", path + " is unknown to this agent and will be dropped"});
  return out;
}

}  // namespace agent::cli::migrate
