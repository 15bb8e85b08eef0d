#include "agent/daemon/host_config.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/serialize.hpp>

#include "agent/config/changes.hpp"
#include "agent/config/cluster_network.hpp"
#include "agent/config/consul.hpp"
#include "agent/config/core_config.hpp"
#include "agent/config/host_values.hpp"
#include "agent/config/managed.hpp"
#include "agent/config/plugins.hpp"
#include "agent/config/tls.hpp"
#include "agent/daemon/banner.hpp"
#include "io-real/host/fingerprint/fingerprint.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/net/http/peer_chain.hpp"

namespace agent::daemon {

std::string host_name() {
  char name[256] = {};
  return gethostname(name, sizeof name - 1) == 0 ? name : "localhost";
}

namespace {

std::string_view ip_bytes(const sockaddr* address) {
  if (address != nullptr && address->sa_family == AF_INET)
    return {reinterpret_cast<const char*>(&reinterpret_cast<const sockaddr_in*>(address)->sin_addr), 4};
  if (address != nullptr && address->sa_family == AF_INET6)
    return {reinterpret_cast<const char*>(&reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr), 16};
  return {};
}

// Returns the addresses of the host's network interfaces, IPv4 first. Within each address family, they are in interface
// order.
config::Interfaces host_interfaces() {
  config::Interfaces out;
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return out;
  const std::string default_interface = io_real::host::find_default_interface();
  for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    const auto address = core::Address::from_bytes(ip_bytes(one->ifa_addr), 0);
    if (!address) continue;
    std::size_t prefix = 0;
    for (const char byte : ip_bytes(one->ifa_netmask)) prefix += std::popcount(static_cast<unsigned char>(byte));
    const std::string label = one->ifa_name;  // the interface name, or an alias such as "eth0:1"
    const std::string name = label.substr(0, label.find(':'));
    out.push_back({name, *address, std::min(prefix, address->ip.size() * 8),
                   io_real::host::interface_flag_names(one->ifa_flags), name == default_interface});
  }
  freeifaddrs(all);
  return out;
}

// A reload takes the address that the start has recorded, and does not wait for the network.
std::string start_as_member(config::AgentConfig& settings, bool is_reload) {
  auto facts = config::read_machine_facts(settings.data_dir, is_reload ? config::Interfaces{} : host_interfaces());
  if (!facts) return facts.error();
  if (!is_reload)
    facts->key_at = [](const core::Address& at) {
      return core::trust::Peer(io_real::net::http::peer_chain(at)).key_id;
    };
  const auto start = config::start_managed(settings, *facts);
  return start ? "" : start.error();
}

HostConfig read_and_check(const config::AgentFlags& flags, bool is_reload) {
  HostConfig out;
  auto setup = config::load_agent(flags);
  if (!setup) {
    out.problems.errors = {"Error loading configuration:\n" + setup.error().text()};
    return out;
  }
  out.setup = std::move(*setup);
  if (std::string why = out.setup.config.managed ? start_as_member(out.setup.config, is_reload) : ""; !why.empty()) {
    out.problems.errors = {"Error loading configuration: " + why};
    return out;
  }
  out.as_written = out.setup.config;
  out.problems = config::with_places(config::validate(out.as_written), out.setup.places);
  out.problems.warnings.insert(out.problems.warnings.begin(), out.setup.warnings.begin(), out.setup.warnings.end());
  return out;
}

}  // namespace

HostConfig read_host_config(const config::AgentFlags& flags) {
  HostConfig out = read_and_check(flags, false);
  if (!out.problems.ok()) return out;
  config::AgentConfig& settings = out.setup.config;
  if (settings.name.empty()) settings.name = host_name();
  const config::Interfaces host = host_interfaces();
  config::take_consul_address_templates(config::consul_environment(), settings.consul);
  config::Problems more = config::fill_in_host_values(settings, host, io_real::net::look_up);
  config::listen_on_advertised(settings);
  if (auto addresses = config::resolve_addresses(settings, host))
    out.addresses = std::move(*addresses);
  else if (more.ok())
    more.errors.push_back(addresses.error());
  if (settings.enable_syslog && access("/dev/log", W_OK) != 0)
    more.warnings.emplace_back("WARNING: enable_syslog has no effect until a syslog daemon listens at /dev/log");
  more = config::with_places(std::move(more), out.setup.places);
  for (std::string& warning : config::plugin_warnings(settings, out.setup.places))
    more.warnings.push_back(std::move(warning));
  out.problems.errors = std::move(more.errors);
  out.problems.warnings.insert(out.problems.warnings.end(), more.warnings.begin(), more.warnings.end());
  return out;
}

std::string record_start(const config::AgentConfig& config) {
  if (config.managed_start == nullptr) return "";
  const core::trust::Start& start = *config.managed_start;
  // A full disk must not keep the agent from starting. The next start then decides the same again.
  for (const auto& [name, bytes] : start.writes)
    if (const std::string path = fmt::format("{}/{}/{}", config.data_dir, core::trust::folder, name);
        !io_real::host::replace_file(path, bytes, true))
      announce(config, io_real::host::errno_text("WARNING: failed to write " + path, errno));
  if (!start.notice.empty()) announce(config, start.notice);
  return start.refusal;
}

std::string new_address_of(const HostConfig& running) {
  return running.setup.config.managed ? config::new_address(running.setup.config, host_interfaces()) : "";
}

std::expected<io_real::loop::Reread, std::string> reread_config(const config::AgentFlags& flags,
                                                                const HostConfig& running, io_real::loop::Loop& loop) {
  const auto failed = [](const std::string& why) {
    return std::unexpected("==> Failed to reload configuration: " + why);
  };
  const HostConfig read = read_and_check(flags, true);
  if (!read.problems.ok()) return failed(fmt::format("{}", fmt::join(read.problems.errors, "\n")));
  auto tls = config::read_tls(read.as_written.tls);
  if (!tls) return failed(tls.error());
  // Report settings that did not take effect, because operators expect SIGHUP to apply them.
  for (const std::string& warning : read.problems.warnings)
    if (std::ranges::count(running.problems.warnings, warning) == 0) loop.say("==> " + warning);
  if (const auto changes = config::changes_for_restart(running.as_written, read.as_written); !changes.empty())
    loop.log({core::world::LogLevel::warn,
              "agent",
              "some changed settings take effect only after a restart",
              {{"settings", fmt::format("{}", fmt::join(changes, ", "))}}});
  const config::AgentConfig in_force = config::after_reload(running.setup.config, read.as_written);
  core::world::Reloaded event = config::reloaded(in_force, *config::log_level(in_force.log_level));
  event.settings->shown = boost::json::serialize(config::shown_config(in_force, running.addresses));
  return io_real::loop::Reread{std::move(event), std::move(*tls)};
}

}  // namespace agent::daemon
