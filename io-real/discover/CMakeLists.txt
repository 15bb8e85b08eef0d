# Cloud auto-join: asks a program, DNS or a cloud's API where the servers are.
add_library(io_real_discover STATIC)
target_sources(io_real_discover
  PRIVATE aws.cpp aws_signature.cpp azure.cpp cloud.cpp digitalocean.cpp discover.cpp gce.cpp program.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES aws_signature.hpp cloud.hpp discover.hpp providers.hpp)
target_link_libraries(io_real_discover
  PUBLIC io_real_http io_real_net Boost::json PRIVATE core_crypto core_template io_real_asio io_real_host fmt::fmt)
