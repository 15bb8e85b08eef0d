// The CSI volumes of this node's allocations: claimed, staged and published when a task first needs one, unpublished
// and unstaged when the allocation has ended.
//
// Invariants: a mount is on the disk before a plugin is asked for it, so a later life of the agent undoes it; a plugin
// gets one call at a time for a volume; a staging path is unstaged by the last mount that uses it.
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
  /// How far a mount is.
  struct Status {
    std::string path;     // on the host; empty: it is not mounted
    std::string problem;  // what has held it up for a while
    bool failed = false;  // for good
  };

  CsiMounts(const VolumeSettings& settings, Calls& calls, const ServerLink& link, VolumeRecords& records)
      : settings_(settings), link_(link), records_(records), calls_(calls) {}

  void restore(const std::vector<StoredMount>& stored);
  /// A task needs the volume. Ask again when take_changed() names its allocation.
  Status want(const model::Allocation& alloc, const std::string& volume_id, const model::VolumeRequest& request);
  /// Undoes the mounts of the allocations of which no task runs any more.
  void release(base::FunctionRef<bool(const std::string& alloc_id)> has_ended);
  /// Starts the work that is due.
  void advance(Turn& turn, const CsiPlugins& plugins);
  Instant deadline() const;

  /// Why the allocation's claims cannot be released yet; empty when they can.
  std::string still_mounted(const std::string& alloc_id) const;
  /// The allocations that will need the plugin to unmount, but for those for which it has failed already.
  std::vector<std::string> users_of(const std::string& plugin_id) const;
  /// The encoded NodeExpandVolume request for an allocation's mount. Nothing: the volume is not mounted for it.
  std::optional<std::string> expand_request(const std::string& alloc_id, const model::CsiVolume& volume,
                                            const RunningPlugin& plugin) const;
  std::vector<StoredMount> stored() const;
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }

 private:
  /// What is done next, in this order. Nothing is done for a mount that is `restored`, `mounted` or `failed`.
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
    std::shared_ptr<const model::CsiVolume> volume;  // as granted
    std::uint64_t record = 0;                        // the change that has to be saved first
    parts::Ticket claim;                             // the last call for it
    bool has_work = false;                           // a program runs for it
    bool is_released = false;                        // its allocation has ended
    std::optional<Instant> retry_at;
    std::int32_t failures = 0;  // in this phase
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
  /// Whether another mount of the same volume is like that.
  bool any_other(const Mount& mount, const std::function<bool(const Mount&)>& is) const;

  const VolumeSettings& settings_;
  const ServerLink& link_;
  VolumeRecords& records_;
  Calls::Owner calls_;
  /// One is erased only when no call is open for it.
  std::map<std::pair<std::string, std::string>, Mount> mounts_;  // by allocation ID and volume ID
  std::set<std::string> changed_;                                // allocation IDs
};

}  // namespace core::client
