// Captures a region from a snapshot archive.
#include <algorithm>
#include <charconv>
#include <set>

#include <fmt/format.h>

#include "core/server/archive/archive_files.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/server/leader/gates/gate_status.hpp"
#include "core/state/gates.hpp"
#include "simulator/tools/rehearse/capture.hpp"
#include "simulator/tools/rehearse/machines.hpp"
#include "simulator/tools/rehearse/nomad_archive.hpp"
#include "simulator/tools/rehearse/waiting_jobs.hpp"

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
    const bool is_dead = job->job->status == model::JobStatus::dead;
    if (is_dead && job->job->dispatched) return;
    (is_dead ? out.finished_jobs : out.jobs).push_back(job->job);
    if (const auto gate = gate_of(state, *job->job))
      take_gate(out, *gate,
                [&] { return core::server::gate_status(state, *gate, std::max(out.taken, gate->since)).description; });
    if (is_dead) return;
    state.submitted_versions(job->job->namespace_, job->job->id, [&](const JobRef& version) {
      out.versions.push_back(version);
      return true;
    });
  } else if (const auto* const alloc = core::base::get_if<AllocRecord>(&record)) {
    if (const auto whole = state.alloc(alloc->alloc->id); whole->job != nullptr) out.allocs.push_back(*whole);
  } else if (const auto* const deployment = core::base::get_if<DeploymentRecord>(&record)) {
    out.deployments.push_back(*deployment->deployment);
  } else if (const auto* const eval = core::base::get_if<EvalRecord>(&record)) {
    if (!eval->eval->terminal()) out.open_evals.push_back(*eval->eval);
  } else if (const auto* const summary = core::base::get_if<JobSummaryRecord>(&record)) {
    if (summary->summary->held) out.held_jobs.emplace(summary->summary->namespace_, summary->summary->job_id);
  } else if (core::base::holds_alternative<SchedulerConfigRecord>(record) ||
             core::base::holds_alternative<AutopilotRecord>(record) ||
             core::base::holds_alternative<NodePoolRecord>(record) ||
             core::base::holds_alternative<NamespaceRecord>(record) ||
             core::base::holds_alternative<HostVolumeRecord>(record) ||
             core::base::holds_alternative<HostVolumeClaimRecord>(record)) {
    out.settings.push_back(record);
  }
}

// An archive has only the servers' addresses. A server's location is inferred from a client with the same IP address.
void take_servers(Capture& out, const std::vector<std::string>& addresses) {
  std::set<std::string> datacenters;
  for (const model::Node& node : out.nodes) datacenters.insert(node.datacenter);
  for (const std::string& address : addresses) {
    CapturedServer server{.name = fmt::format("server-{}.{}", out.servers.size() + 1, out.region), .address = address};
    if (datacenters.size() == 1) server.datacenter = *datacenters.begin();
    out.servers.push_back(std::move(server));
  }
  locate_servers(out);
}

Capture capture_of_state(const core::state::State& state, const core::server::ArchiveMeta& meta,
                         const std::vector<std::string>& voters) {
  Capture out;
  out.taken = time_of_archive(meta.id);
  state.dump([&](const core::state::Record& record) {
    take_record(out, state, record);
    return true;
  });
  take_awaited_jobs(out);
  take_servers(out, voters);
  out.knows_heartbeats = false;
  out.notes.assumptions.emplace_back(
      "All servers are up, any may be the leader, and they have the default settings, also for heartbeats. An archive "
      "does not record these facts.");
  return out;
}

std::expected<Capture, std::string> capture_of_own_archive(const core::server::VerifiedArchive& verified) {
  const auto archive = verified.open();
  if (!archive) return std::unexpected(archive.error());
  const auto state = core::server::open_snapshot(archive->snapshot);
  if (!state) return std::unexpected("state.bin: " + state.error());
  const core::raft::Configuration& configuration = archive->snapshot.meta.configuration;
  std::vector<std::string> voters;
  for (const core::raft::Server& peer : configuration.servers)
    if (configuration.is_voter(peer.id)) voters.push_back(peer.address);
  return capture_of_state(*state, archive->meta, voters);
}

}  // namespace

std::expected<Capture, std::string> capture_from_archive(const core::server::PackedBytes& bytes) {
  const auto verified = core::server::VerifiedArchive::verify(bytes);
  if (!verified) return std::unexpected(verified.error());
  if (!verified->is_of_nomad()) return capture_of_own_archive(*verified);
  const auto files = verified->files();
  const auto read = files ? core::migration::read_nomad_state(*files) : std::unexpected(files.error());
  if (!read) return std::unexpected(read.error());
  Capture out = capture_of_state(read->state, verified->meta(), voters_in_nomad_archive(bytes));
  complete_nomad_capture(out, *read);
  return out;
}

}  // namespace simulator::rehearse
