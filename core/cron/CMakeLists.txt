# Cron expressions and time zones for periodic jobs.
add_library(core_cron STATIC)
target_sources(core_cron
  PRIVATE cron.cpp tzif.cpp zone.cpp zones.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES cron.hpp time_zones.hpp tzif.hpp zone.hpp)
target_link_libraries(core_cron PUBLIC Boost::headers PRIVATE fmt::fmt)
