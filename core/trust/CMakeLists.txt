# Who belongs to a managed cluster: its CA, join tokens and each machine's credentials. Pure functions over the state.
add_library(core_trust STATIC)
target_sources(core_trust
  PRIVATE authority.cpp credentials.cpp invitation.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES authority.hpp credentials.hpp invitation.hpp)
target_link_libraries(core_trust PUBLIC core_crypto core_state Boost::json PRIVATE fmt::fmt)
