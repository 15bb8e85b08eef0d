// operator raft info, logs, state, peers-json: a server's data directory, read while no agent runs on it.
//
// They read what this program writes: the write-ahead log and the snapshots of core/storage, where HashiCorp's Nomad
// has a BoltDB file. Nothing is written, not even what a server that starts would mend.
#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/operator/state_json.hpp"
#include "core/base/address.hpp"
#include "core/server/founding/stored_state.hpp"
#include "core/server/start/peers_file.hpp"
#include "core/storage/frame.hpp"
#include "core/storage/snapshots.hpp"
#include "core/storage/wal.hpp"

namespace agent::cli {
namespace {

namespace raft = core::raft;

struct DataDirectory {
  std::string path;  // of the folder "raft"
  std::string server_id;
  raft::Restored log;
  raft::SnapshotRef snapshot;
  std::vector<std::string> notes;

  raft::Index first() const { return log.base.index.next(); }
  raft::Index last() const { return {log.base.index.value + log.entries.size()}; }
};

// An agent's data directory, its "server" folder, or the folder "raft" itself, as one has it at hand.
std::optional<std::string> raft_folder(const std::string& given) {
  for (const char* below : {"", "/raft", "/server/raft"})
    if (std::error_code ignored; std::filesystem::is_directory(given + below + "/wal", ignored)) return given + below;
  return std::nullopt;
}

std::expected<DataDirectory, std::string> open_directory(const std::string& given) {
  const auto folder = raft_folder(given);
  if (!folder)
    return std::unexpected(
        fmt::format("no Raft log found in {}: expected a \"wal\" directory there, in {}/raft or in {}/server/raft",
                    given, given, given));
  DataDirectory out{.path = *folder, .server_id = {}, .log = {}, .snapshot = {}, .notes = {}};
  core::storage::SnapshotStore store({.directory = *folder + "/snapshots"});
  auto snapshots = store.recover(read_directory(*folder + "/snapshots"));
  if (!snapshots) return std::unexpected(snapshots.error());
  out.snapshot = snapshots->snapshot;
  core::storage::Wal wal({.directory = *folder + "/wal"});
  auto log = wal.recover(read_directory(*folder + "/wal"));
  if (!log) return std::unexpected(log.error().text(*folder + "/wal"));
  out.log = std::move(log->state);
  out.notes = std::move(log->notes);
  out.notes.insert(out.notes.end(), snapshots->notes.begin(), snapshots->notes.end());
  if (auto id = read_file({}, *folder + "/../node-id")) out.server_id = id->substr(0, id->find('\n'));
  // A configuration that an operator forced upon this server counts in place of what its log holds.
  std::optional<raft::SnapshotMeta> meta;
  if (out.snapshot) meta = out.snapshot->meta;
  if (const auto forced = read_file({}, *folder + "/" + core::server::recovery_file)) {
    const auto recovery = core::server::read_recovery(*forced);
    if (!recovery)
      return std::unexpected(fmt::format("{}/{}: {}", *folder, core::server::recovery_file, recovery.error()));
    core::server::apply_recovery(*recovery, out.log.entries, meta);
  }
  out.log.snapshot = meta;
  return out;
}

/// What one command has to say before its own words.
std::expected<DataDirectory, int> opened(Call& call) {
  if (!call.parse()) return std::unexpected(call.exit());
  if (call.args.size() != 1) return std::unexpected(call.usage("This command takes one argument: <path>"));
  auto directory = open_directory(call.args[0]);
  if (!directory) return std::unexpected(call.fail("Error reading the data directory: " + directory.error()));
  for (const std::string& note : directory->notes) call.error("Note: " + note);
  return std::move(*directory);
}

/// The latest configuration of the log, committed or not.
raft::Configuration latest_configuration(const DataDirectory& directory) {
  raft::Configuration out;
  if (directory.log.snapshot) out = directory.log.snapshot->configuration;
  for (const raft::Entry& entry : directory.log.entries)
    if (entry.kind == raft::EntryKind::configuration)
      if (auto configuration = raft::decode_configuration(entry.bytes())) out = std::move(*configuration);
  return out;
}

}  // namespace

int raft_info(Call& call) {
  bool verbose = false;
  call.flags.add("verbose", verbose, "Also show the term, vote, snapshot and servers.");
  const auto directory = opened(call);
  if (!directory) return directory.error();
  // Nomad's four lines.
  call.output(fmt::format("path:        {}\nlength:      {}\nfirst index: {}\nlast index:  {}", directory->path,
                          directory->log.entries.size(), directory->first().value, directory->last().value));
  if (!verbose) return 0;
  const raft::HardState& hard = directory->log.hard_state;
  std::vector<Row> rows{{"format", fmt::format("write-ahead log of segments, version {}", core::storage::wal_version)},
                        {"server id", directory->server_id},
                        {"current term", std::to_string(hard.term.value)},
                        {"voted for", hard.vote.value_or("")}};
  if (directory->snapshot) {
    rows.push_back({"snapshot index", std::to_string(directory->snapshot->meta.index.value)});
    rows.push_back({"snapshot term", std::to_string(directory->snapshot->meta.term.value)});
    rows.push_back({"snapshot size", std::to_string(directory->snapshot->bytes())});
  }
  std::string servers;
  for (const raft::Server& server : latest_configuration(*directory).servers)
    servers += fmt::format("{}{} at {}{}", servers.empty() ? "" : ", ", server.id, server.address,
                           server.suffrage == raft::Suffrage::voter ? "" : " (non-voter)");
  rows.push_back({"servers", servers});
  call.output("\n" + format_pairs(rows));
  return 0;
}

int raft_logs(Call& call) {
  bool indented = false;
  call.flags.add("pretty", indented, "Indent the JSON of each entry.");
  const auto directory = opened(call);
  if (!directory) return directory.error();
  // One entry after the other, a line each unless indented, so that a log of any size can be read.
  for (const raft::Entry& entry : directory->log.entries)
    call.output(indented ? pretty(entry_json(entry)) : boost::json::serialize(entry_json(entry)));
  return 0;
}

int raft_migrate_backend(Call& call) {
  bool yes = false;
  call.flags.add("yes", yes, "Ignored, because this command changes nothing and never prompts.");
  const auto directory = opened(call);
  if (!directory) return directory.error();
  call.output(fmt::format("Nothing to migrate: {} already has a write-ahead log, up to index {}.", directory->path,
                          directory->last().value));
  return 0;
}

int raft_state(Call& call) {
  std::int64_t last_index = 0;
  call.flags.add("last-index", last_index,
                 "Apply the log only up to this index. By default all entries are applied, even if the last ones were "
                 "not committed.");
  const auto directory = opened(call);
  if (!directory) return directory.error();
  const std::uint64_t applied = directory->snapshot ? directory->snapshot->meta.index.value : 0;
  const auto wanted = static_cast<std::uint64_t>(std::max<std::int64_t>(0, last_index));
  if (wanted != 0 && (wanted < applied || wanted > directory->last().value))
    return call.fail(fmt::format("Invalid -last-index value {}: this directory has indexes from {} to {}", wanted,
                                 std::max<std::uint64_t>(applied, 1), directory->last().value));
  const auto state = core::server::replay_log(directory->snapshot, directory->log.entries, wanted);
  if (!state) return call.fail("Error reading " + state.error());
  call.output(pretty(state_json(*state)));
  return 0;
}

int raft_peers_json(Call& call) {
  std::vector<std::string> keep, addresses;
  call.flags.add("keep", keep, "ID of a server to keep. Can be repeated. By default all servers are kept.", "id");
  call.flags.add("address", addresses, "New address of a server. Can be repeated.", "id=ip:port");
  const auto directory = opened(call);
  if (!directory) return directory.error();
  raft::Configuration configuration = latest_configuration(*directory);
  if (configuration.servers.empty())
    return call.fail(
        fmt::format("the Raft log in {} lists no servers: this server was never part of a cluster", directory->path));
  std::string known;
  for (const raft::Server& server : configuration.servers) known += (known.empty() ? "" : ", ") + server.id;
  for (const std::string& id : keep)
    if (!configuration.contains(id))
      return call.fail(fmt::format("Invalid -keep value {}: expected one of {}", agent::cli::quoted(id), known));
  for (const std::string& given : addresses) {
    const auto equals = given.find('=');
    const std::string id = given.substr(0, equals);
    if (equals == std::string::npos || !configuration.contains(id) || !core::Address::parse(given.substr(equals + 1)))
      return call.fail(fmt::format("Invalid -address value {}: expected ID=IP:PORT, where ID is one of {}",
                                   agent::cli::quoted(given), known));
    for (raft::Server& server : configuration.servers)
      if (server.id == id) server.address = given.substr(equals + 1);
  }
  if (!keep.empty())
    std::erase_if(configuration.servers,
                  [&](const raft::Server& server) { return std::ranges::find(keep, server.id) == keep.end(); });
  if (const std::string wrong = raft::why_invalid(configuration); !wrong.empty())
    return call.fail("invalid Raft configuration: " + wrong);
  call.output(core::server::write_peers(configuration));
  return 0;
}

}  // namespace agent::cli
