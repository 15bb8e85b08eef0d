# The host for real: fingerprints, allocation directories, and tasks under supervisors that outlive the agent.
pkg_check_modules(cap REQUIRED IMPORTED_TARGET libcap)

# What a supervisor is made of. It must call nothing but the C and C++ libraries and libcap, and not libm.
add_library(io_real_supervisor STATIC)
target_sources(io_real_supervisor
  PRIVATE cgroups/apply_limits.cpp cgroups/cgroup.cpp
          supervisor/guardian.cpp supervisor/host_view.cpp supervisor/log_queue.cpp supervisor/rotated_log.cpp supervisor/shutdown_watch.cpp
          supervisor/supervise_task.cpp supervisor/supervisor_spec.cpp supervisor/task_process.cpp
          supervisor/own_resolver.cpp supervisor/supervise_plugin_task.cpp supervisor/task_command.cpp supervisor/task_root.cpp
          system/files.cpp system/folder.cpp system/mounting.cpp system/mounts.cpp system/privileges.cpp
          system/process.cpp
          tasks/end_notice.cpp tasks/supervisors.cpp tasks/task_record.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES cgroups/cgroup.hpp cgroups/limits.hpp
               supervisor/guardian.hpp supervisor/host_view.hpp supervisor/log_queue.hpp supervisor/rotated_log.hpp supervisor/shutdown_watch.hpp
               supervisor/supervise_task.hpp supervisor/supervisor_spec.hpp supervisor/task_process.hpp
               supervisor/own_resolver.hpp supervisor/task_root.hpp
               supervisor/record_watch.hpp supervisor/supervise_plugin_task.hpp supervisor/task_command.hpp
               supervisor/task_output.hpp
               system/fd.hpp system/files.hpp system/folder.hpp system/mounting.hpp system/mounts.hpp system/packed.hpp
               system/privileges.hpp system/process.hpp system/retry.hpp
               tasks/end_notice.hpp tasks/supervisors.hpp tasks/task_record.hpp)
target_compile_options(io_real_supervisor PRIVATE -ffunction-sections -fdata-sections)

# That as a program of its own, whose bytes become a source of io_real_host (supervisor/supervisor_program.hpp).
if(NOMAD_PROGRAMS AND NOT NOMAD_SANITIZE)
  add_executable(nomad-supervise supervisor/supervisor_main.cpp)
  set_target_properties(nomad-supervise PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
  target_link_libraries(nomad-supervise PRIVATE io_real_supervisor -l:libcap.a)
  target_link_options(nomad-supervise PRIVATE -s -static-libstdc++ -static-libgcc -Wl,--gc-sections,--as-needed)
  set(supervisor nomad-supervise)
  set(supervisor_file $<TARGET_FILE:nomad-supervise>)
endif()
set(supervisor_bytes ${CMAKE_CURRENT_BINARY_DIR}/supervisor_bytes.cpp)
add_custom_command(OUTPUT ${supervisor_bytes}
  COMMAND ${CMAKE_COMMAND} -DPROGRAM=${supervisor_file} -DSOURCE=${supervisor_bytes} -P ${CMAKE_CURRENT_SOURCE_DIR}/supervisor/embed_supervisor.cmake
  DEPENDS ${supervisor} supervisor/embed_supervisor.cmake VERBATIM)
add_library(io_real_supervisor_bytes STATIC ${supervisor_bytes})
target_include_directories(io_real_supervisor_bytes PRIVATE ${PROJECT_SOURCE_DIR})
set_target_properties(io_real_supervisor_bytes PROPERTIES UNITY_BUILD OFF DISABLE_PRECOMPILE_HEADERS ON)

add_library(io_real_host STATIC)
target_sources(io_real_host
  PRIVATE alloc/alloc_access.cpp alloc/alloc_changes.cpp alloc/alloc_dir.cpp alloc/alloc_files.cpp alloc/folder_removals.cpp
          alloc/network_namespaces.cpp alloc/secrets_folder.cpp alloc/task_files.cpp alloc/task_socket.cpp
          cgroups/adjust.cpp cgroups/limits.cpp cgroups/task_scope.cpp cgroups/usage.cpp
          fingerprint/cpu_fingerprint.cpp fingerprint/fingerprint.cpp fingerprint/network_changes.cpp fingerprint/network_fingerprint.cpp
          host.cpp lanes.cpp prepare_host.cpp
          plugins/plugin_tasks.cpp plugins/task_mounts.cpp plugins/task_setup.cpp
          programs/helper_programs.cpp programs/program.cpp programs/programs.cpp programs/sessions.cpp
          supervisor/supervise.cpp supervisor/supervisor_program.cpp
          system/spawn.cpp system/users.cpp system/watched.cpp
          tasks/launch.cpp tasks/recover.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES alloc/alloc_access.hpp alloc/alloc_changes.hpp alloc/alloc_dir.hpp alloc/alloc_files.hpp alloc/folder_removals.hpp
               alloc/network_namespaces.hpp alloc/secrets_folder.hpp alloc/task_files.hpp alloc/task_socket.hpp
               cgroups/adjust.hpp cgroups/task_scope.hpp cgroups/usage.hpp
               fingerprint/fingerprint.hpp fingerprint/network_changes.hpp
               aside.hpp host.hpp lanes.hpp
               plugins/plugin_tasks.hpp plugins/task_mounts.hpp plugins/task_setup.hpp
               programs/helper_programs.hpp programs/program.hpp programs/programs.hpp programs/sessions.hpp
               supervisor/supervise.hpp supervisor/supervisor_program.hpp
               system/library.hpp system/spawn.hpp system/users.hpp system/watched.hpp
               tasks/launch.hpp tasks/recover.hpp)
target_link_libraries(io_real_host PUBLIC core_world io_real_supervisor
  PRIVATE io_real_asio io_real_disk io_real_supervisor_bytes io_real_thread fmt::fmt Threads::Threads PkgConfig::cap)

# Plugin processes and gRPC. nghttp2 is loaded on demand, so the build needs only its headers.
pkg_check_modules(nghttp2 REQUIRED libnghttp2)
add_library(io_real_plugins STATIC)
target_sources(io_real_plugins
  PRIVATE plugins/grpc_connection.cpp plugins/grpc_format.cpp plugins/nghttp2.cpp plugins/plugin_output.cpp
          plugins/plugin_process.cpp plugins/plugin_resolver.cpp plugins/plugin_socket.cpp plugins/plugins.cpp plugins/running_plugin.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES plugins/allowance.hpp plugins/grpc_connection.hpp plugins/grpc_format.hpp plugins/nghttp2.hpp
               plugins/plugin_output.hpp plugins/plugin_process.hpp plugins/plugin_resolver.hpp plugins/plugin_socket.hpp plugins/plugins.hpp
               plugins/running_plugin.hpp)
target_include_directories(io_real_plugins PUBLIC ${nghttp2_INCLUDE_DIRS})
target_link_libraries(io_real_plugins PUBLIC core_world
  PRIVATE io_real_asio io_real_host fmt::fmt Threads::Threads ${CMAKE_DL_LIBS})
