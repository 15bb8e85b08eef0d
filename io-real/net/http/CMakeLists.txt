# HTTP over the streams of Asio: the agent's API server, the calls that it makes, and the CLI's client. Beast only parses.
add_library(io_real_http STATIC)
target_sources(io_real_http
  PRIVATE calls.cpp connection.cpp dialer.cpp gzip.cpp http_client.cpp http_server.cpp line.cpp name_lookups.cpp peer_chain.cpp request_reader.cpp response.cpp response_reader.cpp response_writer.cpp shop.cpp task_listener.cpp tls.cpp tls_relay.cpp tunnel.cpp websocket.cpp websocket_client.cpp browser_proxy.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
    FILES browser_proxy.hpp calls.hpp dialer.hpp gzip.hpp http_client.hpp http_server.hpp line.hpp name_lookups.hpp peer_chain.hpp request_reader.hpp response.hpp response_reader.hpp task_listener.hpp tls.hpp tls_relay.hpp tunnel.hpp websocket.hpp websocket_stream.hpp websocket_client.hpp)
target_link_libraries(io_real_http PUBLIC io_real_net PRIVATE io_real_asio_ssl io_real_thread Boost::json Boost::url ZLIB::ZLIB fmt::fmt)
# Beast asserts things about a peer's bytes that do not hold: 1.81 aborts if the last chunk of an empty body arrives in pieces.
# Without its assertions it reads such a body correctly. tests/fuzz builds the readers the same way, under the sanitizers.
target_compile_definitions(io_real_http PRIVATE BOOST_DISABLE_ASSERTS)
set_target_properties(io_real_http PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)  # it has Boost's assertions compiled in
