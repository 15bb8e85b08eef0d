# The libraries under the names that other projects link, nomad::raft and the like, however those come by them:
#
#   cmake --install build/release --component nomad-development --prefix PREFIX
#   find_package(nomad)      with -Dnomad_DIR=PREFIX/lib/cmake/nomad, or -Dnomad_DIR=build/release/package
#   FetchContent_MakeAvailable(nomad), add_subdirectory(nomad)      as a part of the other project's own build
include(CMakePackageConfigHelpers)
include(GNUInstallDirs)

# What a target of ours links that is ours too, and so on.
function(nomad_with_all_it_links target out)
  set(found ${${out}})
  if(TARGET ${target})
    get_target_property(imported ${target} IMPORTED)
    if(NOT imported AND NOT target IN_LIST found)
      list(APPEND found ${target})
      get_target_property(links ${target} LINK_LIBRARIES)
      foreach(link IN LISTS links)
        nomad_with_all_it_links("${link}" found)
      endforeach()
    endif()
  endif()
  set(${out} ${found} PARENT_SCOPE)
endfunction()

set(exported "")
foreach(root simulator simulator_generators core_raft core_gossip io_sim)
  nomad_with_all_it_links(${root} exported)
endforeach()

set_target_properties(core_raft PROPERTIES EXPORT_NAME raft)
set_target_properties(core_gossip PROPERTIES EXPORT_NAME gossip)
set_target_properties(simulator_property PROPERTIES EXPORT_NAME property)
set_target_properties(simulator_generators PROPERTIES EXPORT_NAME generators)
target_compile_features(core_base INTERFACE cxx_std_23)

# Forwarding headers at the paths of earlier releases. Projects that use the build tree get their folder as an include path.
set(moved ${PROJECT_BINARY_DIR}/package/moved)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS moved-headers.txt)
file(STRINGS moved-headers.txt rows REGEX "^[^#]")
foreach(row IN LISTS rows)
  separate_arguments(row)
  list(POP_FRONT row old current)
  if(NOT EXISTS ${PROJECT_SOURCE_DIR}/${current})
    message(FATAL_ERROR "moved-headers.txt names ${current}, which does not exist")
  endif()
  file(CONFIGURE OUTPUT ${moved}/${old} CONTENT "#pragma once\n#include \"${current}\"\n")
endforeach()
foreach(target IN LISTS exported)
  if(target MATCHES "^(core_server|simulator)")
    target_include_directories(${target} INTERFACE $<BUILD_INTERFACE:${moved}>)
  endif()
  get_target_property(name ${target} EXPORT_NAME)
  if(NOT name)
    set(name ${target})
  endif()
  add_library(nomad::${name} ALIAS ${target})
endforeach()
if(NOT PROJECT_IS_TOP_LEVEL)
  return()  # what is installed there is for the other project to say
endif()

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/nomad)
install(TARGETS ${exported} EXPORT nomad-targets COMPONENT nomad-development
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}/nomad COMPONENT nomad-development
  FILE_SET HEADERS DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/nomad COMPONENT nomad-development)
install(DIRECTORY ${moved}/ DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/nomad COMPONENT nomad-development)
install(EXPORT nomad-targets NAMESPACE nomad:: DESTINATION ${package_dir} COMPONENT nomad-development)
configure_package_config_file(nomad-config.cmake.in ${PROJECT_BINARY_DIR}/package/nomad-config.cmake
  INSTALL_DESTINATION ${package_dir})
write_basic_package_version_file(${PROJECT_BINARY_DIR}/package/nomad-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_BINARY_DIR}/package/nomad-config.cmake ${PROJECT_BINARY_DIR}/package/nomad-config-version.cmake
  DESTINATION ${package_dir} COMPONENT nomad-development)
export(EXPORT nomad-targets NAMESPACE nomad:: FILE ${PROJECT_BINARY_DIR}/package/nomad-targets.cmake)
