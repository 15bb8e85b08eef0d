# nomad-sim rehearse: simulates changes and failures on a copy of a real cluster.
add_library(simulator_rehearse STATIC)
target_sources(simulator_rehearse
  PRIVATE answer.cpp command.cpp expected.cpp from_api.cpp from_archive.cpp observer.cpp outcome.cpp plot.cpp rehearsal.cpp
    replica.cpp request.cpp selection.cpp stand_ins.cpp survey.cpp task_script.cpp task_times.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES answer.hpp capture.hpp expected.hpp observer.hpp outcome.hpp
    plot.hpp rehearsal.hpp replica.hpp request.hpp selection.hpp stand_ins.hpp survey.hpp task_script.hpp task_times.hpp)
target_link_libraries(simulator_rehearse PUBLIC simulator agent_cli PRIVATE core_client core_jobspec core_server fmt::fmt)
# The command table in `simulator` refers to this library, so the two depend on each other. CMake allows such a cycle
# between static libraries.
target_link_libraries(simulator PRIVATE simulator_rehearse)
