# The host for real: fingerprints, allocation directories, and tasks under supervisors that outlive the agent.
pkg_check_modules(cap REQUIRED IMPORTED_TARGET libcap)

add_library(io_real_host STATIC)
target_sources(io_real_host
  PRIVATE alloc_changes.cpp alloc_dir.cpp alloc_files.cpp cgroup.cpp cpu_fingerprint.cpp files.cpp fingerprint.cpp folder.cpp host.cpp host_view.cpp launch.cpp
          limits.cpp mounting.cpp mounts.cpp network_fingerprint.cpp network_namespaces.cpp privileges.cpp process.cpp program.cpp programs.cpp
          recover.cpp rotated_log.cpp secrets_folder.cpp sessions.cpp signals.cpp spawn.cpp supervise.cpp supervisor_spec.cpp supervisors.cpp task_files.cpp
          task_process.cpp task_record.cpp task_root.cpp task_socket.cpp usage.cpp users.cpp watched.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES alloc_changes.hpp alloc_dir.hpp alloc_files.hpp cgroup.hpp fd.hpp files.hpp fingerprint.hpp folder.hpp host.hpp host_view.hpp launch.hpp limits.hpp
               mounting.hpp mounts.hpp network_namespaces.hpp packed.hpp privileges.hpp process.hpp program.hpp programs.hpp recover.hpp
               rotated_log.hpp secrets_folder.hpp sessions.hpp signals.hpp spawn.hpp supervise.hpp supervisor_spec.hpp supervisors.hpp task_files.hpp task_process.hpp
               task_record.hpp task_root.hpp task_socket.hpp usage.hpp users.hpp watched.hpp)
target_link_libraries(io_real_host PUBLIC core_world PRIVATE io_real_asio io_real_disk fmt::fmt Threads::Threads PkgConfig::cap)
