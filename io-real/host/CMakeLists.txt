# The host for real: fingerprints, allocation directories, and tasks under supervisors that outlive the agent.
pkg_check_modules(cap REQUIRED IMPORTED_TARGET libcap)

# What a supervisor is made of. It must call nothing but the C and C++ libraries and libcap.
add_library(io_real_supervisor STATIC)
target_sources(io_real_supervisor
  PRIVATE cgroup.cpp files.cpp folder.cpp guardian.cpp shutdown_watch.cpp host_view.cpp limits.cpp mounting.cpp mounts.cpp privileges.cpp process.cpp rotated_log.cpp
          supervise_task.cpp supervisor_spec.cpp supervisors.cpp task_process.cpp task_record.cpp task_root.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES cgroup.hpp fd.hpp files.hpp folder.hpp guardian.hpp shutdown_watch.hpp host_view.hpp limits.hpp mounting.hpp mounts.hpp packed.hpp privileges.hpp process.hpp
               rotated_log.hpp supervise_task.hpp supervisor_spec.hpp supervisors.hpp task_process.hpp task_record.hpp task_root.hpp)
target_compile_options(io_real_supervisor PRIVATE -ffunction-sections -fdata-sections)

# That as a program of its own, whose bytes become a source of io_real_host (supervisor_program.hpp).
if(NOMAD_PROGRAMS AND NOT NOMAD_SANITIZE)
  add_executable(nomad-supervise supervisor_main.cpp)
  set_target_properties(nomad-supervise PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
  target_link_libraries(nomad-supervise PRIVATE io_real_supervisor -l:libcap.a)
  target_link_options(nomad-supervise PRIVATE -s -static-libstdc++ -static-libgcc -Wl,--gc-sections,--as-needed)
  set(supervisor nomad-supervise)
  set(supervisor_file $<TARGET_FILE:nomad-supervise>)
endif()
set(supervisor_bytes ${CMAKE_CURRENT_BINARY_DIR}/supervisor_bytes.cpp)
add_custom_command(OUTPUT ${supervisor_bytes}
  COMMAND ${CMAKE_COMMAND} -DPROGRAM=${supervisor_file} -DSOURCE=${supervisor_bytes} -P ${CMAKE_CURRENT_SOURCE_DIR}/embed_supervisor.cmake
  DEPENDS ${supervisor} embed_supervisor.cmake VERBATIM)
add_library(io_real_supervisor_bytes STATIC ${supervisor_bytes})
target_include_directories(io_real_supervisor_bytes PRIVATE ${PROJECT_SOURCE_DIR})
set_target_properties(io_real_supervisor_bytes PROPERTIES UNITY_BUILD OFF DISABLE_PRECOMPILE_HEADERS ON)

add_library(io_real_host STATIC)
target_sources(io_real_host
  PRIVATE adjust.cpp task_scope.cpp alloc_changes.cpp alloc_dir.cpp alloc_files.cpp cpu_fingerprint.cpp fingerprint.cpp host.cpp launch.cpp
          network_fingerprint.cpp network_namespaces.cpp program.cpp programs.cpp recover.cpp secrets_folder.cpp sessions.cpp
          spawn.cpp supervise.cpp supervisor_program.cpp task_files.cpp task_socket.cpp usage.cpp users.cpp watched.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES adjust.hpp task_scope.hpp alloc_changes.hpp alloc_dir.hpp alloc_files.hpp fingerprint.hpp host.hpp launch.hpp network_namespaces.hpp program.hpp
               programs.hpp recover.hpp secrets_folder.hpp sessions.hpp spawn.hpp supervise.hpp supervisor_program.hpp
               task_files.hpp task_socket.hpp usage.hpp users.hpp watched.hpp)
target_link_libraries(io_real_host PUBLIC core_world io_real_supervisor
  PRIVATE io_real_asio io_real_disk io_real_supervisor_bytes fmt::fmt Threads::Threads PkgConfig::cap)
