// Manages the CSI volume mounts of this node's allocations. A volume is claimed, staged and published when a task first
// needs it, and unpublished and unstaged when the allocation ends.
//
// Invariants: a mount is persisted before the plugin is called, so a restarted agent can undo it; a plugin gets one
// call at a time per volume; the last mount that uses a staging path unstages it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>
#include "core/base/function_ref.hpp"
#include "core/client/servers/server_link.hpp"
#include "core/client/stored.hpp"
#include "core/client/volumes/csi_plugins.hpp"
#include "core/client/volumes/programs.hpp"
#include "core/client/volumes/records.hpp"

namespace core::client {

class CsiMounts {
 public:
  /// The progress of a mount.
  struct Status {
    std::string path;     // host path; empty until the volume is mounted
    std::string problem;  // the error, if the mount keeps failing
    bool failed = false;  // the mount has failed permanently
  };

  CsiMounts(const VolumeSettings& settings, Calls& calls, const ServerLink& link, VolumeRecords& records)
      : settings_(settings), link_(link), records_(records), calls_(calls) {}

  void restore(const std::vector<StoredMount>& stored);
  /// Requests the mount and returns its status. Call again when take_changed() lists the allocation.
  Status want(const model::Allocation& alloc, const std::string& volume_id, const model::VolumeRequest& request);
  /// Unmounts the volumes of allocations whose tasks have all ended.
  void release(base::FunctionRef<bool(const std::string& alloc_id)> has_ended);
  /// Asks again for the claims of the allocation's mounted volumes, which a snapshot restore may have discarded.
  void confirm_claims(const std::string& alloc_id);
  /// Starts the work that is due.
  void advance(Turn& turn, const CsiPlugins& plugins);
  Instant deadline() const;

  /// Returns the reason why the allocation's volume claims cannot be released yet, or "" if they can be.
  std::string still_mounted(const std::string& alloc_id) const;
  /// Returns the allocations that still need the plugin for unmounting, except those whose unmount has already failed.
  std::vector<std::string> users_of(const std::string& plugin_id) const;
  /// Returns the encoded NodeExpandVolume request, or nullopt if the allocation has not mounted the volume.
  std::optional<std::string> expand_request(const std::string& alloc_id, const model::CsiVolume& volume,
                                            const RunningPlugin& plugin) const;
  std::vector<StoredMount> stored() const;
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }

 private:
  /// The phases of a mount, in order. No work runs in `restored`, `mounted` or `failed`.
  enum class Phase {
    restored,
    claim,
    make_folders,
    stage,
    publish,
    mounted,
    failed,
    unpublish,
    unstage,
    remove_folders,
    gone
  };
  struct Mount {
    StoredMount stored;  // `plugin_id` is empty until the claim is granted
    Phase phase = Phase::restored;
    model::VolumeRequest request;
    std::shared_ptr<const model::CsiVolume> volume;  // from the claim response
    std::uint64_t record = 0;                        // the mount waits until VolumeRecords::saved reaches this number
    parts::Ticket claim;                             // the last claim call
    bool has_work = false;                           // a helper program is running
    bool is_for_stopped = false;                     // only a poststop task still needs it
    bool is_released = false;                        // its allocation has ended
    bool is_claim_unconfirmed = false;               // the servers may have lost the claim
    std::optional<Instant> retry_at;
    std::int32_t failures = 0;  // failures in the current phase
    std::string problem;
  };
  void enter(Mount& mount, Phase phase);
  void note_failure(Turn& turn, Mount& mount, const std::string& why);
  void start_work(Turn& turn, Mount& mount, const RunningPlugin* plugin);
  void ask_for_claim(Turn& turn, Mount& mount);
  void claim_answered(Turn& turn, Mount& mount, const wire::rpc::Body& body);
  void run(Turn& turn, Mount& mount, world::RunProgram program);
  void ran(Turn& turn, Mount& mount, const world::ProgramRan& answer);
  static world::RunProgram program_of(const Mount& mount, const RunningPlugin& plugin);
  /// True if the predicate `is` returns true for another mount of the same volume.
  bool any_other(const Mount& mount, const std::function<bool(const Mount&)>& is) const;

  const VolumeSettings& settings_;
  const ServerLink& link_;
  VolumeRecords& records_;
  Calls::Owner calls_;
  /// A mount is erased only when it has no pending call, because callbacks hold a reference to it.
  std::map<std::pair<std::string, std::string>, Mount> mounts_;  // by allocation ID and volume ID
  std::set<std::string> changed_;                                // allocation IDs
};

}  // namespace core::client
