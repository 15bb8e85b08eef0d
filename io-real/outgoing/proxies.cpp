#include "io-real/outgoing/proxies.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <sstream>
#include <string_view>

#include <boost/url/parse.hpp>

#include "core/base/subnet.hpp"
#include "core/base/text.hpp"

namespace io_real::outgoing {
namespace {

struct Destination {
  bool https = false;
  std::string host;  // in lower case
  std::uint16_t port = 0;
  std::optional<core::Address> address;  // set if the host is an IP address
};

std::optional<Destination> destination_of(const std::string& text) {
  const auto url = boost::urls::parse_uri(text);
  if (!url) return std::nullopt;
  Destination out;
  out.https = url->scheme() == "https";
  out.host = core::base::lower_case(url->host());
  out.port = url->has_port() ? url->port_number() : out.https ? 443 : 80;
  out.address = core::Address::parse(out.host, out.port);
  return out;
}

bool is_local(const Destination& to) { return to.host == "localhost" || (to.address && to.address->is_loopback()); }

bool is_excepted(const Destination& to, std::string_view exception) {
  if (exception == "*") return true;
  if (const auto network = core::base::Subnet::parse(exception)) return to.address && network->contains(*to.address);
  if (const auto address = core::Address::parse(exception, to.port)) return to.address == address;
  if (const auto colon = exception.rfind(':'); colon != std::string_view::npos) {
    if (exception.substr(colon + 1) != std::to_string(to.port)) return false;
    exception = exception.substr(0, colon);
  }
  if (exception.starts_with("*.")) exception.remove_prefix(1);
  if (exception.empty() || to.address) return false;
  if (exception.starts_with('.')) return to.host.ends_with(exception);
  return to.host == exception || to.host.ends_with("." + std::string(exception));
}

std::string proxy_variable(const std::string& name) {
  for (const std::string& spelling : {name, core::base::lower_case(name)})
    if (const char* const value = std::getenv(spelling.c_str()); value != nullptr && *value != '\0') return value;
  return "";
}

}  // namespace

Proxies Proxies::from_environment() {
  return {proxy_variable("HTTP_PROXY"), proxy_variable("HTTPS_PROXY"), proxy_variable("NO_PROXY")};
}

std::string Proxies::of(const std::string& url) const {
  const auto to = destination_of(url);
  if (!to || is_local(*to)) return "";
  std::istringstream list(core::base::lower_case(exceptions));
  for (std::string exception; std::getline(list, exception, ',');) {
    std::erase(exception, ' ');
    if (is_excepted(*to, exception)) return "";
  }
  return to->https ? https : http;
}

bool is_on_this_machine(const std::string& url) {
  const auto to = destination_of(url);
  return to && is_local(*to);
}

}  // namespace io_real::outgoing
