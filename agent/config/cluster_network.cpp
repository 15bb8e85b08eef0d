#include "agent/config/cluster_network.hpp"

namespace agent::config {

std::string check_listen_on(const AgentConfig& config) {
  if (config.listen_on.empty()) return "";
  if (config.listen_on != "advertised" && config.listen_on != "all")
    return R"(listen_on must be "advertised" or "all"; got ")" + config.listen_on + '"';
  if (!config.managed) return "listen_on needs `managed = true`; use bind_addr and client.network_interface instead";
  if (config.listen_on == "advertised" && !core::Address::parse(config.advertise.rpc, 0))
    return R"(listen_on = "advertised" needs an IP address in advertise.rpc)";
  return "";
}

core::client::ClusterNetwork cluster_network(const AgentConfig& config) {
  using enum core::client::ListenOn;
  const auto own = core::Address::parse(config.advertise.rpc, 0);
  if (!config.managed || !own) return {};
  return {own->ip_text(), config.listen_on == "advertised" ? advertised : config.listen_on == "all" ? all : unset};
}

void listen_on_advertised(AgentConfig& config) {
  const auto own = core::Address::parse(config.advertise.rpc, 0);
  if (config.listen_on != "advertised" || !own) return;
  config.bind_addr = own->ip_text();
  if (config.addresses.http.empty() && !own->is_loopback()) config.addresses.http = config.bind_addr + " 127.0.0.1";
}

}  // namespace agent::config
