#include "agent/cli/jobs/deployment_format.hpp"

#include <algorithm>
#include <functional>
#include <vector>

namespace agent::cli {

std::string format_deployments(const Json& deployments, const Style& style) {
  if (items(deployments).empty()) return "No deployments found";
  std::vector<Row> rows{{"ID", "Job ID", "Job Version", "Status", "Description"}};
  std::vector<const Json*> sorted;
  for (const auto& deployment : items(deployments)) sorted.push_back(&deployment);
  std::ranges::stable_sort(sorted, std::greater{}, [](const Json* one) { return number(*one, "CreateIndex"); });
  for (const Json* deployment : sorted)
    rows.push_back({style.id(text(*deployment, "ID")), text(*deployment, "JobID"),
                    std::to_string(number(*deployment, "JobVersion")), text(*deployment, "Status"),
                    text(*deployment, "StatusDescription")});
  return format_table(rows);
}

std::string format_deployed_groups(const Json& groups) {
  bool reverts = false, canaries = false, deadlines = false;
  for (const auto& [name, group] : members(groups)) {
    reverts = reverts || truth(*group, "AutoRevert");
    canaries = canaries || number(*group, "DesiredCanaries") > 0;
    deadlines = deadlines || number(*group, "ProgressDeadline") != 0;
  }
  std::vector<Row> rows{{"Task Group"}};
  if (reverts) rows[0].push_back("Auto Revert");
  if (canaries) rows[0].push_back("Promoted");
  rows[0].push_back("Desired");
  if (canaries) rows[0].push_back("Canaries");
  for (const auto* heading : {"Placed", "Healthy", "Unhealthy"}) rows[0].push_back(heading);
  if (deadlines) rows[0].push_back("Progress Deadline");
  for (const auto& [name, group] : members(groups)) {
    const auto wanted = number(*group, "DesiredCanaries");
    Row row{name};
    if (reverts) row.push_back(truth(*group, "AutoRevert") ? "true" : "false");
    if (canaries) row.push_back(wanted == 0 ? "N/A" : truth(*group, "Promoted") ? "true" : "false");
    row.push_back(std::to_string(number(*group, "DesiredTotal")));
    if (canaries) row.push_back(wanted == 0 ? "N/A" : std::to_string(wanted));
    for (const auto* key : {"PlacedAllocs", "HealthyAllocs", "UnhealthyAllocs"}) {
      row.push_back(std::to_string(number(*group, key)));
    }
    if (deadlines) {
      const auto until = parse_time(text(*group, "RequireProgressBy"));
      row.push_back(until ? format_time(*until) : "N/A");
    }
    rows.push_back(std::move(row));
  }
  return format_table(rows);
}

std::string format_whole_deployment(const Json& deployment, const Style& style) {
  auto out = format_pairs({{"ID", style.id(text(deployment, "ID"))},
                           {"Job ID", text(deployment, "JobID")},
                           {"Job Version", std::to_string(number(deployment, "JobVersion"))},
                           {"Status", text(deployment, "Status")},
                           {"Description", text(deployment, "StatusDescription")}});
  if (size(at(deployment, "TaskGroups")) == 0) return out;
  return out + "\n\n" + style.paint.bold("Deployed") + "\n" + format_deployed_groups(at(deployment, "TaskGroups"));
}

std::string format_deployment(const Json& deployment, const Style& style) {
  auto out = format_pairs({{"ID", style.id(text(deployment, "ID"))},
                           {"Status", text(deployment, "Status")},
                           {"Description", text(deployment, "StatusDescription")}});
  if (size(at(deployment, "TaskGroups")) == 0) return out;
  return out + "\n\n" + style.paint.bold("Deployed") + "\n" + format_deployed_groups(at(deployment, "TaskGroups"));
}

}  // namespace agent::cli
