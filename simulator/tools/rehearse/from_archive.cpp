// Captures a region from a snapshot archive.
#include <algorithm>
#include <charconv>
#include <set>

#include <fmt/format.h>

#include "core/server/archive/archive_files.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "simulator/tools/rehearse/capture.hpp"

namespace simulator::rehearse {
namespace {

// An archive's ID ends with its creation time in milliseconds.
core::WallTime time_of_archive(const std::string& id) {
  constexpr std::int64_t latest = std::int64_t{1} << 43;
  std::int64_t milliseconds = 0;
  std::from_chars(id.data() + id.rfind('-') + 1, id.data() + id.size(), milliseconds);
  return core::WallTime{std::clamp<std::int64_t>(milliseconds, 0, latest) * 1'000'000};
}

void take_record(Capture& out, const core::state::State& state, const core::state::Record& record) {
  using namespace core::state;
  if (const auto* const node = core::base::get_if<NodeRecord>(&record)) {
    out.nodes.push_back(*node->node);
  } else if (const auto* const job = core::base::get_if<JobRecord>(&record)) {
    out.region = job->job->region;
    if (job->job->status == model::JobStatus::dead) return;
    out.jobs.push_back(job->job);
    state.job_versions(job->job->namespace_, job->job->id, [&](const JobRef& version) {
      out.versions.push_back(version);
      return true;
    });
  } else if (const auto* const alloc = core::base::get_if<AllocRecord>(&record)) {
    if (const auto whole = state.alloc(alloc->alloc->id); whole->job != nullptr) out.allocs.push_back(*whole);
  } else if (const auto* const deployment = core::base::get_if<DeploymentRecord>(&record)) {
    out.deployments.push_back(*deployment->deployment);
  } else if (const auto* const eval = core::base::get_if<EvalRecord>(&record)) {
    if (!eval->eval->terminal()) out.open_evals.push_back(*eval->eval);
  } else if (core::base::holds_alternative<SchedulerConfigRecord>(record) ||
             core::base::holds_alternative<NodePoolRecord>(record) ||
             core::base::holds_alternative<NamespaceRecord>(record) ||
             core::base::holds_alternative<HostVolumeRecord>(record) ||
             core::base::holds_alternative<HostVolumeClaimRecord>(record)) {
    out.settings.push_back(record);
  }
}

// An archive has only the servers' addresses. A server's location is inferred from a client with the same IP address.
void take_servers(Capture& out, const core::raft::Configuration& configuration) {
  std::set<std::string> datacenters;
  for (const model::Node& node : out.nodes) datacenters.insert(node.datacenter);
  for (const core::raft::Server& peer : configuration.servers) {
    if (!configuration.is_voter(peer.id)) continue;
    CapturedServer server{.name = fmt::format("server-{}.{}", out.servers.size() + 1, out.region)};
    if (datacenters.size() == 1) server.datacenter = *datacenters.begin();
    const std::string host = peer.address.substr(0, peer.address.rfind(':') + 1);
    const auto is_beside = [&](const model::Node& node) {
      return node.status != model::NodeStatus::down && node.http_addr.starts_with(host);
    };
    if (std::ranges::count_if(out.nodes, is_beside) == 1) {
      const model::Node& client = *std::ranges::find_if(out.nodes, is_beside);
      server.machine = client.name;
      server.datacenter = client.datacenter;
    }
    out.servers.push_back(std::move(server));
  }
}

}  // namespace

std::expected<Capture, std::string> capture_from_archive(const core::server::PackedBytes& bytes) {
  const auto verified = core::server::VerifiedArchive::verify(bytes);
  const auto archive = verified ? verified->open() : std::unexpected(verified.error());
  if (!archive) return std::unexpected(archive.error());
  const auto state = core::server::open_snapshot(archive->snapshot);
  if (!state) return std::unexpected("state.bin: " + state.error());
  Capture out;
  out.taken = time_of_archive(archive->meta.id);
  state->dump([&](const core::state::Record& record) {
    take_record(out, *state, record);
    return true;
  });
  take_servers(out, archive->snapshot.meta.configuration);
  out.notes.assumptions.emplace_back(
      "All servers are up, any may be the leader, and heartbeats use the default settings. An archive does not record "
      "these facts.");
  return out;
}

}  // namespace simulator::rehearse
