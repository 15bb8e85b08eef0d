# `nomad cluster`: creates, joins, leaves and restores a managed cluster.
target_sources(agent_cli
  PRIVATE commands.cpp founding.cpp guards.cpp host.cpp machine.cpp membership.cpp moving.cpp recovery.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES commands.hpp founding.hpp guards.hpp host.hpp machine.hpp)

# Without the package, `init` and `join` install the package's unit and guards.
set(unit_file ${PROJECT_SOURCE_DIR}/packaging/debian/nomad.nomad.service)
set(postinst_file ${PROJECT_SOURCE_DIR}/packaging/debian/nomad.postinst)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${unit_file} ${postinst_file})
file(READ ${unit_file} unit)
file(CONFIGURE OUTPUT nomad_service.inc CONTENT "R\"unit(@unit@)unit\"\n" @ONLY)
file(READ ${postinst_file} postinst)
string(REGEX REPLACE ".*<<'END_OF_GUARDS'\n(.*\n)END_OF_GUARDS\n.*" "\\1" guards "${postinst}")
file(CONFIGURE OUTPUT guards.inc CONTENT "R\"guards(@guards@)guards\"\n" @ONLY)
target_include_directories(agent_cli PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
