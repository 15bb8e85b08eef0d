# Builds the library that generates random jobs and operator actions.
add_library(simulator_generated STATIC)
target_sources(simulator_generated
  PRIVATE behaviour.cpp job_blocks.cpp job_files.cpp job_text.cpp placement_blocks.cpp steps.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    behaviour.hpp dice.hpp job_blocks.hpp job_files.hpp job_text.hpp mix.hpp placement_blocks.hpp steps.hpp)
target_link_libraries(simulator_generated PUBLIC core_state Boost::json PRIVATE fmt::fmt)
