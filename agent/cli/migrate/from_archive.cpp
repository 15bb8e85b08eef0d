#include "agent/cli/migrate/from_archive.hpp"

#include "agent/cli/migrate/cluster_check.hpp"
#include "agent/cli/migrate/import_check.hpp"
#include "agent/cli/migrate/job_check.hpp"
#include "core/describe/json.hpp"
#include "core/migration/read.hpp"

namespace agent::cli::migrate {

std::expected<Findings, std::string> check_archive(const core::server::PackedBytes& bytes,
                                                   const core::cron::TimeZones& zones,
                                                   const core::migration::KeyService& keys) {
  const auto archive = core::server::VerifiedArchive::verify(bytes);
  if (!archive) return std::unexpected(archive.error());
  if (!archive->is_of_nomad())
    return std::unexpected("the archive was saved by this program, not by HashiCorp's Nomad");
  const auto files = archive->files();
  if (!files) return std::unexpected(files.error());
  ClusterCheck cluster;
  cluster.add(Severity::note, "archive", "Server settings are not in the archive. Pass a server address to check them");
  return check_state(*files, zones, keys, std::move(cluster));
}

std::expected<Findings, std::string> check_state(const core::server::ArchiveFiles& files,
                                                 const core::cron::TimeZones& zones,
                                                 const core::migration::KeyService& keys, ClusterCheck cluster) {
  const auto read = core::migration::read_nomad_state(files, keys);
  if (!read) return std::unexpected(read.error());
  Findings found;
  read->state.jobs("*", "", [&](const core::state::Ref<core::model::Job>& job) {
    const std::string status = text(core::describe::to_json(job->status));
    if (status != "dead") cluster.add_job(*job);
    if (!job->parent_id.empty() && status == "dead")
      ++found.ended_launches;
    else
      found.jobs.push_back({job->namespace_, job->id, job->type, status, check_job(*job, zones)});
    return true;
  });
  read->state.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    cluster.add_node(core::describe::to_json(*node));
    return true;
  });
  for (const auto& [name, name_space] : read->state.namespaces())
    cluster.add_namespace(core::describe::to_json(*name_space));
  check_losses(read->state, read->losses, found, cluster);
  found.cluster = cluster.findings();
  return found;
}

}  // namespace agent::cli::migrate
