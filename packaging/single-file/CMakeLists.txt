# Links `nomad` and `nomad-sim` a second time, so that they depend only on glibc. The `single-file` target writes them
# and the third-party licences to single-file/ in the build folder. It needs Debian 12's static libraries.

# Each static library, and the Debian package that provides the library and its licence.
set(archives
  boost_json=libboost1.81-dev boost_url=libboost1.81-dev cap=libcap-dev crypt=libcrypt-dev crypto=libssl-dev
  re2=libre2-dev ssl=libssl-dev xxhash=libxxhash-dev z=zlib1g-dev zstd=libzstd-dev)
# Packages whose code is included through headers, the compiler or the web UI.
set(other_packages libc6-dev libfmt-dev libspdlog-dev libstdc++6 libjs-codemirror node-diff node-react-dom
  node-xterm)

add_library(older_glibc OBJECT older_glibc.cpp)
add_library(fmt_and_spdlog OBJECT EXCLUDE_FROM_ALL fmt_and_spdlog.cpp)
target_link_libraries(fmt_and_spdlog PRIVATE spdlog::spdlog)
set_target_properties(older_glibc fmt_and_spdlog PROPERTIES UNITY_BUILD OFF)
# nomad-supervise is embedded in `nomad`, so it must also run with the older glibc.
if(TARGET nomad-supervise)
  target_link_libraries(nomad-supervise PRIVATE older_glibc)
endif()

# Sets `out` to the static libraries of this project that `target` links, directly or indirectly.
function(own_libraries out target)
  set(found "")
  set(seen "")
  set(waiting ${target})
  while(waiting)
    list(POP_FRONT waiting one)
    if(NOT TARGET "${one}" OR one IN_LIST seen)
      continue()
    endif()
    list(APPEND seen ${one})
    get_target_property(type ${one} TYPE)
    get_target_property(imported ${one} IMPORTED)
    if(type STREQUAL "STATIC_LIBRARY" AND NOT imported)
      list(APPEND found ${one})
    endif()
    get_property(private TARGET ${one} PROPERTY LINK_LIBRARIES)
    get_property(public TARGET ${one} PROPERTY INTERFACE_LINK_LIBRARIES)
    list(APPEND waiting ${private} ${public})
  endwhile()
  set(${out} ${found} PARENT_SCOPE)
endfunction()

set(folder ${PROJECT_BINARY_DIR}/single-file)
list(TRANSFORM archives REPLACE "(.*)=.*" "-l:lib\\1.a" OUTPUT_VARIABLE archive_options)
list(TRANSFORM archives REPLACE ".*=" "" OUTPUT_VARIABLE packages)
list(APPEND packages libfyaml-dev ${other_packages})

# libfyaml bundles an old xxHash whose functions have the same names but different types, so they are renamed.
set(fyaml_archive ${CMAKE_CURRENT_BINARY_DIR}/libfyaml.a)
foreach(name 32 32_createState 32_digest 32_freeState 32_reset 32_update 64 64_createState 64_digest 64_freeState 64_reset
    64_update 128)
  list(APPEND renames --redefine-sym XXH${name}=fyaml_XXH${name})
endforeach()
cmake_path(REPLACE_EXTENSION fyaml_LINK_LIBRARIES .a OUTPUT_VARIABLE original)
add_custom_command(OUTPUT ${fyaml_archive} COMMAND ${CMAKE_OBJCOPY} ${renames} ${original} ${fyaml_archive}
  DEPENDS ${fyaml_LINK_LIBRARIES} VERBATIM)
add_custom_target(renamed_fyaml DEPENDS ${fyaml_archive})

add_custom_target(single-file
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/licences ${CMAKE_SYSROOT}/ ${folder}/licences ${packages} VERBATIM)
foreach(program nomad nomad-sim)
  # Link the library files directly, because their targets would pull in the shared libraries.
  own_libraries(libraries ${program})
  list(TRANSFORM libraries REPLACE ".+" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE files)
  add_executable(${program}-single EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${program}>)
  add_dependencies(${program}-single ${program} renamed_fyaml)
  target_link_libraries(${program}-single PRIVATE older_glibc fmt_and_spdlog
    -Wl,--start-group ${files} ${fyaml_archive} ${archive_options} -Wl,--end-group resolv)
  target_link_options(${program}-single PRIVATE -static-libstdc++ -static-libgcc -Wl,--gc-sections,--as-needed,-z,relro,-z,now)
  if(MOLD)
    target_link_options(${program}-single PRIVATE -Wl,--icf=all)
  endif()
  set_target_properties(${program}-single PROPERTIES OUTPUT_NAME ${program} RUNTIME_OUTPUT_DIRECTORY ${folder} LINKER_LANGUAGE CXX)
  add_dependencies(single-file ${program}-single)
endforeach()
