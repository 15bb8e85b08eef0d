// `cluster recover`, `cluster restore` and `cluster rejoin`. None of them deletes a server's state.
#include <fmt/format.h>
#include <unistd.h>
#include "agent/cli/cluster/commands.hpp"
#include "agent/cli/cluster/founding.hpp"
#include "agent/cli/confirm.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/operator/restore_report.hpp"
#include "core/server/archive/restored_jobs.hpp"
#include "core/server/founding/stored_state.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/generation.hpp"
#include "core/trust/start.hpp"
#include "io-real/net/http/peer_chain.hpp"

namespace agent::cli::cluster {
namespace {

using core::server::Backup;

std::expected<Backup, std::string> read_backup(Call& call, const std::string& path) {
  const auto file = open_packed_file(call.io(), path);
  auto backup = file ? core::server::open_backup(*file, {call.io().now()}) : std::unexpected(file.error());
  if (!backup) return std::unexpected(path + ": " + backup.error());
  return backup;
}

std::expected<core::state::State, std::string> read_own_state(const Machine& machine) {
  auto state = core::server::stored_state(read_directory(machine.server_dir() + "/raft/wal"),
                                          read_directory(machine.server_dir() + "/raft/snapshots"));
  if (!state) return std::unexpected(fmt::format("read {}: {}", machine.server_dir(), state.error()));
  return state;
}

std::expected<Backup, std::string> own_state_as_backup(Call& call, const Machine& machine) {
  const auto state = read_own_state(machine);
  if (!state) return std::unexpected(state.error() + ". Use another server, or `nomad cluster restore`");
  if (core::trust::trust_of(*state) == nullptr)
    return std::unexpected(
        "this machine has no server state. Run this on a server that has survived, or use `nomad cluster restore`");
  const auto archive = core::server::archive_of(*state, {call.io().now()});
  return archive ? core::server::open_backup(*archive, {call.io().now()}) : std::unexpected(archive.error());
}

std::string summary_of(const Backup& backup) {
  const std::size_t jobs = backup.restored.job_count();
  return fmt::format("{}, index {}, with {} job{} and {} machine{}",
                     core::trust::generation_name(backup.trust.generation), backup.index, jobs, jobs == 1 ? "" : "s",
                     backup.members.size(), backup.members.size() == 1 ? "" : "s");
}

// An address may belong to another cluster by now, whose leader means nothing here.
bool has_own_leader(Api& api, const Backup& backup) {
  const auto leader = api.get("/v1/status/leader");
  if (!leader || text(*leader).empty()) return false;
  const auto about = api.get("/v1/cluster/ca");
  if (!about) return about.error().status != 400;
  return std::ranges::any_of(items(*about, "Authorities"), [&](const Json& one) {
    return std::ranges::count(backup.trust.authorities, text(one, "Certificate"),
                              &core::model::CertificateAuthority::certificate) != 0;
  });
}

// Fails if an agent of the cluster has a leader. Returns the certificates of those that run.
std::expected<std::vector<std::string>, std::string> ask_witnesses(Call& call, const Machine& machine,
                                                                   const Backup& backup) {
  std::vector<std::string> chains;
  for (const std::string& address : core::server::witnesses(backup, machine.credentials())) {
    const auto parsed = core::Address::parse(address);
    std::string chain = parsed ? io_real::net::http::peer_chain(*parsed) : "";
    if (chain.empty()) continue;
    chains.push_back(std::move(chain));
    // Nothing secret is sent, and the answer can only prevent the recovery.
    Api api(call.io(), {.address = "https://" + address,
                        .tls = {.skip_verify = true},
                        .patience = std::chrono::seconds(2),
                        .is_direct = true});
    if (has_own_leader(api, backup))
      return std::unexpected(fmt::format(
          "the agent at {} has a leader, so this would create a second cluster. To take a running cluster back to a "
          "backup, use `nomad operator snapshot restore`. To try a backup beside it, use `nomad cluster restore "
          "-new-cluster`",
          address));
  }
  return chains;
}

// Changes nothing but for creating a key.
std::expected<core::server::Founder, std::string> prepare_founder(Call& call, Machine& machine, const Backup& backup) {
  auto chains = ask_witnesses(call, machine, backup);
  const Done has_address = chains ? machine.take_address() : std::unexpected(chains.error());
  auto founder = has_address ? founder_of(call, machine) : std::unexpected(has_address.error());
  if (founder) founder->witnessed = std::move(*chains);
  return founder;
}

// Returns what the restored cluster would lack, or "".
std::string loss_by_restore(const Machine& machine, const core::server::Founder& founder, const Backup& backup) {
  const auto own = read_own_state(machine);
  if (!own) return "this machine's own state may be newer than the backup, but cannot be compared: " + own.error();
  if (core::server::is_newer_than(*own, backup))
    return fmt::format(
        "this machine's own state is newer than the backup (index {} against {}). The restored cluster lacks\n"
        "what was written since. To keep that, use `nomad cluster recover` instead.",
        own->index(), backup.index);
  const std::uint64_t newest = core::server::newest_generation(founder, backup);
  if (newest == backup.trust.generation.number) return "";
  return fmt::format(
      "the cluster has reached generation {} since this backup. The restored cluster lacks what was written there,\n"
      "and its servers will stop. If one of them has survived, use `nomad cluster recover` there instead.",
      newest);
}

// Only a server that this machine's CA verifies is believed. Without an answer, the agent finds out later.
bool is_former_member(Call& call, const Machine& machine) {
  const core::trust::Credentials& own = *machine.credentials();
  for (const core::trust::TrustedServer& server : own.servers) {
    if (server.key_id == own.key_id) continue;
    Api api(call.io(), {.address = "https://" + server.http_address,
                        .tls = {.ca_file = machine.path(core::trust::authorities_file),
                                .server_name = core::trust::role_name(true, own.region)},
                        .patience = std::chrono::seconds(2),
                        .is_direct = true});
    if (const auto found = api.get("/v1/cluster/credentials/" + own.key_id); found || found.error().status == 404)
      return !found;
  }
  return false;
}

// Requires a stopped agent.
Done take_over(Call& call, Machine& machine, const core::server::Founder& founder, Backup backup, const char* command) {
  std::vector<std::string> others;
  for (const core::model::ClusterMember& member : backup.members) {
    const bool is_replaced = core::server::replaces(founder, member);
    if (member.server && !is_replaced) others.push_back(member.name);
    if (is_replaced && member.key_id != founder.member.key_id)
      call.output(fmt::format("This machine takes the place of {}, whose key is revoked", member.name));
  }
  const Json report = core::server::restore_report(backup.doubtful_rows);
  auto founded = core::server::begin_generation(founder, std::move(backup));
  if (!founded) return std::unexpected(founded.error());
  const std::string generation = core::trust::generation_name(founded->generation);
  if (Done stored = store_founded(call, machine, std::move(*founded), command); !stored) return stored;
  call.output(
      fmt::format("\nThis machine is the only server of {}. All earlier join tokens are revoked.\nClients stop and "
                  "delete the allocations that its state does not know.",
                  generation));
  if (!others.empty())
    call.output(fmt::format(
        "The other servers ({}) stop writing when they meet it. Until then a majority of them can accept writes,\n"
        "which this cluster will not have. Run `nomad cluster rejoin` on each one that returns.",
        join(others, ", ")));
  call.output("Remove machines that are gone with `nomad cluster leave NAME`, also any that you had removed before.");
  print_restore_report(call, report);
  return start_and_invite(call, machine);
}

// Without a terminal there is nobody to ask, and a script of an earlier release must go on.
std::optional<int> stopped_by_operator(Call& call, bool is_confirmed, const std::string& warning) {
  call.warn(warning);
  if (is_confirmed || ::isatty(STDIN_FILENO) == 0) return std::nullopt;
  return refused(call, "Continue? [y/N]", "Nothing was changed");
}

Done restore_copy(Call& call, Machine& machine, Backup backup) {
  if (machine.credentials())
    return std::unexpected("this machine belongs to a cluster. Use another one, or run `nomad cluster reset` first");
  if (Done unused = machine.require_unused(); !unused) return unused;
  const auto founder = founder_of(call, machine);
  const Json report = core::server::restore_report(backup.doubtful_rows);
  auto founded = founder ? core::server::found_copy(*founder, std::move(backup)) : std::unexpected(founder.error());
  if (!founded) return std::unexpected(founded.error());
  if (Done stored = store_founded(call, machine, std::move(*founded), "restore"); !stored) return stored;
  call.output(
      "\nThis is a new cluster with its own CA. It cannot reach or disturb the machines of the backup. But it runs "
      "the\n"
      "backup's jobs, with their secrets, and accepts its ACL tokens.");
  print_restore_report(call, report);
  return start_and_invite(call, machine);
}

}  // namespace

int restore(Call& call) {
  Machine machine(call, true);
  bool only_checks = false;
  bool is_copy = false;
  bool is_confirmed = false;
  call.flags.add("check", only_checks, "Only prove that the backup can be restored. Changes nothing.")
      .add("new-cluster", is_copy, "Create a separate cluster with the backup's jobs and data, as for a drill.")
      .add("yes", is_confirmed, "Do not ask before replacing a newer state.");
  if (!call.parse_one("<file>")) return call.exit();
  const std::string& path = call.args[0];
  auto backup = read_backup(call, path);
  if (!backup) return exit_code(call, std::unexpected(backup.error()));
  if (only_checks) {
    const std::string summary = summary_of(*backup);
    const Done works = core::server::try_backup(std::move(*backup), {call.io().now()});
    if (works) call.output(fmt::format("{} can be restored: {}", path, summary));
    return exit_code(call, works ? works : std::unexpected(path + ": " + works.error()));
  }
  if (const Done read = machine.read(); !read) return exit_code(call, read);
  if (is_copy) return exit_code(call, restore_copy(call, machine, std::move(*backup)));
  for (const core::model::ClusterMember& member : backup->members)
    if (member.server) machine.prefer(member.rpc_address);  // where the clients look for a server
  if (machine.credentials() && !core::server::is_of_cluster(*machine.credentials(), *backup))
    return call.fail("Error: " + path +
                     " is from another cluster than this machine; to use it anyway, run `nomad cluster reset` first");
  const auto founder = prepare_founder(call, machine, *backup);
  if (!founder) return call.fail("Error: " + founder.error());
  if (const std::string loss = loss_by_restore(machine, *founder, *backup); !loss.empty())
    if (const auto code = stopped_by_operator(call, is_confirmed, "Warning: " + loss)) return *code;
  const Done stopped = machine.stop();
  return exit_code(call, stopped ? take_over(call, machine, *founder, std::move(*backup), "restore") : stopped);
}

int recover(Call& call) {
  Machine machine(call, true);
  bool is_confirmed = false;
  call.flags.add("yes", is_confirmed, "Do not ask for confirmation.");
  if (!call.parse_flags_only()) return call.exit();
  if (const Done read = machine.read(); !read) return exit_code(call, read);
  if (!machine.credentials()) return call.fail("Error: this machine is not in a managed cluster");
  auto own = own_state_as_backup(call, machine);
  const auto founder = own ? prepare_founder(call, machine, *own) : std::unexpected(own.error());
  if (!founder) return call.fail("Error: " + founder.error());
  if (const auto code = stopped_by_operator(
          call, is_confirmed,
          fmt::format("This machine's state ({}) becomes the cluster's.\nWrites that reached only other servers are "
                      "lost. If several have survived, use the one with the highest index.",
                      summary_of(*own))))
    return *code;
  const Done stopped = machine.stop();
  // The agent may have written more until it stopped.
  own = stopped ? own_state_as_backup(call, machine) : std::unexpected(stopped.error());
  return exit_code(call,
                   own ? take_over(call, machine, *founder, std::move(*own), "recover") : std::unexpected(own.error()));
}

int rejoin(Call& call) {
  Machine machine(call, false);
  bool is_confirmed = false;
  call.flags.add("yes", is_confirmed, "Do not ask if this server has not met a newer generation yet.");
  if (!call.parse_flags_only()) return call.exit();
  if (const Done read = machine.read(); !read) return exit_code(call, read);
  if (!machine.credentials() || !machine.credentials()->server)
    return call.fail("Error: this machine is not a server of a managed cluster");
  if (is_former_member(call, machine))
    return call.fail(
        "Error: this machine is no member of the cluster any more. Run `nomad cluster reset`, which deletes its state, "
        "and then `nomad cluster join -server`");
  const auto& start = machine.config().managed_start;
  const bool is_superseded = start != nullptr && !start->superseded.empty();
  if (!is_confirmed && !is_superseded && file_exists({}, machine.server_dir()))
    if (const auto code = refused(call,
                                  "This server has not met a newer generation of the cluster, so the others may need "
                                  "its state. Give that up? [y/N]",
                                  "Nothing was changed"))
      return *code;
  const auto own = machine.request(true, "", std::nullopt);
  Done done = own ? machine.stop() : std::unexpected(own.error());
  if (done) done = move_state_aside(call, machine, "rejoin");
  const auto runs = done ? machine.start() : std::unexpected(done.error());
  if (runs && *runs) call.output(fmt::format("\n{} is a server again.", machine.credentials()->name));
  return exit_code(call, runs ? Done() : std::unexpected(runs.error()));
}

}  // namespace agent::cli::cluster
