# Dynamic host volumes and CSI volumes on a client.
target_sources(core_client
  PRIVATE csi_mounts.cpp csi_plugins.cpp host_plugin.cpp host_volumes.cpp programs.cpp volumes.cpp
  PUBLIC FILE_SET HEADERS FILES csi_mounts.hpp csi_plugins.hpp host_plugin.hpp host_volumes.hpp programs.hpp settings.hpp turn.hpp volumes.hpp)
target_link_libraries(core_client PRIVATE core_wire_csi)
