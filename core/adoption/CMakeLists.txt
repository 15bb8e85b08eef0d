# Decides how to take over a machine from HashiCorp's Nomad, and how to give it back.
add_library(core_adoption STATIC)
target_sources(core_adoption
  PRIVATE bolt.cpp executor_reply.cpp findings.cpp marker.cpp nomad_client.cpp nomad_log.cpp plan.cpp processes.cpp records.cpp undo.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    bolt.hpp executor_reply.hpp findings.hpp machine.hpp marker.hpp nomad_client.hpp nomad_log.hpp plan.hpp processes.hpp records.hpp steps.hpp undo.hpp)
target_link_libraries(core_adoption PUBLIC core_client PRIVATE core_jobspec core_migration fmt::fmt)
