// All that a client knows of volumes: dynamic host volumes, CSI plugins and CSI mounts. It stores them in one file,
// describes them in the node, and answers the leader's calls about them. When a task may find something else than
// before, it tells VolumesChanged.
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

  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const VolumeCalled& called);
  void on(Turn& turn, const LookAtHostAgain&);
  void wake(Turn& turn);
  Instant deadline() const;

  // For the steps of tasks.
  const HostVolumes& host() const { return host_; }
  CsiPlugins& plugins() { return plugins_; }
  CsiMounts& mounts() { return mounts_; }
  /// Removes the socket of a plugin that has ended, even if its allocation is forgotten meanwhile.
  void remove_plugin_socket(Turn& turn, const std::string& socket);

  /// Undoes the mounts of the allocations of which no task runs any more.
  void release_mounts(base::FunctionRef<bool(const std::string& alloc_id)> has_ended) { mounts_.release(has_ended); }
  /// A plugin that is stopped together with its users, as in a drain, has to unmount their volumes first.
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
  std::size_t relayed_ = 0;  // open calls of plugins whose results go to the leader
  Instant write_again_at_ = Instant::never();
  bool has_started_ = false;
};

}  // namespace core::client
