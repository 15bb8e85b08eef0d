#include "agent/config/host_values.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/config/addresses.hpp"
#include "core/template/regex.hpp"
#include "core/template/sockaddr/address_template.hpp"
#include "core/template/text.hpp"

namespace agent::config {
namespace {

struct HostValue {
  enum class Holds { text, address, addresses };
  std::string key;
  std::string& value;
  Holds holds = Holds::text;
};

std::vector<HostValue> host_values(AgentConfig& config) {
  using enum HostValue::Holds;
  // Nomad accepts a URL in `advertise.http`, and operators rely on that.
  if (std::string& http = config.advertise.http; http.starts_with("http://") || http.starts_with("https://")) {
    http.erase(0, http.find("://") + 3);
    if (http.ends_with('/')) http.pop_back();
  }
  std::vector<HostValue> out{
      {"bind_addr", config.bind_addr, address},           {"addresses.http", config.addresses.http, addresses},
      {"addresses.rpc", config.addresses.rpc, address},   {"addresses.serf", config.addresses.serf, address},
      {"advertise.http", config.advertise.http, address}, {"consul.address", config.consul.address}};
  if (config.server.enabled) {
    out.push_back({"advertise.rpc", config.advertise.rpc, address});
    out.push_back({"advertise.serf", config.advertise.serf, address});
  }
  if (!config.client.enabled) return out;
  out.push_back({"consul.grpc_address", config.consul.grpc_address});
  out.push_back({"client.network_interface", config.client.network_interface});
  for (auto& [name, network] : config.client.host_network) {
    out.push_back({"client.host_network.interface", network.interface});
    out.push_back({"client.host_network.cidr", network.cidr});
  }
  return out;
}

std::vector<std::string> addresses_in(const std::string& value) {
  std::vector<std::string> out = core::templates::split(value, " ");
  std::erase(out, "");
  return out;
}

// Returns true if the text is a host name with an optional port. A name must contain a letter: text with only digits
// and dots is a mistyped IP address, which the resolver could turn into a different address.
bool is_host_name(const std::string& text) {
  return *core::templates::regex_match(R"(^[\w.-]*[a-zA-Z][\w.-]*(:\d+)?$)", text);
}

bool holds_hosts(const HostValue& one) {
  return one.holds != HostValue::Holds::text && !(one.key.starts_with("advertise.") && port_alone(one.value));
}

std::string check_addresses(const HostValue& one) {
  if (!holds_hosts(one)) return "";
  const std::vector<std::string> all = addresses_in(one.value);
  if (all.size() > 1 && one.holds == HostValue::Holds::address) return "expected one address, got " + one.value;
  for (const std::string& text : all)
    if (!core::Address::parse(text, 0) && !is_host_name(text)) return "not an IP address or a host name: " + text;
  return "";
}

// Renders an address template. An empty result is an error. Nomad falls back to the default address, but an operator
// who selects one interface does not want the agent to listen on all interfaces.
std::string fill_in_template(const HostValue& one, const Interfaces& host) {
  if (!core::templates::is_address_template(one.value)) return "";
  const auto text = core::templates::render_address_template(one.value, host);
  if (!text) return text.error();
  if (*core::templates::regex_match(R"(^(:\d+)?$)", *text)) {
    std::vector<std::string> has;
    for (const InterfaceAddress& each : host) has.push_back(each.interface + ' ' + each.subnet().text());
    return fmt::format("{} matches no address on this host; available addresses: {}", one.value, fmt::join(has, ", "));
  }
  one.value = *text;
  return check_addresses(one);
}

std::string fill_in_names(const HostValue& one, const LookUp& look_up) {
  if (!holds_hosts(one)) return "";
  std::vector<std::string> out;
  for (std::string& text : addresses_in(one.value)) {
    if (!core::Address::parse(text, 0)) {
      const std::size_t colon = std::min(text.find(':'), text.size());
      const auto found = look_up(text.substr(0, colon));
      if (!found) return found.error();
      // Prefer non-loopback addresses, because Debian also maps the host name to loopback.
      const core::Address best = std::ranges::min(
          *found, {}, [](const core::Address& address) { return std::pair{address.is_loopback(), address.ip.size()}; });
      text.replace(0, colon, best.ip.size() == 4 ? best.ip_text() : '[' + best.ip_text() + ']');
    }
    if (std::ranges::find(out, text) == out.end()) out.push_back(text);
  }
  one.value = fmt::format("{}", fmt::join(out, " "));
  return "";
}

}  // namespace

Problems fill_in_host_values(AgentConfig& config, const Interfaces& host, const LookUp& look_up) {
  Problems out;
  for (const HostValue& one : host_values(config)) {
    std::string error = fill_in_template(one, host);
    if (error.empty()) error = fill_in_names(one, look_up);
    if (error.empty()) continue;
    // An error in advertise.http is only a warning. Often only users' machines can resolve that name, and agents do not
    // depend on it.
    if (one.key == "advertise.http") {
      out.warnings.push_back(fmt::format("WARNING: {} is left at its default: {}", one.key, error));
      one.value.clear();
    } else {
      out.errors.push_back(one.key + ": " + error);
    }
  }
  return out;
}

std::vector<std::string> check_host_values(AgentConfig config) {
  std::vector<std::string> out;
  for (const HostValue& one : host_values(config)) {
    const std::string error = core::templates::is_address_template(one.value)
                                  ? core::templates::check_address_template(one.value)
                                  : check_addresses(one);
    if (!error.empty()) out.push_back(one.key + ": " + error);
  }
  return out;
}

}  // namespace agent::config
