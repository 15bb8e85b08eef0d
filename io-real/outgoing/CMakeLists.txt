# The agent's outgoing calls. Calls to Consul, Vault and identity providers use libcurl, which is loaded on demand.
add_library(io_real_outgoing STATIC)
target_sources(io_real_outgoing
  PRIVATE calls.cpp curl_calls.cpp curl_transfer.cpp proxies.cpp redirects.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
         FILES calls.hpp curl_calls.hpp curl_transfer.hpp proxies.hpp redirects.hpp)
target_link_libraries(io_real_outgoing
  PUBLIC core_world io_real_fetch io_real_http PRIVATE io_real_asio io_real_thread Boost::url OpenSSL::SSL)
