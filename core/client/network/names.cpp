#include "core/client/network/names.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/address.hpp"
#include "core/client/dns/resolver_settings.hpp"
#include "core/client/task/interpolation.hpp"

namespace core::client {
namespace {

constexpr std::size_t container_name_length = 12;  // same length as Docker's generated hostnames

std::vector<std::string> words_of_line(std::string_view line) {
  std::vector<std::string> out;
  while (!line.empty()) {
    const std::size_t end = std::min(line.find_first_of(" \t\r"), line.size());
    if (end > 0) out.emplace_back(line.substr(0, end));
    line.remove_prefix(std::min(end + 1, line.size()));
  }
  return out;
}

// /etc/hosts and resolv.conf have no escaping, so line terminators in `text` are replaced with spaces.
std::string one_line(std::string text) {
  std::ranges::replace_if(text, [](char c) { return c == '\n' || c == '\r' || c == '\0'; }, ' ');
  return text + '\n';
}

bool is_ip_address(const std::string& text) {
  return text.contains(':') ? Address::parse('[' + text + "]:1").has_value() : Address::parse(text + ":1").has_value();
}

bool runs_in_container(const TaskPlace& place, const model::Task& task) {
  const drivers::Row* const row = place.driver_of(task);
  return row != nullptr && row->abilities.files == drivers::Files::image;
}

// Returns the hostname that the group's containers share. It cannot use variables added by task preparation steps,
// because the network is created before those steps run.
std::string hostname_of_containers(const TaskPlace& any) {
  for (const model::Task& task : any.group.tasks) {
    if (!runs_in_container(any, task)) continue;
    const TaskPlace place{.alloc = any.alloc,
                          .group = any.group,
                          .task = task,
                          .node = any.node,
                          .region = any.region,
                          .alloc_dir = any.alloc_dir,
                          .files = drivers::Files::image,
                          .rows = any.rows};
    const drivers::NetworkOptions options = network_options(place, TaskEnv(place));
    if (!options.leaves_group_network && !options.hostname.empty()) return options.hostname;
  }
  std::string name = any.alloc.id;
  std::erase(name, '-');
  name = name.substr(0, container_name_length);
  // Resolvers read a name of decimal digits as an IP address, and do not look it up.
  return name.find_first_not_of("0123456789") == std::string::npos ? 'a' + name : name;
}

// Replaces Docker's alias "host-gateway" with the host's IP address. The container engine cannot do this, because the
// client writes /etc/hosts itself.
std::string address_of_extra_host(const TaskPlace& place, std::string written) {
  if (written != "host-gateway") return written;
  for (const char* const attribute : {"driver.docker.bridge_ip", "unique.network.ip-address"})
    if (const auto found = place.node.attributes.find(attribute); found != place.node.attributes.end())
      return found->second;
  return written;
}

}  // namespace

const model::NetworkResource* own_network(const model::TaskGroup& group) {
  if (group.networks.empty()) return nullptr;
  const std::string& mode = group.networks.front().mode;
  return mode == "bridge" || mode == "none" || mode.starts_with("cni/") ? &group.networks.front() : nullptr;
}

std::string hostname_of(const TaskPlace& place) {
  const model::NetworkResource* const network = own_network(place.group);
  if (network == nullptr) return "";
  std::string name = network->hostname;
  if (!name.empty()) name = TaskEnv(group_place(place)).interpolate(std::string_view(name));
  return name.empty() && runs_in_container(place, place.task) ? hostname_of_containers(place) : name;
}

std::expected<std::optional<std::string>, std::string> hosts_file(const TaskPlace& place,
                                                                  const drivers::NetworkOptions& options) {
  const model::NetworkResource* const network = own_network(place.group);
  const auto& status = place.alloc.network_status;
  // On the container engine's own bridge, the client does not know the task's address before it starts, so the engine
  // writes the file.
  if (network == nullptr || options.leaves_group_network || (!status && network->mode != "none")) return std::nullopt;
  std::string name = hostname_of(place);
  if (const auto host = place.node.attributes.find("unique.hostname");
      name.empty() && host != place.node.attributes.end())
    name = host->second;
  std::string out =
      "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\nfe00::0 ip6-localnet\nff00::0 ip6-mcastprefix\n"
      "ff02::1 ip6-allnodes\nff02::2 ip6-allrouters\n";
  out += one_line(fmt::format("{} {}", status ? status->address : "127.0.0.1", name));
  for (const std::string& entry : options.extra_hosts) {
    const std::size_t colon = entry.find(':');
    if (colon == std::string::npos) return std::unexpected(fmt::format("invalid hosts entry \"{}\"", entry));
    const std::string address = address_of_extra_host(place, entry.substr(colon + 1));
    if (!is_ip_address(address)) return std::unexpected(fmt::format("invalid IP address \"{}\"", entry));
    out += one_line(fmt::format("{} {}", address, entry.substr(0, colon)));
  }
  // Add aliases for the host only if it has a non-loopback address. Inside the group's network, a loopback address
  // refers to the group itself.
  const auto host = place.node.attributes.find("unique.network.ip-address");
  if (network->mode == "none" || host == place.node.attributes.end() || host->second.starts_with("127.") ||
      host->second == "::1")
    return out;
  for (const std::string& alias : options.names_of_host)
    if (std::ranges::none_of(options.extra_hosts, [&](const auto& entry) { return entry.starts_with(alias + ':'); }))
      out += one_line(fmt::format("{} {}", host->second, alias));
  return out;
}

std::optional<model::DnsConfig> dns_of(const TaskPlace& place, const TaskEnv& env,
                                       const drivers::NetworkOptions& options) {
  const auto& networks = place.group.networks;
  if (!networks.empty() && networks.front().dns) return interpolated(env, *networks.front().dns);
  // If the task is not in a group network, the driver applies its own DNS options.
  if (own_network(place.group) == nullptr || options.leaves_group_network) return std::nullopt;
  if (!options.dns.servers.empty() || !options.dns.searches.empty() || !options.dns.options.empty()) return options.dns;
  return place.alloc.network_status ? place.alloc.network_status->dns : std::nullopt;
}

world::RunProgram read_resolv_conf(const char* path) {
  return {.argv = {"cat", path}, .timeout = 10s, .output_limit = std::uint64_t{64} * 1024};
}

model::DnsConfig parse_resolv_conf(std::string_view text) {
  model::DnsConfig out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    std::vector<std::string> words = words_of_line(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (words.size() < 2) continue;
    const std::string key = words.front();
    words.erase(words.begin());
    if (key == "nameserver") out.servers.push_back(words.front());
    if (key == "search") out.searches = words;  // the last line wins
    if (key == "domain") out.searches = {words.front()};
    if (key == "options") out.options.insert(out.options.end(), words.begin(), words.end());
  }
  return out;
}

std::string resolv_conf(model::DnsConfig wanted, const model::DnsConfig& of_host) {
  wanted = with_default_resolver(std::move(wanted), of_host);
  std::string out;
  if (!wanted.searches.empty()) out += one_line(fmt::format("search {}", fmt::join(wanted.searches, " ")));
  for (const std::string& server : wanted.servers) out += one_line("nameserver " + server);
  if (!wanted.options.empty()) out += one_line(fmt::format("options {}", fmt::join(wanted.options, " ")));
  return out;
}

}  // namespace core::client
