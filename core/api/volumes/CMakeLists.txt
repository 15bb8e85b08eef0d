# API routes for volumes and CSI plugins.
target_sources(core_api
  PRIVATE csi_provider.cpp csi_register.cpp csi_remove.cpp host_writes.cpp reads.cpp routes.cpp search.cpp shapes.cpp steps.cpp
  PUBLIC FILE_SET HEADERS FILES routes.hpp search.hpp shapes.hpp steps.hpp)
target_link_libraries(core_api PUBLIC core_wire_csi)
