#include "agent/cli/migrate/from_archive.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/migrate/cluster_check.hpp"
#include "agent/cli/migrate/job_check.hpp"
#include "core/describe/json.hpp"
#include "core/migration/read.hpp"

namespace agent::cli::migrate {
namespace {

// `entry` is "what: why". A record that only loses a field is still imported.
Finding left_behind_finding(const std::string& entry) {
  if (entry.contains(": its field ")) return {Severity::differs, "dropped", entry};
  return {Severity::blocked, entry.starts_with("WrappedRootKeys ") ? "keyring" : "import",
          "An import leaves this behind: " + entry};
}

// An entry goes to its job if it names one, and to the cluster otherwise.
void add_left_behind(const std::vector<std::string>& entries, Findings& found, ClusterCheck& cluster) {
  std::map<std::string, JobFindings*> by_title;
  for (JobFindings& job : found.jobs) by_title[fmt::format("Job {}/{}", job.name_space, job.id)] = &job;
  for (const std::string& entry : entries) {
    Finding finding = left_behind_finding(entry);
    const auto job = by_title.find(entry.substr(0, entry.rfind(": its field ")));
    if (job == by_title.end())
      cluster.add(finding.severity, finding.kind, finding.message);
    else
      job->second->findings.push_back(std::move(finding));
  }
}

}  // namespace

std::expected<Findings, std::string> check_archive(std::string_view bytes, const core::cron::TimeZones& zones) {
  const auto files = core::server::unpack_files(bytes);
  if (!files) return std::unexpected(files.error());
  if (!files->is_of_nomad) return std::unexpected("the archive was saved by this program, not by HashiCorp's Nomad");
  const auto read = core::migration::read_nomad_state(*files);
  if (!read) return std::unexpected(read.error());
  Findings found;
  read->state.jobs("*", "", [&](const core::state::Ref<core::model::Job>& job) {
    const std::string status = text(core::describe::to_json(job->status));
    if (!job->parent_id.empty() && status == "dead")
      ++found.ended_launches;
    else
      found.jobs.push_back({job->namespace_, job->id, job->type, status, check_job(*job, zones)});
    return true;
  });
  ClusterCheck cluster;
  read->state.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    cluster.add_node(core::describe::to_json(*node));
    return true;
  });
  for (const auto& [name, name_space] : read->state.namespaces())
    cluster.add_namespace(core::describe::to_json(*name_space));
  add_left_behind(read->left_behind, found, cluster);
  cluster.add(Severity::note, "archive", "The devices of nodes and the servers' settings are checked only by address");
  found.cluster = cluster.findings();
  return found;
}

}  // namespace agent::cli::migrate
