# Job files: HCL2 and JSON to Job, defaults, validation, diffs.
add_library(core_jobspec STATIC)
target_sources(core_jobspec
  PRIVATE annotate.cpp api_json.cpp canonicalize.cpp connect.cpp forms.cpp init.cpp job_diff.cpp jobspec.cpp node_pool.cpp policies.cpp
    connect_tasks.cpp consul.cpp nomad_form.cpp secrets.cpp validate_connect.cpp
    reader.cpp reader_value.cpp support.cpp validate.cpp validate_group.cpp validate_networks.cpp validate_placement.cpp
    validate_policies.cpp validate_services.cpp validate_task.cpp validate_workload.cpp variables.cpp vault.cpp warnings.cpp traits.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES api_json.hpp canonicalize.hpp checks.hpp connect.hpp forms.hpp
    consul.hpp nomad_form.hpp secrets.hpp traits.hpp
    init.hpp job_diff.hpp jobspec.hpp node_pool.hpp policies.hpp reader.hpp support.hpp validate.hpp variables.hpp vault.hpp)
target_link_libraries(core_jobspec PUBLIC core_hcl core_model PRIVATE core_cron core_crypto core_template fmt::fmt PkgConfig::re2)
