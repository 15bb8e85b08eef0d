// Defines the client's volume settings. All paths are absolute.
#pragma once

#include <boost/describe/class.hpp>
#include <string>

namespace core::client {

struct VolumeSettings {
  std::string host_volumes_dir;  // if empty, this client cannot create host volumes
  std::string plugin_dir;        // host volume plugins; if empty, only `mkdir` is available
  std::string csi_dir;           // directory for CSI plugin sockets and mount points
  bool gc_on_node_gc = false;
};
BOOST_DESCRIBE_STRUCT(VolumeSettings, (), (host_volumes_dir, plugin_dir, csi_dir, gc_on_node_gc))

}  // namespace core::client
