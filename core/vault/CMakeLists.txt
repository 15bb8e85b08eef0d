# Vault integration: task tokens, template secrets and fingerprinting.
add_library(core_vault STATIC)
target_sources(core_vault
  PRIVATE presence.cpp request.cpp secrets.cpp session.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES config.hpp presence.hpp request.hpp secrets.hpp session.hpp)
target_link_libraries(core_vault PUBLIC core_world core_base Boost::json PRIVATE core_describe fmt::fmt)
