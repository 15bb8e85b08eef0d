# Task drivers. Each driver has a directory and a row in drivers.cpp.
add_library(core_drivers STATIC)
target_sources(core_drivers
  PRIVATE config.cpp drivers.cpp process_driver.cpp
    docker/config.cpp docker/creation.cpp docker/docker.cpp docker/limits.cpp docker/mounts.cpp docker/older_options.cpp docker/ports.cpp
    engine/api.cpp engine/binds.cpp engine/capabilities.cpp engine/container_lives.cpp engine/containers.cpp engine/core_pins.cpp engine/creation.cpp engine/credentials.cpp
    engine/engine_driver.cpp engine/engine_watch.cpp engine/error_text.cpp engine/execs.cpp engine/findings.cpp engine/group_networks.cpp engine/image_name.cpp engine/images.cpp
    engine/pull_progress.cpp engine/removals.cpp engine/sessions.cpp engine/sockets.cpp
    exec/exec.cpp exec/id_ranges.cpp exec/isolation.cpp
    external/execs.cpp external/external.cpp external/held_networks.cpp external/plugin_watch.cpp external/run_end.cpp external/run_start.cpp
    external/runs.cpp external/task_config.cpp external/task_usage.cpp
    java/java.cpp
    podman/image.cpp podman/network.cpp podman/podman.cpp podman/security.cpp podman/socket.cpp podman/spec.cpp
    qemu/qemu.cpp
    raw_exec/raw_exec.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES config.hpp driver.hpp process_driver.hpp
    docker/config.hpp docker/creation.hpp docker/docker.hpp docker/older_options.hpp
    engine/api.hpp engine/binds.hpp engine/capabilities.hpp engine/containers.hpp engine/creation.hpp engine/credentials.hpp engine/dialect.hpp
    engine/core_pins.hpp engine/epoch.hpp engine/engine_driver.hpp engine/engine_watch.hpp engine/execs.hpp engine/image_name.hpp engine/images.hpp engine/programs.hpp
    engine/pull_progress.hpp engine/removals.hpp engine/sessions.hpp engine/settings.hpp engine/error_text.hpp engine/sockets.hpp
    exec/exec.hpp exec/id_ranges.hpp exec/isolation.hpp
    external/allowance.hpp external/execs.hpp external/external.hpp external/held_networks.hpp external/link.hpp external/plugin_watch.hpp
    external/run_record.hpp external/runs.hpp external/task_config.hpp external/task_usage.hpp
    java/java.hpp
    podman/config.hpp podman/image.hpp podman/podman.hpp podman/socket.hpp podman/spec.hpp
    qemu/qemu.hpp
    raw_exec/raw_exec.hpp)
target_link_libraries(core_drivers PUBLIC core_plugins core_model core_world core_describe core_plugins PRIVATE fmt::fmt Boost::json)
