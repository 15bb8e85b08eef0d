# Adds the `nomad operator migrate` commands to the CLI library.
target_sources(agent_cli
  PRIVATE adopt_options.cpp
    cluster_check.cpp findings.cpp from_api.cpp from_archive.cpp import_check.cpp job_check.cpp migrate_check.cpp task_check.cpp
  PUBLIC FILE_SET HEADERS FILES adopt_options.hpp
    cluster_check.hpp findings.hpp from_api.hpp from_archive.hpp import_check.hpp job_check.hpp
    task_check.hpp)
target_sources(agent_cli
  PRIVATE comparison.cpp migrate_commands.cpp migrate_status.cpp old_cluster.cpp seed.cpp
  PUBLIC FILE_SET HEADERS FILES comparison.hpp old_cluster.hpp seed.hpp)
target_link_libraries(agent_cli PRIVATE core_acl core_artifact core_drivers)
