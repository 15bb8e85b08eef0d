# The problem webhook: its formats, its requests and responses, and what is sent when.
add_library(core_webhook STATIC)
target_sources(core_webhook
  PRIVATE announcement.cpp exchange.cpp formats.cpp sender.cpp summary.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    announcement.hpp exchange.hpp formats.hpp sender.hpp summary.hpp)
target_link_libraries(core_webhook PUBLIC core_base core_model core_world Boost::json PRIVATE core_describe fmt::fmt)
