#include "agent/cli/operator/nomad_archive.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/files.hpp"
#include "agent/cli/output/columns.hpp"
#include "core/api/operator/archive_route.hpp"
#include "core/migration/cloud_needs.hpp"
#include "core/migration/hand_over.hpp"
#include "core/migration/losses.hpp"
#include "core/migration/read.hpp"
#include "core/migration/write.hpp"
#include "core/server/archive/restore_commands.hpp"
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

std::string format_paused(const std::vector<migration::PausedDeployment>& deployments) {
  if (deployments.empty()) return "";
  std::vector<Row> rows{{"Namespace", "Job ID", "ID"}};
  for (const migration::PausedDeployment& one : deployments)
    rows.push_back({one.namespace_, one.job_id, limit(one.id, short_id_length)});
  return "\nDeployments paused until \"nomad deployment resume\"\n" + format_table(rows);
}

std::string format_clouds(const core::state::State& state) {
  std::map<std::string, std::size_t> counts;
  state.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    if (const std::string cloud = migration::cloud_of_node(node->attributes); !cloud.empty()) ++counts[cloud];
    return true;
  });
  if (counts.empty()) return "";
  std::vector<Row> rows{{"Nodes", "Setting"}};
  for (const auto& [cloud, count] : counts) rows.push_back({std::to_string(count), "client.cloud = " + quoted(cloud)});
  return "\nNodes that keep their cloud attributes and instance credentials only with a new setting\n" +
         format_table(rows);
}

std::set<std::string, std::less<>> kinds_in(std::string_view list) {
  std::set<std::string, std::less<>> kinds;
  for (const auto part : std::views::split(list, ','))
    kinds.insert(trimmed(std::string_view(part.begin(), part.end())));
  return kinds;
}

