# The sockets and the wire format of the client's DNS server. ldns is loaded on demand, so the build needs only its headers.
pkg_check_modules(ldns REQUIRED ldns)
add_library(io_real_dns STATIC)
target_sources(io_real_dns
  PRIVATE connection.cpp exchange.cpp handover.cpp listener.cpp parser.cpp queries.cpp response.cpp server.cpp socket_owners.cpp
          standby.cpp standby_link.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES parser.hpp response.hpp server.hpp socket_owners.hpp standby.hpp)
target_include_directories(io_real_dns PRIVATE ${ldns_INCLUDE_DIRS})
target_link_libraries(io_real_dns PUBLIC core_world io_real_net PRIVATE core_client core_describe io_real_asio io_real_host io_real_plugins io_real_thread ${CMAKE_DL_LIBS})
