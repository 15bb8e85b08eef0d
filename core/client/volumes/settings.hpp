// Where a client keeps volumes. Paths are absolute.
#pragma once

#include <boost/describe/class.hpp>
#include <string>

namespace core::client {

struct VolumeSettings {
  std::string host_volumes_dir;  // empty: this client creates no host volumes
  std::string plugin_dir;        // of host volume plugins; empty: only `mkdir` is there
  std::string csi_dir;           // sockets of CSI plugins and mount points
  bool gc_on_node_gc = false;
};
BOOST_DESCRIBE_STRUCT(VolumeSettings, (), (host_volumes_dir, plugin_dir, csi_dir, gc_on_node_gc))

}  // namespace core::client
