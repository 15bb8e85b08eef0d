# The network: datagrams, streams, names; HTTP below. Asio itself is compiled once, here.
add_library(io_real_asio STATIC)
target_sources(io_real_asio PRIVATE asio.cpp)
target_compile_definitions(io_real_asio PUBLIC BOOST_ASIO_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED)
target_link_libraries(io_real_asio PUBLIC Boost::headers Threads::Threads)

# The same for TLS.
add_library(io_real_asio_ssl STATIC)
target_sources(io_real_asio_ssl PRIVATE asio_ssl.cpp)
target_link_libraries(io_real_asio_ssl PUBLIC io_real_asio OpenSSL::SSL)

add_library(io_real_net STATIC)
target_sources(io_real_net
  PRIVATE acceptor.cpp authorities.cpp datagrams.cpp endpoint.cpp farewell.cpp go_error.cpp lookup.cpp outbox.cpp resolver.cpp stream.cpp streams.cpp tls_channel.cpp tls_context.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
    FILES authorities.hpp authority_end.hpp datagrams.hpp go_error.hpp intake.hpp lookup.hpp outbox.hpp report.hpp resolver.hpp streams.hpp tls_channel.hpp tls_context.hpp)
target_link_libraries(io_real_net PUBLIC core_world PRIVATE io_real_asio io_real_thread OpenSSL::SSL resolv)

add_subdirectory(http)
