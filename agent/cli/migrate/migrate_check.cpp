// `nomad operator migrate check` reports whether a HashiCorp Nomad cluster can be migrated. `prepare` does the same,
// and then pauses and saves it.
#include <chrono>
#include <string>

#include <fmt/format.h>
#include <unistd.h>
#include <filesystem>

#include "agent/cli/call.hpp"
#include "agent/cli/connections/connections.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/migrate/from_api.hpp"
#include "agent/cli/migrate/from_archive.hpp"
#include "agent/cli/migrate/old_cluster.hpp"
#include "agent/cli/operator/key_service.hpp"
#include "agent/cli/operator/nomad_archive.hpp"
#include "agent/config/tzdata.hpp"

namespace agent::cli {
namespace {

constexpr core::Duration migrate_timeout = std::chrono::seconds(60);  // per request

core::cron::TimeZones zones_of_machine(const Streams& io) {
  const auto folder = io.environment.find("ZONEINFO");
  return config::read_tzdata(folder == io.environment.end() ? config::usual_tzdata_folder : folder->second,
                             core::Duration(io.now()) / std::chrono::seconds(1));
}

std::expected<migrate::Findings, std::string> findings_in(Call& call, const std::string& source,
                                                          const core::migration::KeyService& keys) {
  const core::cron::TimeZones zones = zones_of_machine(call.io());
  if (!source.contains("://")) {
    const auto bytes = open_packed_file(call.io(), source);
    if (bytes) return migrate::check_archive(*bytes, zones, keys);
    return std::unexpected(fmt::format("open {}: {}{}", source, bytes.error(),
                                       source.contains(':') ? " (an address begins with http:// or https://)" : ""));
  }
  ApiOptions& options = call.api().options();
  Connections(call.io()).redirect(options, source);
  options.name_space.clear();
  options.patience = migrate_timeout;
  return migrate::check_cluster(call.api(), zones);
}

// Returns the findings about the servers and a snapshot that matter before a pause.
migrate::Findings findings_before_pause(Call& call, Api& old, const core::migration::KeyService& keys) {
  const migrate::ClusterCheck servers = migrate::check_servers(old);
  const auto bytes = old.bytes("/v1/operator/snapshot", {});
  const auto files = bytes ? core::server::unpack_files(*bytes) : std::unexpected(bytes.error().text);
  auto found =
      files ? migrate::check_state(*files, zones_of_machine(call.io()), keys, servers) : std::unexpected(files.error());
  if (!found)
    return {.cluster = servers.findings(), .unread = {"A snapshot, which needs a management token: " + found.error()}};
  for (migrate::JobFindings& job : found->jobs)
    std::erase_if(job.findings,
                  [](const migrate::Finding& one) { return one.kind == "held" || one.kind == "warning"; });
  std::erase_if(found->jobs, [](const migrate::JobFindings& job) { return job.status == "dead"; });
  return std::move(*found);
}

int save_paused_cluster(Call& call, Api& old, const std::string& path, const core::migration::KeyService& keys) {
  const auto fail = [&](const std::string& why) {
    return call.fail(
        fmt::format("Error saving the old cluster: {}\n\nIt stays paused. Run this command again, or \"nomad operator "
                    "migrate resume\".",
                    why));
  };
  const auto bytes = old.bytes("/v1/operator/snapshot", {});
  if (!bytes) return fail(bytes.error().text);
  const auto files = core::server::unpack_files(*bytes);
  if (!files) return fail(files.error());
  const auto imported = convert_nomad_archive(call, *files, leave_all_behind, keys);
  if (!imported) return fail(imported.error());
  if (const auto written = write_new_file(call.io(), path, *bytes); !written)
    return fail(fmt::format("write {}: {}", path, written.error()));
  call.output("State file written to " + path);
  if (!imported->notes.empty()) call.output(imported->notes);
  if (!imported->loss_kinds.empty())
    call.output(fmt::format("\nTo import the rest, pass -leave-behind={}", imported->loss_kinds));
  return 0;
}

}  // namespace

int operator_migrate_check(Call& call) {
  call.formats();
  std::vector<std::string> keyring_paths;
  add_keyring_flag(call, keyring_paths);
  if (!call.parse_one("<address>|<archive>")) return call.exit();
  if (call.names_namespace()) return call.usage("This command checks all namespaces and does not accept -namespace");
  const auto keys = key_service_of(call, keyring_paths);
  if (!keys) return call.fail(keys.error());
  const auto findings = findings_in(call, call.args.front(), *keys);
  if (!findings) return call.fail("Error reading the cluster: " + findings.error());
  const int printed = call.print(migrate::findings_json(*findings), migrate::findings_text(*findings));
  return printed != 0 ? printed : migrate::exit_code_of(*findings);
}

int operator_migrate_prepare(Call& call) {
  std::vector<std::string> keyring_paths;
  add_keyring_flag(call, keyring_paths);
  bool force = false;
  bool dry_run = false;
  call.flags
      .add("dry-run", dry_run, "Only check the servers and a snapshot. The exit codes are those of `migrate check`.")
      .add("force", force, "Pause the cluster even if the check finds something blocked, or is incomplete.");
  if (!call.parse()) return call.exit();
  if (call.args.empty() || call.args.size() > 2)
    return call.usage("This command takes one or two arguments: <old address> [<file>]");
  const bool saves = call.args.size() == 2;
  if (saves && file_exists(call.io(), call.args[1]))
    return call.usage("Destination file already exists: " + quoted(call.args[1]) +
                      ". It may be outdated: remove it, and prepare again before you adopt a machine");
  if (saves && ::access((std::filesystem::path(call.args[1]).parent_path() / ".").c_str(), W_OK) != 0)
    return call.fail("Error: the folder of " + quoted(call.args[1]) + " is missing or not writable");
  const auto keys = key_service_of(call, keyring_paths);
  if (!keys) return call.fail(keys.error());
  auto old = migrate::connect_to_old_cluster(call, call.args[0]);
  if (!old && dry_run) return call.fail("Error reading the cluster: " + old.error());
  if (old) {
    const migrate::Findings found = findings_before_pause(call, *old, *keys);
    call.output(migrate::findings_text(found) + '\n');
    if (migrate::is_blocked({.jobs = found.jobs}))
      call.warn(
          "Change or stop each blocked job before the pause: \"adopt\" refuses a machine that runs one, also after "
          "-force.");
    if (dry_run) {
      call.output("Nothing was paused or saved");
      return migrate::exit_code_of(found);
    }
    if (!force && migrate::is_blocked(found))
      return call.fail(
          "Nothing was paused or saved. Resolve these findings in the old cluster, and run this command again. "
          "-force pauses it anyway.");
  }
  const auto paused = old ? migrate::pause_old_cluster(*old) : std::unexpected(old.error());
  if (!paused)
    return call.fail(fmt::format(
        "Error pausing the old cluster: {}\n\nMove no machine yet: the old cluster would replace its allocations.",
        paused.error()));
  call.output("The old cluster is paused: its tasks keep running, but it places and replaces nothing");
  return saves ? save_paused_cluster(call, *old, call.args[1], *keys) : 0;
}

}  // namespace agent::cli
