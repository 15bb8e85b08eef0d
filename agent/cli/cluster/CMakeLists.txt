# `nomad cluster`: creates, joins, leaves and restores a managed cluster.
target_sources(agent_cli
  PRIVATE commands.cpp founding.cpp host.cpp machine.cpp membership.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES commands.hpp host.hpp machine.hpp)

# Without the package, `init` and `join` install the package's unit.
set(unit_file ${PROJECT_SOURCE_DIR}/packaging/debian/nomad.nomad.service)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${unit_file})
file(READ ${unit_file} unit)
file(CONFIGURE OUTPUT nomad_service.inc CONTENT "R\"unit(@unit@)unit\"\n" @ONLY)
target_include_directories(agent_cli PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
