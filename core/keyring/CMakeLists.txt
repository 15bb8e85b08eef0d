# Root keys, which encrypt variables and sign workload identities. Pure functions over the state.
add_library(core_keyring STATIC)
target_sources(core_keyring
  PRIVATE extra_claims.cpp identities.cpp items.cpp node_identities.cpp root_keys.cpp signer.cpp transit.cpp wrapping.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES extra_claims.hpp identities.hpp items.hpp node_identities.hpp provider.hpp root_keys.hpp signer.hpp transit.hpp wrapping.hpp)
target_link_libraries(core_keyring PUBLIC core_crypto core_state core_vault Boost::json PRIVATE fmt::fmt)
