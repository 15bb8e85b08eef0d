#include "agent/cli/operator/nomad_archive.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/output/columns.hpp"
#include "core/api/operator/archive_route.hpp"
#include "core/migration/hand_over.hpp"
#include "core/migration/read.hpp"
#include "core/migration/write.hpp"
#include "core/server/consensus/snapshots.hpp"

namespace agent::cli {
namespace {

namespace migration = core::migration;

std::string format_waiting(std::string_view heading, const std::vector<migration::WaitingJob>& jobs) {
  if (jobs.empty()) return "";
  std::vector<Row> rows{{"Namespace", "ID", "Reason"}};
  for (const migration::WaitingJob& job : jobs) rows.push_back({job.namespace_, job.id, job.why});
  return fmt::format("\n{}\n{}", heading, format_table(rows));
}

// Returns an error message if the snapshot is from a different region, or "". Identities and jobs both refer to the
// region by name.
std::string refusal_of_region(Call& call, const core::state::State& state) {
  std::string region;
  state.jobs("*", "", [&](const core::state::Ref<core::model::Job>& job) {
    region = job->region;
    return false;
  });
  if (region.empty()) return "";
  const auto members = call.api().get("/v1/agent/members");
  if (!members) return members.error().text;
  const std::string here = text(*members, "ServerRegion");
  return here == region ? ""
                        : fmt::format(
                              "the snapshot is from region {}, but this region is {}: configure the new servers with "
                              "the same region name",
                              agent::cli::quoted(region), agent::cli::quoted(here));
}

// Returns an error message if the cluster has jobs or variables, or "". A second import would undo all changes since
// the first.
std::string refusal_of_used_cluster(Call& call) {
  for (const auto& [path, what] : {std::pair{"/v1/jobs", "jobs"}, std::pair{"/v1/vars", "variables"}}) {
    const auto list = call.api().get(path, {{"namespace", "*"}, {"per_page", "1"}});
    if (!list) return list.error().text;
    if (!items(*list).empty())
      return fmt::format(
          "this cluster already has {}, and an import replaces its whole state\n\nNothing was changed. Save the "
          "current state, then use -replace to import.",
          what);
  }
  return "";
}

}  // namespace

std::string format_left_behind(const std::vector<std::string>& entries) {
  return entries.empty() ? "" : fmt::format("\nLeft behind\n  * {}", fmt::join(entries, "\n  * "));
}

int import_nomad_archive(Call& call, const core::server::ArchiveFiles& files, ImportOptions options) {
  const auto fail = [&](const std::string& why) { return call.fail("Error importing the snapshot: " + why); };
  auto read = migration::read_nomad_state(files);
  if (!read) return fail(read.error());
  const core::WallTime now{call.io().now()};
  migration::HandedOver moved = migration::hand_over(read->state, migration::Destination::here, now);
  std::vector<std::string>& left = read->left_behind;
  left.insert(left.end(), moved.left_behind.begin(), moved.left_behind.end());
  if (!left.empty() && !options.leave_behind)
    return fail(
        fmt::format("some records cannot be imported\n{}\n\nNothing was changed. Use -leave-behind to import the rest.",
                    format_left_behind(left)));
  if (const std::string why = refusal_of_region(call, moved.state); !why.empty()) return fail(why);
  if (!options.replace)
    if (const std::string why = refusal_of_used_cluster(call); !why.empty()) return fail(why);

  core::raft::SnapshotMeta meta;
  meta.index = {moved.state.index()};
  meta.term = {files.meta.term};
  // The archive format requires at least one server, so add a placeholder. A restore ignores the server list.
  meta.configuration.servers.push_back({"imported", "nowhere"});
  core::server::SaveArchive save(std::move(moved.state), std::move(meta), now);
  save.run();
  auto bytes = save.take();
  if (!bytes) return fail(bytes.error());
  if (const auto done = call.api().put_bytes(core::api::archive_route, std::move(*bytes)); !done)
    return fail(done.error().text);
  call.output("Snapshot Restored");
  for (const std::string& notes :
       {format_waiting("Held until \"nomad job release\"", moved.waiting), format_left_behind(left)})
    if (!notes.empty()) call.output(notes);
  return 0;
}

std::expected<ExportedArchive, std::string> export_nomad_archive(Call& call, const core::server::Archive& archive) {
  const auto state = core::server::open_snapshot(archive.snapshot);
  if (!state) return std::unexpected(state.error());
  const core::WallTime now{call.io().now()};
  migration::HandedOver moved = migration::hand_over(*state, migration::Destination::nomad, now);
  auto written = migration::write_nomad_archive(moved.state, archive.meta.term, now);
  if (!written) return std::unexpected(written.error());
  std::vector<std::string>& left = written->left_behind;
  left.insert(left.end(), moved.left_behind.begin(), moved.left_behind.end());
  std::string notes =
      format_waiting("Paused in the snapshot until they are run again in HashiCorp's Nomad", moved.waiting);
  if (!notes.empty() && !left.empty()) notes += '\n';
  return ExportedArchive{std::move(written->bytes), notes + format_left_behind(left)};
}

}  // namespace agent::cli
