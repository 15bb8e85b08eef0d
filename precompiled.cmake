# The precompiled header of all libraries and programs. It has library headers only, so an edit in this project never makes it
# stale. A file includes what it uses all the same, for builds with -DNOMAD_PRECOMPILE=OFF; scripts/check holds headers
# to that.
option(NOMAD_PRECOMPILE "Read the headers of libraries once" ON)

set(library_headers <algorithm> <array> <atomic> <charconv> <chrono> <cmath> <deque> <expected> <functional> <map>
  <memory> <numeric> <optional> <ranges> <set> <source_location> <span> <string> <tuple> <utility> <variant> <vector>
  <boost/describe.hpp> <boost/json.hpp> <boost/mp11.hpp> <fmt/format.h>)

# nomad_targets_of(OUT folders...): the targets that compile something, in these folders and below them.
function(nomad_targets_of out)
  set(found "")
  foreach(folder IN LISTS ARGN)
    get_property(all DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS all)
      get_target_property(type ${target} TYPE)
      if(type MATCHES "STATIC_LIBRARY|EXECUTABLE")
        list(APPEND found ${target})
      endif()
    endforeach()
    get_property(below DIRECTORY ${folder} PROPERTY SUBDIRECTORIES)
    nomad_targets_of(more ${below})
    list(APPEND found ${more})
  endforeach()
  set(${out} ${found} PARENT_SCOPE)
endfunction()

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # Else the file has its time in it, and no cache ever knows it again.
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
endif()

# nomad_precompile(NAME TARGETS targets... [OPTIONS options...]): precompiles the headers with these options, for those of the
# targets that have no precompiled header yet.
function(nomad_precompile name)
  if(NOT NOMAD_PRECOMPILE)
    return()
  endif()
  cmake_parse_arguments(arg "" "" "TARGETS;OPTIONS" ${ARGN})
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/${name}.cpp CONTENT "")
  add_library(${name} STATIC ${PROJECT_BINARY_DIR}/${name}.cpp)
  target_compile_options(${name} PRIVATE ${arg_OPTIONS})
  target_precompile_headers(${name} PRIVATE ${library_headers})
  foreach(target IN LISTS arg_TARGETS)
    get_target_property(has ${target} PRECOMPILE_HEADERS_REUSE_FROM)
    get_target_property(wants_none ${target} DISABLE_PRECOMPILE_HEADERS)
    if(NOT has AND NOT wants_none)
      target_precompile_headers(${target} REUSE_FROM ${name})
    endif()
  endforeach()
endfunction()
