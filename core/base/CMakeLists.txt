# Time, strong numbers, chance and checks: what all of core may use.
add_library(core_base STATIC)
target_sources(core_base
  PRIVATE address.cpp base64.cpp check.cpp discovery_query.cpp glob.cpp nearest.cpp networks.cpp rng.cpp snappy.cpp subnet.cpp text_map.cpp url.cpp utf8.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES address.hpp backoff.hpp base64.hpp budget.hpp check.hpp discovery_query.hpp function_ref.hpp glob.hpp log_lines.hpp metric.hpp natural_order.hpp nearest.hpp networks.hpp phrase.hpp printable.hpp queue.hpp release.hpp retry.hpp rng.hpp snappy.hpp strong.hpp subnet.hpp text.hpp text_map.hpp time.hpp url.hpp utf8.hpp variant.hpp)
target_link_libraries(core_base PUBLIC Boost::headers)
