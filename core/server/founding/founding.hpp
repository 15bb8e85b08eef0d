// The decisions of `nomad cluster init`, `restore` and `recover`. They build the first server's state before it starts,
// so it never listens without ACLs, and no client meets a cluster that lacks its allocations.
//
//   init                  found_cluster(founder, settings)
//   restore               open_backup(file), then begin_generation()
//   restore -new-cluster  open_backup(file), then found_copy()
//   recover               open_backup(archive_of(stored_state(...))), then begin_generation()
//
// Before begin_generation(), the caller makes sure that no agent at witnesses() knows a leader of this cluster. It then
// stops the agent, moves the `server` folder aside, and writes the files of Founded.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "core/server/archive/gzip_reader.hpp"
#include "core/state/state.hpp"
#include "core/trust/credentials.hpp"

namespace core::server {

/// The machine that becomes the only server.
struct Founder {
  model::ClusterMember member;  // from trust::read_join_request()
  std::string secret;           // 32 unpredictable bytes
  WallTime now;
  std::optional<trust::Credentials> credentials{};  // that it has stored
  std::string node_id{};                            // that its client has stored
  std::vector<std::string> witnessed{};             // the certificate chains that the agents at witnesses() have shown
};

struct Founded {
  trust::Credentials credentials;  // to store with trust::files_of()
  std::string gossip_key;          // to store in trust::gossip_key_file
  std::string token;               // the management token for the machine's CLI
  std::string server_id;           // to store in `server/node-id`
  world::FileContents snapshot;    // to store in `server/raft/snapshots`
  model::ClusterGeneration generation;
};

/// A managed cluster's backup, decoded and restored into an empty state.
struct Backup {
  state::State restored;  // without the CAs, members and join tokens
  model::ClusterTrust trust;
  std::vector<model::ClusterMember> members;
  std::uint64_t index = 0;                      // of the saved state
  std::vector<state::Touched> doubtful_rows{};  // for restore_report()
};

/// `settings` has the region, the certificates' lifetime and their extra names.
std::expected<Founded, std::string> found_cluster(const Founder& founder, model::ClusterTrust settings);

std::expected<Backup, std::string> open_backup(const PackedBytes& archive, WallTime now);
/// Whether the machine with these credentials is, or was, a member of the backup's cluster.
bool is_of_cluster(const trust::Credentials& credentials, const Backup& backup);
/// Whether a server's own state has writes that the backup lacks.
inline bool is_newer_than(const state::State& own, const Backup& backup) { return own.index() > backup.index; }
/// The HTTP addresses of the agents that would know of a leader: the servers, and some clients, which follow servers
/// that have moved.
std::vector<std::string> witnesses(const Backup& backup, const std::optional<trust::Credentials>& credentials);

/// The highest generation of the backup's cluster that the founder knows of. The new one is the next.
std::uint64_t newest_generation(const Founder& founder, const Backup& backup);
/// Whether the founder takes this member's place: it has its key or name, or is a new machine at its address.
bool replaces(const Founder& founder, const model::ClusterMember& other);
/// Continues the backup's cluster.
std::expected<Founded, std::string> begin_generation(const Founder& founder, Backup backup);
/// Creates a cluster with the backup's jobs and data, but with its own CA and no other member. The two never meet.
std::expected<Founded, std::string> found_copy(const Founder& founder, Backup backup);
/// Goes through a restore on an imaginary machine, and opens the snapshot with which its server would start.
std::expected<void, std::string> try_backup(Backup backup, WallTime now);

}  // namespace core::server
