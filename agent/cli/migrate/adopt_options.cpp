#include "agent/cli/migrate/adopt_options.hpp"

#include "agent/cli/operator/nomad_archive.hpp"

namespace agent::cli {

bool migrate::parse_adopt_options(Call& call, AdoptOptions& into) {
  call.flags
      .add("config", into.config_paths,
           "Configuration file or directory of the agent. Can be repeated. Default: /etc/nomad.d.", "path")
      .add("snapshot", into.snapshot,
           "Check the machine against this snapshot of the old cluster, instead of asking the new cluster.", "file")
      .add("first-server", into.first_server,
           "Start the new cluster on this server, with the state of -snapshot. Use it on one machine only.");
  add_leave_behind_flag(call, into.leave_behind);
  call.flags.add("accept-changes", into.accept_changes, "Adopt even if allocations have changed since the snapshot.")
      .add("dry-run", into.dry_run, "Check the machine and show the plan, but change nothing. Nomad may be running.")
      .add("undo", into.undo, "Give the machine back to HashiCorp's Nomad. The agent must be stopped.")
      .add("verbose", into.verbose, "Show each step.");
  if (!call.parse_flags_only()) return false;
  if (into.config_paths.empty()) into.config_paths.emplace_back("/etc/nomad.d");
  return true;
}

// Provides the help and the completion. `nomad` runs agent::adopt::run in its place.
int operator_migrate_adopt(Call& call) {
  migrate::AdoptOptions options;
  if (!migrate::parse_adopt_options(call, options)) return call.exit();
  return call.fail("This command changes the machine on which it runs, and cannot be simulated");
}

}  // namespace agent::cli
