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
#include "core/client/stored.hpp"
#include "core/client/volumes/csi_plugins.hpp"
#include "core/client/volumes/turn.hpp"

namespace core::client {

class CsiMounts {
 public:
  /// How far a mount is.
  struct Status {
    std::string path;     // on the host; empty: it is not mounted
    std::string problem;  // what has held it up for a while
    bool failed = false;  // for good
  };
  /// Sends the question for a claim to a server.
  using AskForClaim = std::function<wire::rpc::CallId(const StoredMount&)>;

  void restore(const std::vector<StoredMount>& stored);
  /// A task needs the volume. Ask again when take_changed() names its allocation.
  Status want(const VolumeSettings& settings, const model::Allocation& alloc, const std::string& volume_id,
              const model::VolumeRequest& request);
  /// Undoes the mounts of the allocations of which no task runs any more.
  void release(const std::function<bool(const std::string& alloc_id)>& has_ended);
  void advance(VolumeTurn& turn, const CsiPlugins& plugins, const AskForClaim& ask);
  /// Each is false when the answer was to none of our questions.
  bool claim_answered(VolumeTurn& turn, const Replied& reply);
  bool ran(VolumeTurn& turn, const world::ProgramRan& ran);
  Instant deadline() const;

  bool empty() const { return mounts_.empty(); }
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
    std::optional<wire::rpc::CallId> call;
    std::optional<world::WorkToken> work;
    std::optional<Instant> retry_at;
    std::int32_t failures = 0;  // in this phase
    std::string problem;
  };
  void enter(Mount& mount, Phase phase);
  void note_failure(VolumeTurn& turn, Mount& mount, const std::string& why);
  void start_work(VolumeTurn& turn, Mount& mount, const RunningPlugin* plugin);
  static world::RunProgram program_of(VolumeTurn& turn, const Mount& mount, const RunningPlugin& plugin);
  /// Whether another mount of the same volume is like that.
  bool any_other(const Mount& mount, const std::function<bool(const Mount&)>& is) const;

  std::map<std::pair<std::string, std::string>, Mount> mounts_;  // by allocation ID and volume ID
  std::set<std::string> changed_;                                // allocation IDs
};

}  // namespace core::client
