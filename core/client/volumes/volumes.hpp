// All that a client knows of volumes. volumes.cpp joins it to the rest of the client.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include "core/client/volumes/csi_mounts.hpp"
#include "core/client/volumes/host_volumes.hpp"

namespace core::client {

struct Volumes {
  HostVolumes host;
  CsiPlugins plugins;
  CsiMounts mounts;

  std::map<world::WorkToken, world::HostToken> relayed;  // calls of plugins whose results go to the leader
  /// Whether an allocation's tasks have ended or are to end.
  std::function<bool(const std::string& alloc_id)> is_ending;

  VolumeRecords records;
  std::optional<world::DiskToken> write;  // under way
  std::uint64_t written = 0;              // the change that it holds
  Instant write_again_at = Instant::never();

  /// A plugin that is stopped together with its users, as in a drain, has to unmount their volumes first.
  bool needs_plugin_of(const model::TaskGroup& group, const model::Allocation& alloc) const;
};

}  // namespace core::client
