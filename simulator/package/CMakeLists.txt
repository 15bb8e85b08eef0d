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
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS moved-headers.txt offered-headers.txt)
file(STRINGS moved-headers.txt rows REGEX "^[^#]")
foreach(row IN LISTS rows)
  separate_arguments(row)
  list(POP_FRONT row old)
  set(text "#pragma once\n")
  foreach(current IN LISTS row)
    if(NOT EXISTS ${PROJECT_SOURCE_DIR}/${current})
      message(FATAL_ERROR "moved-headers.txt names ${current}, which does not exist")
    endif()
    string(APPEND text "#include \"${current}\"\n")
  endforeach()
  file(CONFIGURE OUTPUT ${moved}/${old} CONTENT "${text}")
endforeach()
# Our own targets do not get that path, so they cannot include an old header by mistake.
target_include_directories(core_base INTERFACE $<BUILD_INTERFACE:$<$<NOT:$<BOOL:$<TARGET_PROPERTY:NOMAD_OWN>>>:${moved}>>)
set_target_properties(${all_targets} PROPERTIES NOMAD_OWN ON)

file(STRINGS offered-headers.txt offered REGEX "^[^#]")
list(TRANSFORM offered PREPEND ${PROJECT_SOURCE_DIR}/)
set(unknown ${offered})
file(GLOB released_sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} released/*.cpp)
foreach(target IN LISTS exported)
  if(released/${target}.cpp IN_LIST released_sources)
    target_sources(${target} PRIVATE released/${target}.cpp)
  endif()
  # Only offered headers stay in the set that is exported and installed.
  get_target_property(headers ${target} HEADER_SET)
  if(headers)
    set(internal ${headers})
    list(REMOVE_ITEM internal ${offered})
    list(REMOVE_ITEM headers ${internal})
    list(REMOVE_ITEM unknown ${headers})
    set_property(TARGET ${target} PROPERTY HEADER_SET "${headers}")
  endif()
  get_target_property(name ${target} EXPORT_NAME)
  if(NOT name)
    set(name ${target})
  endif()
  add_library(nomad::${name} ALIAS ${target})
endforeach()
if(unknown)
  message(FATAL_ERROR "offered-headers.txt names headers of no exported library: ${unknown}")
endif()
if(NOT PROJECT_IS_TOP_LEVEL)
  return()  # what is installed there is for the other project to say
endif()

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/nomad)
install(TARGETS ${exported} EXPORT nomad-targets COMPONENT nomad-development
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}/nomad COMPONENT nomad-development
  FILE_SET HEADERS DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/nomad COMPONENT nomad-development)
install(DIRECTORY ${moved}/ DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/nomad COMPONENT nomad-development)
configure_file(install-internal.cmake.in install-internal.cmake @ONLY)
install(SCRIPT ${CMAKE_CURRENT_BINARY_DIR}/install-internal.cmake COMPONENT nomad-development)
install(EXPORT nomad-targets NAMESPACE nomad:: DESTINATION ${package_dir} COMPONENT nomad-development)
configure_package_config_file(nomad-config.cmake.in ${PROJECT_BINARY_DIR}/package/nomad-config.cmake
  INSTALL_DESTINATION ${package_dir})
write_basic_package_version_file(${PROJECT_BINARY_DIR}/package/nomad-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_BINARY_DIR}/package/nomad-config.cmake ${PROJECT_BINARY_DIR}/package/nomad-config-version.cmake
  DESTINATION ${package_dir} COMPONENT nomad-development)
export(EXPORT nomad-targets NAMESPACE nomad:: FILE ${PROJECT_BINARY_DIR}/package/nomad-targets.cmake)
