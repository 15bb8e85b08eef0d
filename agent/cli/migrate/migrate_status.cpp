// `nomad operator migrate status` shows how far a migration is, and settles the held jobs.
#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "agent/cli/migrate/comparison.hpp"
#include "agent/cli/migrate/old_cluster.hpp"
#include "agent/cli/operator/nomad_archive.hpp"
#include "core/describe/text.hpp"
#include "core/migration/read.hpp"

namespace agent::cli {
namespace {

struct MigrationStatus {
  std::string old_cluster;  // paused, running or unreachable
  std::vector<migrate::MachineStatus> machines;
  std::vector<migrate::OldChange> changes;
  std::vector<migrate::HeldJob> held;
};

Json migration_json(const MigrationStatus& status) {
  boost::json::array machines, changes, held;
  for (const migrate::MachineStatus& one : status.machines)
    machines.push_back(boost::json::object{{"ID", one.id},
                                           {"Name", one.name},
                                           {"Status", one.here},
                                           {"OldStatus", one.there},
                                           {"Allocations", one.allocs}});
  for (const migrate::OldChange& one : status.changes)
    changes.push_back(boost::json::object{{"Type", one.type}, {"Name", one.name}, {"Change", one.change}});
  for (const migrate::HeldJob& one : status.held)
    held.push_back(boost::json::object{
        {"Namespace", one.name_space}, {"ID", one.id}, {"Action", one.action}, {"Reason", one.why}});
  return boost::json::object{
      {"OldCluster", status.old_cluster}, {"Nodes", machines}, {"Changes", changes}, {"Held", held}};
}

std::string migration_text(const MigrationStatus& status) {
  const auto count = [&](std::string_view here) {
    return std::to_string(std::ranges::count(status.machines, here, &migrate::MachineStatus::here));
  };
  std::string out = format_pairs(
      {{"Old Cluster", status.old_cluster}, {"Nodes Moved", count("moved")}, {"Nodes Waiting", count("waiting")}});
  const auto section = [&](std::string_view heading, const std::vector<Row>& rows) {
    if (rows.size() > 1) out += fmt::format("\n\n{}\n{}", heading, format_table(rows));
  };
  std::vector<Row> rows{{"ID", "Name", "Status", "Old Status", "Allocations"}};
  for (const migrate::MachineStatus& one : status.machines)
    rows.push_back({limit(one.id, short_id_length), one.name, one.here, one.there, std::to_string(one.allocs)});
  section("Nodes", rows);
  rows = {{"Type", "Name", "Change"}};
  for (const migrate::OldChange& one : status.changes) rows.push_back({one.type, one.name, one.change});
  section("Changed in the old cluster since the save, and not migrated", rows);
  rows = {{"Namespace", "ID", "Action", "Reason"}};
  for (const migrate::HeldJob& one : status.held) rows.push_back({one.name_space, one.id, one.action, one.why});
  section("Held jobs", rows);
  return out;
}

// A job is stopped before its hold ends, so that it cannot start in between.
std::expected<void, ApiError> settle_held_job(Api& api, const migrate::HeldJob& job) {
  const std::string path = "/v1/job/" + url_escaped(job.id);
  Query query{{"namespace", job.name_space}};
  if (job.action == "stop")
    if (const auto stopped = api.remove(path, query); !stopped) return std::unexpected(stopped.error());
  if (job.last_launch && job.last_launch->is_set()) query["since"] = core::describe::wall_time_text(*job.last_launch);
  if (const auto released = api.put(path + "/release", query); !released) return std::unexpected(released.error());
  return {};
}

int settle_held_jobs(Call& call, const std::vector<migrate::HeldJob>& held) {
  for (const migrate::HeldJob& job : held) {
    if (job.action == "wait") continue;
    if (const auto settled = settle_held_job(call.api(), job); !settled)
      return call.fail(fmt::format("Error releasing job {}: {}", quoted(job.id), settled.error().text));
    if (!call.wants_format())
      call.output(fmt::format("Job {} is {}", quoted(job.id), job.action == "stop" ? "stopped" : "released"));
  }
  return 0;
}

}  // namespace

int operator_migrate_status(Call& call) {
  bool release = false;
  call.flags.add("release", release, "Release or stop the held jobs, as the column Action says.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() != 2) return call.usage("This command takes two arguments: <old address> <file>");
  const auto files = open_nomad_archive(call, call.args[1]);
  const auto saved = files ? core::migration::read_nomad_state(*files) : std::unexpected(files.error());
  if (!saved) return call.fail("Error reading the snapshot: " + saved.error());
  if (const auto self = call.api().get("/v1/agent/self");
      self && !text(at(*self, {"config", "Version", "Revision"})).starts_with("cpp-"))
    return call.fail(fmt::format("Error: HashiCorp's Nomad answers at {}. Name the new cluster with -address",
                                 call.api().options().address));
  const auto here = migrate::read_listing(call.api());
  if (!here) return call.fail("Error reading the new cluster: " + here.error());
  auto api = migrate::connect_to_old_cluster(call, call.args[0]);
  const auto old = api ? migrate::read_old_cluster(*api, saved->state) : std::unexpected(api.error());
  const migrate::OldCluster* const known = old ? &*old : nullptr;

  const MigrationStatus status{.old_cluster = !old             ? "unreachable"
                                              : old->is_paused ? "paused"
                                                               : "running",
                               .machines = migrate::machines_of(saved->state, *here, known),
                               .changes = old ? old->changes : std::vector<migrate::OldChange>(),
                               .held = migrate::held_jobs_of(saved->state, *here, known)};
  if (const int code = call.print(migration_json(status), migration_text(status)); code != 0) return code;
  // The old cluster is no longer needed once the last machine has moved, and may have ended with it.
  const bool needs_old =
      !status.held.empty() || std::ranges::count(status.machines, "waiting", &migrate::MachineStatus::here) > 0;
  if (!old && needs_old) return call.fail("Error reading the old cluster: " + old.error());
  if (!old) call.warn("Warning: the old cluster cannot be read: " + old.error());
  if (old && !old->is_paused)
    call.warn(
        fmt::format("Warning: the old cluster is not paused, so it replaces the allocations of moved machines. Run "
                    "\"nomad operator "
                    "migrate prepare {}\"",
                    call.args[0]));
  return release ? settle_held_jobs(call, status.held) : 0;
}

}  // namespace agent::cli
