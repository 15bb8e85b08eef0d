#include "agent/cli/migrate/import_check.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <set>

#include "core/migration/hand_over.hpp"

namespace agent::cli::migrate {
namespace {

constexpr const char* left_by_import = "Cannot be imported: ";

// A lost field or lock does not block the migration.
Finding finding_of(const core::migration::Loss& loss) {
  if (loss.kind == "fields") return {Severity::differs, "dropped", loss.text};
  return {loss.kind == "locks" ? Severity::differs : Severity::blocked, loss.kind == "keys" ? "keyring" : "import",
          left_by_import + loss.text};
}

}  // namespace

void check_import(const core::state::State& state, const std::vector<std::string>& left_behind, Findings& found,
                  ClusterCheck& cluster) {
  std::vector<core::migration::Loss> losses;
  losses.reserve(left_behind.size());
  for (const std::string& entry : left_behind) losses.push_back({core::migration::kind_of_loss(entry), entry});
  check_losses(state, losses, found, cluster);
}

void check_losses(const core::state::State& state, const std::vector<core::migration::Loss>& losses, Findings& found,
                  ClusterCheck& cluster) {
  using JobKey = std::pair<std::string, std::string>;
  std::map<JobKey, JobFindings*> jobs;
  for (JobFindings& job : found.jobs) jobs[{job.name_space, job.id}] = &job;
  const auto add = [&](const JobKey& key, Finding finding) {
    const auto job = jobs.find(key);
    if (job == jobs.end()) return cluster.add(finding.severity, finding.kind, finding.message);
    job->second->findings.push_back(std::move(finding));
  };
  std::set<std::string_view> explained;
  const auto add_loss = [&](const core::migration::Loss& loss) {
    Finding finding = finding_of(loss);
    if (explained.insert(loss.kind).second)
      finding.message.append(". ").append(core::migration::remedy_for_loss(loss.kind));
    add({loss.name_space, loss.job}, std::move(finding));
  };
  std::ranges::for_each(losses, add_loss);
  const auto moved = core::migration::hand_over(state, core::migration::Destination::here, {});
  for (const std::string& lock : moved.left_behind) add_loss({"locks", lock});
  for (const core::migration::WaitingJob& job : moved.waiting)
    add({job.namespace_, job.id},
        {Severity::note, "held",
         "Unless \"nomad operator migrate prepare\" saves the state, the imported job is held: " + job.why});
  for (const core::migration::PausedDeployment& deployment : moved.paused_deployments)
    add({deployment.namespace_, deployment.job_id},
        {Severity::note, "deployment",
         fmt::format("The deployment of {}/{} is still active, and the import will pause it", deployment.namespace_,
                     deployment.job_id)});
  for (JobFindings& job : found.jobs)
    std::ranges::stable_sort(job.findings, std::ranges::greater{}, &Finding::severity);
}

}  // namespace agent::cli::migrate
