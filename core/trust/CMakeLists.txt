# Who belongs to a managed cluster: its CA, join tokens and each machine's credentials. Pure functions over the state.
add_library(core_trust STATIC)
target_sources(core_trust
  PRIVATE authority.cpp credentials.cpp generation.cpp gossip_keys.cpp invitation.cpp server_hint.cpp start.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES authority.hpp credentials.hpp generation.hpp gossip_keys.hpp invitation.hpp
    server_hint.hpp start.hpp)
target_link_libraries(core_trust PUBLIC core_crypto core_state Boost::json PRIVATE fmt::fmt)
