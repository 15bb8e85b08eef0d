#include "core/client/dns/resolver_settings.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "core/base/text.hpp"
#include "core/client/dns/task_resolver.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"
#include "core/cloud/requests.hpp"

namespace core::client {
namespace {

// Neither engine's API tells these settings. This prints the flags of the daemon that runs as the agent's user in the
// agent's network, and then its configuration file.
constexpr const char* docker_settings_script = R"sh(
for name in $(grep -slx dockerd /proc/[0-9]*/comm); do
  process=${name%/comm}
  [ -O "$process" ] && [ "$process/ns/net" -ef /proc/self/ns/net ] && flags=$(tr '\0=\n' '   ' <"$process/cmdline") && break
done
echo "$flags"
file=$(echo "$flags" | sed -n 's/.* --config-file \([^ ]*\).*/\1/p')
cat "${file:-/etc/docker/daemon.json}")sh";
constexpr const char* podman_settings_script =
    "sed -s 's/#.*//; /^ *$/d' /usr/share/containers/containers.conf /etc/containers/containers.conf "
    "/etc/containers/containers.conf.d/*.conf";

struct EngineDnsSetting {
  std::vector<std::string> model::DnsConfig::* list;
  const char* docker_flag;
  const char* docker_key;
  const char* podman_key;
};
constexpr std::array<EngineDnsSetting, 3> engine_dns_settings{
    {{&model::DnsConfig::servers, "--dns", "/dns", "dns_servers"},
     {&model::DnsConfig::searches, "--dns-search", "/dns-search", "dns_searches"},
     {&model::DnsConfig::options, "--dns-opt", "/dns-opts", "dns_options"}}};

model::DnsConfig docker_resolver(std::string_view output) {
  const std::string_view line = output.substr(0, output.find('\n'));
  const auto flags = base::split<std::string>(line, " ");
  const boost::json::value file = cloud::json_of(std::string(output.substr(line.size()))).value_or(nullptr);
  model::DnsConfig out;
  for (const EngineDnsSetting& setting : engine_dns_settings) {
    for (std::size_t i = 1; i < flags.size(); ++i)
      if (flags[i - 1] == setting.docker_flag)
        for (std::string& one : base::split<std::string>(flags[i], ",")) (out.*setting.list).push_back(std::move(one));
    for (const auto& one : cloud::list_at(file, setting.docker_key))
      (out.*setting.list).push_back(cloud::text_at(one, ""));
  }
  return out;
}

model::DnsConfig podman_resolver(std::string_view output) {
  const RE2 assignment(R"((?m)^\s*(dns_\w+)\s*=\s*\[([^\]{]*))");
  re2::StringPiece rest(output.data(), output.size());
  model::DnsConfig out;
  for (std::string key, list; RE2::FindAndConsume(&rest, assignment, &key, &list);)
    for (const EngineDnsSetting& setting : engine_dns_settings)
      if (key == setting.podman_key) out.*setting.list = base::split<std::string>(list, " \t\r\n,\"'");
  return out;
}

}  // namespace

world::RunProgram read_resolver_settings(const std::string& engine) {
  world::RunProgram program = read_resolv_conf(host_resolv_conf);
  if (!engine.empty())
    program.argv = {"sh", "-c", engine == "docker" ? docker_settings_script : podman_settings_script};
  return program;
}

model::DnsConfig parse_resolver_settings(const std::string& engine, std::string_view output) {
  if (engine.empty()) return parse_resolv_conf(output);
  return engine == "docker" ? docker_resolver(output) : podman_resolver(output);
}

model::DnsConfig with_default_resolver(model::DnsConfig wanted, const model::DnsConfig& defaults) {
  for (const EngineDnsSetting& setting : engine_dns_settings)
    if ((wanted.*setting.list).empty()) wanted.*setting.list = defaults.*setting.list;
  return wanted;
}

world::DnsUpstream dns_upstream_of(const model::DnsConfig& resolver) {
  constexpr std::string_view timeout = "timeout:";
  constexpr int max_timeout_seconds = 30;
  world::DnsUpstream out;
  for (const std::string& server : resolver.servers) {
    const std::string ip = server.substr(0, server.find('%'));
    if (const Address address = dns_address(ip, standard_dns_port);
        address.is_set() && out.servers.size() < max_name_servers)
      out.servers.push_back(address.text() + server.substr(ip.size()));
  }
  if (out.servers.empty()) out.servers = {"127.0.0.1:53"};
  for (const std::string_view option : resolver.options) {
    if (option == "rotate") out.rotate = true;
    if (option.starts_with(timeout))
      out.timeout =
          1s * std::clamp(base::parse_number<int>(option.substr(timeout.size())).value_or(0), 1, max_timeout_seconds);
  }
  return out;
}

}  // namespace core::client
