#include "io-real/net/http/tunnel.hpp"

#include <array>

#include <fmt/format.h>
#include <boost/url/parse.hpp>

#include "core/base/address.hpp"
#include "core/base/base64.hpp"
#include "io-real/net/http/response_reader.hpp"

namespace io_real::net::http {
namespace {

using TunnelResult = std::expected<void, std::string>;

constexpr std::size_t max_socks_text_bytes = 255;

TunnelResult receive_from_proxy(Line& line, std::string& into, Deadline deadline) {
  const auto got = line.receive(into, deadline);
  if (!got) return std::unexpected(got.error());
  if (*got == Line::Got::bytes) return {};
  return std::unexpected(*got == Line::Got::end ? "the proxy closed the connection" : "i/o timeout");
}

TunnelResult open_http_tunnel(Line& line, const ForwardProxy& proxy, const std::string& target, Deadline deadline) {
  const std::string request =
      fmt::format("CONNECT {0} HTTP/1.1\r\nHost: {0}\r\n{1}\r\n", target, proxy.authorization());
  if (auto sent = line.send(request, deadline); !sent) return sent;
  ResponseReader reader(true, [](std::string_view) {});
  for (std::string input; !reader.header_complete(); input.erase(0, reader.take(input))) {
    if (!reader.error().empty()) return std::unexpected(reader.error());
    if (auto got = receive_from_proxy(line, input, deadline); !got) return got;
  }
  if (reader.status() / 100 == 2) return {};
  return std::unexpected(fmt::format("the proxy refused to connect to {}, with status {}", target, reader.status()));
}

std::string socks_text(const std::string& text) { return static_cast<char>(text.size()) + text; }

// Returns the second byte of the reply, which is the result in each step.
std::expected<std::uint8_t, std::string> socks_step(Line& line, const std::string& request, std::string& reply,
                                                    Deadline deadline) {
  reply.clear();
  if (const auto sent = line.send(request, deadline); !sent) return std::unexpected(sent.error());
  while (reply.size() < 2)
    if (const auto got = receive_from_proxy(line, reply, deadline); !got) return std::unexpected(got.error());
  return static_cast<std::uint8_t>(reply[1]);
}

TunnelResult log_in_to_socks(Line& line, const ForwardProxy& proxy, Deadline deadline) {
  std::string reply;
  const auto method = socks_step(line, proxy.user ? std::string{5, 2, 0, 2} : std::string{5, 1, 0}, reply, deadline);
  if (!method) return std::unexpected(method.error());
  if (reply[0] != 5) return std::unexpected("the proxy does not speak SOCKS5");
  if (*method == 0) return {};
  if (*method != 2 || !proxy.user) return std::unexpected("the proxy requires authentication");
  const auto status = socks_step(line, '\1' + socks_text(*proxy.user) + socks_text(proxy.password), reply, deadline);
  if (!status) return std::unexpected(status.error());
  if (*status != 0) return std::unexpected("the proxy refused the user name and password");
  return {};
}

TunnelResult open_socks_tunnel(Line& line, const std::string& host, std::uint16_t port, Deadline deadline) {
  if (host.size() > max_socks_text_bytes) return std::unexpected("the host name is too long");
  std::string request{5, 1, 0};
  if (const auto address = core::Address::parse(host, port))
    request += (address->ip.size() == 4 ? '\1' : '\4') + address->ip;
  else
    request += '\3' + socks_text(host);
  request += {static_cast<char>(port >> 8U), static_cast<char>(port)};
  std::string reply;
  const auto status = socks_step(line, request, reply, deadline);
  if (!status) return std::unexpected(status.error());
  constexpr std::array reasons{"general failure",     "not allowed",        "network is unreachable",
                               "host is unreachable", "connection refused", "timeout"};
  if (*status != 0)
    return std::unexpected(fmt::format("the proxy cannot connect to {}: {}", host,
                                       *status <= reasons.size() ? reasons[*status - 1] : "unsupported request"));
  // The reply ends with an address and a port. Its fourth byte gives the kind of that address.
  const auto size = [&]() -> std::size_t {
    return reply.size() < 5 ? 5 : reply[3] == 1 ? 10 : reply[3] == 4 ? 22 : 7 + static_cast<std::uint8_t>(reply[4]);
  };
  while (reply.size() < size())
    if (auto got = receive_from_proxy(line, reply, deadline); !got) return got;
  return {};
}

}  // namespace

std::expected<ForwardProxy, std::string> ForwardProxy::parse(const std::string& url) {
  const std::string whole = url.contains("://") ? url : "http://" + url;
  const auto parsed = boost::urls::parse_uri(whole);
  if (!parsed || parsed->host().empty()) return std::unexpected("the address of the proxy is not a URL");
  ForwardProxy out{.is_socks = parsed->scheme() == "socks5" || parsed->scheme() == "socks5h"};
  if (!out.is_socks && parsed->scheme() != "http")
    return std::unexpected(
        fmt::format("the scheme of a proxy must be http or socks5, not \"{}\"", std::string(parsed->scheme())));
  out.host = parsed->host_address();
  out.port = !parsed->port().empty() ? std::string(parsed->port()) : out.is_socks ? "1080" : "80";
  if (parsed->has_userinfo()) out.user = parsed->user();
  out.password = parsed->password();
  if (out.is_socks && std::max(out.user.value_or("").size(), out.password.size()) > max_socks_text_bytes)
    return std::unexpected("the user name or password for the proxy is too long");
  return out;
}

std::string ForwardProxy::authorization() const {
  return user ? "Proxy-Authorization: Basic " + core::base::to_base64(*user + ':' + password) + "\r\n" : "";
}

std::expected<void, std::string> open_tunnel(Line& line, const ForwardProxy& proxy, const std::string& host,
                                             std::uint16_t port, Deadline deadline) {
  if (!proxy.is_socks)
    return open_http_tunnel(line, proxy, fmt::format("{}:{}", host.contains(':') ? '[' + host + ']' : host, port),
                            deadline);
  if (auto logged_in = log_in_to_socks(line, proxy, deadline); !logged_in) return logged_in;
  return open_socks_tunnel(line, host, port, deadline);
}

}  // namespace io_real::net::http
