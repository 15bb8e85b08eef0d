// The client's folder on the disk: its ids, its allocations and how their tasks are (stored.hpp).
//
// A file is replaced as a whole: written beside, synced, renamed. So after a power loss it is the old one or the
// new one. What cannot be read is told and left out; it never stops the client.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/calls.hpp"
#include "core/client/stored.hpp"

namespace core::client {

/// May `id` be part of a file's name? Ids come from servers.
bool is_file_safe(std::string_view id);

/// All that was found. Tasks without their allocation are left out.
struct StoredState {
  std::string node_id;  // empty: none yet
  std::string secret_id;
  std::string identity;  // of the node; empty: none yet
  std::map<std::string, StoredAlloc> allocs;
  std::map<std::string, StoredTasks> tasks;
  StoredMetadata metadata;
  StoredVolumes volumes;
  std::string consul_tokens;         // as ConsulLogins has written them
  std::string service_attributes;    // encoded by ServiceAttributes
  WallTime heartbeat_due;            // as last noted by Disconnect; not set: never
  bool is_foreign = false;           // the folder is that of a client of HashiCorp's Nomad
  std::vector<std::string> refused;  // "tasks-...: truncated at byte 12"
  std::string dns_services{};        // encoded by DnsCatalog
  std::string devices{};             // encoded by KnownDevices
  std::string cloud_attributes{};    // encoded by CloudAttributes
  std::string origins{};             // encoded by Origins
};
StoredState load_state(const world::DirectoryRead& read);

/// A change of the folder. It is durable once the disk has answered without an error.
struct StoreChange {
  std::string what;  // for operators: "the node's IDs"
  std::vector<world::DiskOp> ops;
};

class Store {
 public:
  using Hooks = parts::Hooks<>;

  /// An empty `state_dir` keeps nothing.
  explicit Store(const Config& config) : directory_(config.state_dir) {}
  bool keeps() const { return !directory_.empty(); }
  const std::string& directory() const { return directory_; }

  /// Only for a store that keeps. `then` hears the disk's error, or "", however long that takes.
  using Then = std::function<void(Turn&, const std::string& error)>;
  void write(Turn& turn, Calls::Owner& owner, StoreChange change, Then then) const;

  /// Syncs what was read: an earlier process may have put it there and not have lived to sync the names, and then it is
  /// gone with the power. (The contents are synced before they get their names.)
  StoreChange settle() const;
  StoreChange put_ids(const std::string& node_id, const std::string& secret_id) const;
  StoreChange put_identity(const std::string& identity) const;
  StoreChange put_metadata(const StoredMetadata& metadata) const;
  StoreChange put_volumes(const StoredVolumes& volumes) const;
  StoreChange put_consul_tokens(std::string tokens) const;
  StoreChange put_service_attributes(std::string attributes) const;
  StoreChange put_dns_services(std::string services) const;
  StoreChange put_cloud_attributes(std::string attributes) const;
  StoreChange put_devices(std::string devices) const;
  StoreChange put_origins(std::string origins) const;
  /// Writes and removes a file, to learn whether the disk works.
  StoreChange probe() const;
  StoreChange put_heartbeat_due(WallTime due) const;
  /// `alloc` may be null: the one on the disk stays.
  StoreChange put(const std::string& alloc_id, const model::Allocation* alloc, const StoredTasks& tasks) const;
  StoreChange forget_alloc(const std::string& alloc_id) const;

  /// How the writes fare, for DiskWatch.
  struct Progress {
    std::uint64_t sent = 0;
    std::uint64_t done = 0;  // the disk works in order, so this includes earlier writes whose callers have gone
    std::uint64_t failed = 0;
    Instant moved_at;  // when a write last ended, or found the disk idle
  };
  const Progress& progress() const { return progress_; }

 private:
  void sync_parents(std::vector<world::DiskOp>& ops) const;
  void replace(std::vector<world::DiskOp>& ops, const std::string& name, std::string bytes) const;

  std::string directory_;
  mutable Progress progress_;
};

}  // namespace core::client