// Returns an error message if the operator has not agreed to leave all the entries behind, or "".
std::string refusal_of_losses(const std::vector<migration::Loss>& losses, std::string_view leave_behind) {
  auto agreed = kinds_in(leave_behind);
  if (agreed.erase(leave_all_behind) > 0) return "";
  for (const std::string& kind : agreed)
    if (std::ranges::count(migration::loss_kinds, kind) == 0)
      return fmt::format("-leave-behind: found {}, expected {} or {}", quoted(kind),
                         fmt::join(migration::loss_kinds, ", "), leave_all_behind);
  std::map<std::string_view, std::vector<std::string>> refused;
  for (const migration::Loss& loss : losses)
    if (!agreed.contains(loss.kind)) refused[loss.kind].push_back(loss.text);
  if (refused.empty()) return "";
  std::string out = "some records cannot be imported\n";
  for (const auto& [kind, of_kind] : refused) {
    out += fmt::format("\nLeft behind ({})\n  * {}\n{}.\n", kind, fmt::join(of_kind, "\n  * "),
                       migration::remedy_for_loss(kind));
    agreed.emplace(kind);
  }
  return fmt::format("{}\nNothing was changed. Use -leave-behind={} to import the rest.", out, fmt::join(agreed, ","));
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

void add_leave_behind_flag(Call& call, std::string& kinds) {
  const auto set = [&kinds](std::string_view value) -> std::expected<void, std::string> {
    if (const auto all = config::parse_bool(value))
      kinds = *all ? leave_all_behind : "";
    else if (!value.empty())
      kinds += fmt::format("{}{}", kinds.empty() ? "" : ",", value);
    return {};
  };
  call.flags.add("leave-behind", "",
                 fmt::format("Import a snapshot from HashiCorp's Nomad even if some records must be skipped. "
                             "`-leave-behind=KIND,...` agrees only to these kinds: {}.",
                             fmt::join(migration::loss_kinds, ", ")),
                 set);
}

std::expected<core::server::ArchiveFiles, std::string> open_nomad_archive(Call& call, const std::string& path) {
  const auto packed = open_packed_file(call.io(), path);
  auto files = packed ? core::server::unpack_files(*packed) : std::unexpected(packed.error());
  if (!files) return std::unexpected(fmt::format("{}: {}", path, files.error()));
  if (!files->is_of_nomad) return std::unexpected(path + " was saved by this program, not by HashiCorp's Nomad");
  return files;
}

std::expected<ImportedState, std::string> convert_nomad_archive(Call& call, const core::server::ArchiveFiles& files,
                                                                std::string_view leave_behind,
                                                                const migration::KeyService& keys) {
  auto read = migration::read_nomad_state(files, keys);
  if (!read) return std::unexpected(read.error());
  migration::HandedOver moved = migration::hand_over(read->state, migration::Destination::here, {call.io().now()});
  std::vector<std::string>& left = read->left_behind;
  left.insert(left.end(), moved.left_behind.begin(), moved.left_behind.end());
  for (const std::string& lock : moved.left_behind) read->losses.push_back({"locks", lock});
  if (std::string why = refusal_of_losses(read->losses, leave_behind); !why.empty())
    return std::unexpected(std::move(why));
  std::set<std::string_view> kinds;
  for (const migration::Loss& loss : read->losses) kinds.insert(loss.kind);
  std::vector<std::string> notes{format_waiting("Held until \"nomad job release\"", moved.waiting),
                                 format_paused(moved.paused_deployments), format_clouds(moved.state),
                                 format_left_behind(left)};
  if (!moved.was_paused)
    notes.emplace_back(
        "\nThe old cluster was not paused when it was saved, so it would replace the allocations of moved machines.\n"
        "Run \"nomad operator migrate prepare\" before you move one.");
  std::erase(notes, "");
  return ImportedState{std::move(moved.state), join(notes, "\n"), fmt::format("{}", fmt::join(kinds, ","))};
}

std::string refusal_of_region(const core::state::State& state, const std::string& here) {
  std::string region;
  state.jobs("*", "", [&](const core::state::Ref<core::model::Job>& job) {
    region = job->region;
    return false;
  });
  if (region.empty() || region == here) return "";
  return fmt::format(
      "the snapshot is from region {}, but this region is {}: configure the new servers with the same region name",
      quoted(region), quoted(here));
}

int import_nomad_archive(Call& call, const core::server::ArchiveFiles& files, ImportOptions options) {
  const auto fail = [&](const std::string& why) { return call.fail("Error importing the snapshot: " + why); };
  if (options.leave_behind) options.leave_behind_kinds = leave_all_behind;
  auto moved = convert_nomad_archive(call, files, options.leave_behind_kinds, options.keys);
  if (!moved) return fail(moved.error());
  const auto members = call.api().get("/v1/agent/members");
  if (!members) return fail(members.error().text);
  if (const std::string why = refusal_of_region(moved->state, text(*members, "ServerRegion")); !why.empty())
    return fail(why);
  if (!options.replace)
    if (const std::string why = refusal_of_used_cluster(call); !why.empty()) return fail(why);

  core::raft::SnapshotMeta meta;
  meta.index = {moved->state.index()};
  meta.term = {files.meta.term};
  meta.configuration.servers.push_back({core::server::imported_server_id, "nowhere"});
  core::server::SaveArchive save(std::move(moved->state), std::move(meta), {call.io().now()});
  save.run();
  auto bytes = save.take();
  if (!bytes) return fail(bytes.error());
  if (const auto done = call.api().put_bytes(core::api::archive_route, std::move(*bytes)); !done)
    return fail(done.error().text);
  call.output("Snapshot Restored");
  if (!moved->notes.empty()) call.output(moved->notes);
  return 0;
}

std::expected<ExportedArchive, std::string> export_nomad_archive(Call& call, const core::server::Archive& archive,
                                                                 const migration::KeyService& keys) {
  const auto state = core::server::open_snapshot(archive.snapshot);
  if (!state) return std::unexpected(state.error());
  const core::WallTime now{call.io().now()};
  migration::HandedOver moved = migration::hand_over(*state, migration::Destination::nomad, now);
  auto written = migration::write_nomad_archive(moved.state, archive.meta.term, now, keys);
  if (!written) return std::unexpected(written.error());
  std::vector<std::string>& left = written->left_behind;
  left.insert(left.end(), moved.left_behind.begin(), moved.left_behind.end());
  std::string notes =
      format_waiting("Paused in the snapshot until they are run again in HashiCorp's Nomad", moved.waiting);
  if (!notes.empty() && !left.empty()) notes += '\n';
  return ExportedArchive{std::move(written->bytes), notes + format_left_behind(left)};
}

}  // namespace agent::cli
