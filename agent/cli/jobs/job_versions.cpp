#include "agent/cli/jobs/job_versions.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace agent::cli {
namespace {

const Json& first_version(const Json& response, const auto& is_wanted) {
  static const Json none;
  const auto versions = items(response, "Versions");
  const auto found = std::ranges::find_if(versions, is_wanted);
  return found != versions.end() ? *found : none;
}

// Removes what the servers set, and what scaling and stopping change.
Json work_of(Json version) {
  if (!version.is_object()) return version;
  for (const auto* key : {"Stop", "Status", "StatusDescription", "Stable", "Version", "VersionTag", "SubmitTime",
                          "NomadTokenID", "ModifyIndex", "JobModifyIndex", "Admission", "Wait"})
    version.get_object().erase(key);
  if (Json* const groups = version.get_object().if_contains("TaskGroups"); groups != nullptr && groups->is_array())
    for (Json& group : groups->get_array())
      for (const auto* key : {"Count", "Scaling"})
        if (group.is_object()) group.get_object().erase(key);
  return version;
}

}  // namespace

const Json& find_version(const Json& response, std::string_view key, std::int64_t value) {
  return first_version(response, [&](const Json& version) { return number(version, key) == value; });
}

const Json& current_version(const Json& response) {
  return first_version(response, [](const Json& version) { return !truth(at(version, "Admission"), "IsUpdate"); });
}

bool replaces(const Json& response, const Json& later, std::int64_t job_modify_index) {
  return job_modify_index > 0 && number(later, "JobModifyIndex") > job_modify_index &&
         work_of(later) != work_of(find_version(response, "JobModifyIndex", job_modify_index));
}

std::vector<std::string> describe_runs(const Json& met_by, std::int64_t now) {
  std::vector<std::string> out;
  for (const Json& run : items(met_by)) {
    const std::int64_t end = number(run, "EndTime");
    out.push_back(
        fmt::format("job {} version {}, which {}", quoted(text(run, "JobID")), number(run, "Version"),
                    end == 0 ? "was serving" : fmt::format("ended at {} ({})", format_time(end), ago(end, now))));
  }
  return out;
}

std::string format_gate(const Json& gate, const Json& job) {
  std::string out = text(gate, "Description") + ".";
  if (truth(gate, "IsUpdate") && at(gate, "Version").is_number())
    out += fmt::format("\nThe update is version {}, and the current version is {}.", number(gate, "Version"),
                       number(job, "Version"));
  return out;
}

std::string format_met_by(const Json& job, const Style& style) {
  std::vector<Row> rows{{"Job ID", "Version", "Ended"}};
  for (const Json& run : items(at(job, "Admission"), "MetBy"))
    rows.push_back({text(run, "JobID"), std::to_string(number(run, "Version")),
                    number(run, "EndTime") == 0 ? "was serving" : style.when(number(run, "EndTime"))});
  return rows.size() == 1 ? "" : "\n" + style.paint.bold("Dependencies Met By") + "\n" + format_table(rows);
}

}  // namespace agent::cli
