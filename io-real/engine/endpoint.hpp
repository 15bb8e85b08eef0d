// Parses the address of a container engine.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

namespace io_real::engine {

/// Either `path` is set, or `host` and `port`.
struct Endpoint {
  std::string path;  // Unix socket path
  std::string host;
  std::uint16_t port = 0;
  std::string text() const;  // "unix /run/docker.sock", "tcp 127.0.0.1:2375"
};

/// Parses "unix:///var/run/docker.sock", "tcp://127.0.0.1:2375", "http://[::1]:2375" or a plain socket path.
std::expected<Endpoint, std::string> parse_endpoint(std::string_view text);

}  // namespace io_real::engine
