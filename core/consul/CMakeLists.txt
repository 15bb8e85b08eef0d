# Consul integration: service registration, fingerprinting and template queries.
add_library(core_consul STATIC)
target_sources(core_consul
  PRIVATE connection.cpp consul.cpp discovery.cpp questions.cpp registration.cpp registry.cpp self.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    config.hpp connection.hpp consul.hpp discovery.hpp held_questions.hpp questions.hpp registration.hpp registry.hpp self.hpp)
target_link_libraries(core_consul PUBLIC core_world core_base Boost::json PRIVATE core_describe fmt::fmt)
