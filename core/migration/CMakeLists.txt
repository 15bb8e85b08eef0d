# Converts between a state and the snapshot archives of HashiCorp's Nomad.
add_library(core_migration STATIC)
target_sources(core_migration
  PRIVATE adoptable.cpp cloud_needs.cpp conversion.cpp export_state.cpp go_struct.cpp import_state.cpp key_service.cpp losses.cpp msgpack_tree.cpp read.cpp record_kinds.cpp wrapped_keys.cpp write.cpp releases.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    adoptable.hpp cloud_needs.hpp conversion.hpp go_struct.hpp hand_over.hpp key_service.hpp losses.hpp msgpack_tree.hpp read.hpp record_kinds.hpp releases.hpp wrapped_keys.hpp write.hpp)
target_link_libraries(core_migration PUBLIC core_server core_wire_serf PRIVATE core_acl core_cloud core_hcl core_jobspec core_scheduler fmt::fmt)
