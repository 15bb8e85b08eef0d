# Builds the library that runs generated workloads against the server logic only.
add_library(simulator_quick STATIC)
target_sources(simulator_quick
  PRIVATE changes_text.cpp history.cpp lone_leader.cpp model_alloc.cpp model_client.cpp model_node.cpp play.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    agenda.hpp changes_text.hpp history.hpp leader_view.hpp lone_leader.hpp model_alloc.hpp model_client.hpp model_node.hpp)
target_link_libraries(simulator_quick PUBLIC simulator_generated simulator_promises core_api core_server PRIVATE fmt::fmt)
