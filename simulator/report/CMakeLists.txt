# What is told of runs: the story, the trace, the timeline and its page, JUnit XML, JSON, GitHub's annotations.
set(page_source ${CMAKE_CURRENT_BINARY_DIR}/page_source.cpp)
set(page_folder ${CMAKE_CURRENT_SOURCE_DIR}/page)
add_custom_command(OUTPUT ${page_source}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${page_folder} -DOUT=${page_source} -P ${page_folder}/embed.cmake
  DEPENDS ${page_folder}/embed.cmake ${page_folder}/page.html ${page_folder}/page.css ${page_folder}/data.js
    ${page_folder}/draw.js ${page_folder}/jobs.js ${page_folder}/panels.js ${page_folder}/view.js
  COMMENT "Embedding simulator/report/page" VERBATIM)
add_library(simulator_page STATIC)
target_sources(simulator_page PRIVATE ${page_source}
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES page/source.hpp)

target_sources(simulator
  PRIVATE causes.cpp cluster_events.cpp deeds.cpp github.cpp job_lanes.cpp job_words.cpp json.cpp junit.cpp labels.cpp
    links.cpp narrator.cpp packed.cpp page.cpp recorder.cpp story.cpp summary.cpp task_reasons.cpp trace.cpp words.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    causes.hpp cluster_events.hpp deeds.hpp github.hpp job_lanes.hpp job_words.hpp json.hpp junit.hpp labels.hpp links.hpp
    narrator.hpp outcome.hpp packed.hpp page.hpp recorder.hpp sampling.hpp story.hpp summary.hpp task_reasons.hpp
    timeline.hpp trace.hpp words.hpp)
target_link_libraries(simulator PRIVATE core_wire_rpc core_wire_serf simulator_page)
