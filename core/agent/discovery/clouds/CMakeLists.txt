# Cloud auto-join: discovers server addresses through a program, DNS or a cloud provider's API.
add_library(core_agent_clouds STATIC)
target_sources(core_agent_clouds
  PRIVATE aws.cpp azure.cpp digitalocean.cpp gce.cpp program.cpp search.cpp srv.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES aws_signature.hpp provider.hpp requests.hpp search.hpp xml.hpp)
target_link_libraries(core_agent_clouds PUBLIC core_cloud core_world Boost::json PRIVATE core_template fmt::fmt)
