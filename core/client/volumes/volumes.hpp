// The client part for dynamic host volumes, CSI plugins and CSI mounts. Persists them in one file, adds them to the
// node, and serves the leader's volume RPCs. Emits VolumesChanged when a change may affect tasks.
#pragma once

#include <functional>
#include <string>

#include "core/base/function_ref.hpp"
#include "core/client/store.hpp"
#include "core/client/volumes/csi_mounts.hpp"
#include "core/client/volumes/host_volumes.hpp"

namespace core::client {

class Volumes {
 public:
  Volumes(const Config& config, Calls& calls, const Store& store, LocalNode& node, const ServerLink& link);

  using Hooks = parts::Hooks<parts::Timer, ClientStarted, VolumeCalled, LookAtHostAgain, AllocReportLost>;
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const VolumeCalled& called);
  void on(Turn& turn, const LookAtHostAgain&);
  void on(Turn&, const AllocReportLost& lost) { mounts_.confirm_claims(lost.alloc_id); }
  void wake(Turn& turn);
  Instant deadline() const;

  // Accessors for task steps.
  const HostVolumes& host() const { return host_; }
  CsiPlugins& plugins() { return plugins_; }
  CsiMounts& mounts() { return mounts_; }
  /// Removes the socket of a stopped plugin, even if its allocation is removed in the meantime.
  void remove_plugin_socket(Turn& turn, const std::string& socket);

  /// Unmounts the volumes of allocations whose tasks have all ended.
  void release_mounts(base::FunctionRef<bool(const std::string& alloc_id)> has_ended) { mounts_.release(has_ended); }
  /// Returns true if the allocation runs a CSI node plugin that must stay up to unmount the volumes of other stopping
  /// allocations, as in a drain.
  bool needs_plugin_of(const model::TaskGroup& group, const model::Allocation& alloc,
                       const std::function<bool(const std::string& alloc_id)>& is_ending) const;

 private:
  void relay(Turn& turn, world::HostToken token, const wire::rpc::VolumeCall& call);
  void describe(Turn& turn);
  void write(Turn& turn);

  const Config& config_;
  const Store& store_;
  LocalNode& node_;
  Calls::Owner calls_;
  Calls::Owner write_call_;
  VolumeRecords records_;
  HostVolumes host_;
  CsiPlugins plugins_;
  CsiMounts mounts_;
  std::size_t relayed_ = 0;  // pending plugin calls made for the leader
  Instant write_again_at_ = Instant::never();
  bool has_started_ = false;
};

}  // namespace core::client
