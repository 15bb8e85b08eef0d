#include "io-real/engine/endpoint.hpp"

#include <charconv>

namespace io_real::engine {
namespace {

constexpr std::uint16_t usual_port = 2375;  // Docker's default port without TLS

std::unexpected<std::string> refuse(std::string_view text) {
  return std::unexpected("unable to parse docker host `" + std::string(text) + "`");
}

}  // namespace

std::string Endpoint::text() const {
  if (!path.empty()) return "unix " + path;
  const bool bracketed = host.find(':') != std::string::npos;
  return "tcp " + (bracketed ? '[' + host + ']' : host) + ':' + std::to_string(port);
}

std::expected<Endpoint, std::string> parse_endpoint(std::string_view text) {
  Endpoint endpoint;
  if (text.starts_with('/')) return Endpoint{.path = std::string(text)};
  const auto colon = text.find("://");
  if (colon == std::string_view::npos) return refuse(text);
  const auto scheme = text.substr(0, colon);
  auto rest = text.substr(colon + 3);
  if (scheme == "unix")
    return rest.empty() ? std::expected<Endpoint, std::string>(refuse(text)) : Endpoint{.path = std::string(rest)};
  if (scheme != "tcp" && scheme != "http") return refuse(text);
  rest = rest.substr(0, rest.find('/'));
  endpoint.port = usual_port;
  const auto port_at = rest.rfind(':');
  if (port_at != std::string_view::npos && rest.find(']', port_at) == std::string_view::npos) {
    const auto port = rest.substr(port_at + 1);
    const auto read = std::from_chars(port.data(), port.data() + port.size(), endpoint.port);
    if (read.ec != std::errc{} || read.ptr != port.data() + port.size() || endpoint.port == 0) return refuse(text);
    rest = rest.substr(0, port_at);
  }
  if (rest.starts_with('[') && rest.ends_with(']')) rest = rest.substr(1, rest.size() - 2);
  if (rest.empty()) return refuse(text);
  endpoint.host = rest;
  return endpoint;
}

}  // namespace io_real::engine
