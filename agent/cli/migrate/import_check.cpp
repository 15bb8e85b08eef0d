#include "agent/cli/migrate/import_check.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "core/migration/hand_over.hpp"

namespace agent::cli::migrate {
namespace {

constexpr const char* left_by_import = "Cannot be imported: ";

// Converts an import message of the form "RECORD: REASON" to a finding. If the import drops only one field of the
// record, the finding does not block the migration.
Finding left_behind_finding(const std::string& entry) {
  if (entry.contains(": its field ")) return {Severity::differs, "dropped", entry};
  return {Severity::blocked, entry.starts_with("WrappedRootKeys ") ? "keyring" : "import", left_by_import + entry};
}

}  // namespace

void check_import(const core::state::State& state, const std::vector<std::string>& left_behind, Findings& found,
                  ClusterCheck& cluster) {
  std::map<std::string, JobFindings*> by_title;
  for (JobFindings& job : found.jobs) by_title[fmt::format("Job {}/{}", job.name_space, job.id)] = &job;
  const auto add = [&](const std::string& title, Finding finding) {
    const auto job = by_title.find(title);
    if (job == by_title.end()) return cluster.add(finding.severity, finding.kind, finding.message);
    job->second->findings.push_back(std::move(finding));
  };
  for (const std::string& entry : left_behind)
    add(entry.substr(0, entry.rfind(": its field ")), left_behind_finding(entry));

  const auto moved = core::migration::hand_over(state, core::migration::Destination::here, {});
  // These entries do not block the migration, because their causes are temporary or can be fixed with a command in the
  // old cluster.
  for (const std::string& entry : moved.left_behind) cluster.add(Severity::differs, "import", left_by_import + entry);
  for (const core::migration::WaitingJob& job : moved.waiting)
    add(fmt::format("Job {}/{}", job.namespace_, job.id),
        {Severity::note, "held",
         "Unless \"nomad operator migrate prepare\" saves the state, the imported job is held: " + job.why});
  for (const core::migration::PausedDeployment& deployment : moved.paused_deployments)
    add(fmt::format("Job {}/{}", deployment.namespace_, deployment.job_id),
        {Severity::note, "deployment",
         fmt::format("The deployment of {}/{} is still active, and the import will pause it", deployment.namespace_,
                     deployment.job_id)});
  for (JobFindings& job : found.jobs)
    std::ranges::stable_sort(job.findings, std::ranges::greater{}, &Finding::severity);
}

}  // namespace agent::cli::migrate
