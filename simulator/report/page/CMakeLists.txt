# Embeds the timeline page and the page of a rehearsal in a library.
set(page_source ${CMAKE_CURRENT_BINARY_DIR}/page_source.cpp)
add_custom_command(OUTPUT ${page_source}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR} -DOUT=${page_source} -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS embed.cmake page.html page.css data.js draw.js jobs.js panels.js view.js answer.html answer.css answer.js
  COMMENT "Embedding simulator/report/page" VERBATIM)
add_library(simulator_page STATIC)
target_sources(simulator_page PRIVATE fill.cpp ${page_source} PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES source.hpp)
