#include "agent/cli/migrate/job_check.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "agent/cli/migrate/task_check.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/api_json.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/jobspec/support.hpp"
#include "core/jobspec/validate.hpp"
#include "core/migration/cloud_needs.hpp"

namespace agent::cli::migrate {
namespace {

// Nomad serializes every field, so a zero or empty value means unset.
bool is_unset(const Json& value) {
  if (const auto* const object = value.if_object())
    return std::ranges::all_of(*object, [](const auto& member) { return is_unset(member.value()); });
  if (const auto* const list = value.if_array()) return list->empty();
  if (const auto* const words = value.if_string()) return words->empty();
  return value.is_number() ? real(value) == 0 : !truth(value);
}

void add_dropped_fields(const Json& given, const Json& kept, const std::string& path, std::vector<std::string>& out) {
  for (const auto& [key, value] : members(given)) {
    if (is_unset(*value)) continue;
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

// A task setting that causes only a warning at registration, but may prevent the task from being placed or started.
struct Obstacle {
  const char* kind;
  /// Removes the setting from the task. Returns false if it was not set.
  bool (*remove)(core::model::Task& task);
};
constexpr Obstacle obstacles[] = {
    {"template",
     [](core::model::Task& task) {
       for (core::model::Template& one : task.templates)
         if (!one.embedded_tmpl.empty()) one.embedded_tmpl = "text";
       return !task.templates.empty();
     }},
};

// Returns the warnings that disappear when the obstacle is removed.
std::vector<std::string> warnings_about(const Obstacle& obstacle, core::model::Job job,
                                        std::vector<std::string> warnings, const core::cron::TimeZones& zones) {
  bool had_any = false;
  for (core::model::TaskGroup& group : job.task_groups)
    for (core::model::Task& task : group.tasks) had_any = obstacle.remove(task) || had_any;
  if (!had_any) return {};
  const std::vector<std::string> left = validation_of(job, zones).warnings;
  std::erase_if(warnings, [&](const std::string& one) { return std::ranges::find(left, one) != left.end(); });
  return warnings;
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
  for (const Obstacle& obstacle : obstacles)
    for (const std::string& warning : warnings_about(obstacle, job, validation.warnings, zones))
      add(Severity::blocked, obstacle.kind, warning);
  for (const core::model::TaskGroup& group : job.task_groups)
    for (const core::model::Task& task : group.tasks)
      for (const Finding& finding : check_task(group, task)) add(finding.severity, finding.kind, finding.message);
  for (const core::model::TaskGroup& group : job.task_groups)
    if (group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate))
      add(Severity::note, "data",
          fmt::format("The ephemeral disk of group \"{}\" will be empty after the migration", group.name));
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
