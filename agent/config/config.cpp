#include "agent/config/config.hpp"

#include <boost/json/object.hpp>

namespace agent::config {

AgentConfig dev_config() {
  AgentConfig config;
  config.dev_mode = true;
  config.bind_addr = "127.0.0.1";
  config.log_level = "DEBUG";
  config.enable_debug = true;
  config.disable_anonymous_signature = true;
  config.server.enabled = true;
  config.server.bootstrap_expect = 1;
  config.server.server_join.retry_interval = 1s;
  config.client.enabled = true;
  config.client.network_interface = "lo";
  config.client.server_join.retry_interval = 1s;
  config.client.gc_interval = 10min;
  config.client.gc_disk_usage_threshold = 99;
  config.client.gc_inode_usage_threshold = 99;
  config.client.gc_max_allocs = 50;
  config.plugin["raw_exec"].config = boost::json::object{{"enabled", true}};
  config.telemetry.prometheus_metrics = true;
  config.telemetry.publish_allocation_metrics = true;
  config.telemetry.publish_node_metrics = true;
  return config;
}

ServerJoin server_join(const ServerConfig& server) {
  ServerJoin join = server.server_join;
  join.start_join.insert(join.start_join.end(), server.start_join.begin(), server.start_join.end());
  join.retry_join.insert(join.retry_join.end(), server.retry_join.begin(), server.retry_join.end());
  if (server.retry_max != 0) join.retry_max = server.retry_max;
  if (server.retry_interval != Duration{}) join.retry_interval = server.retry_interval;
  return join;
}

}  // namespace agent::config

template <>
core::describe::Type& core::describe::detail::make_type(::agent::config::ClientConfig*) {
  using boost::describe::describe_members;
  using boost::describe::mod_public;
  using Members = boost::mp11::mp_append<describe_members<::agent::config::ClientConfig, mod_public>,
                                         describe_members<::agent::config::MoreOfClientConfig, mod_public>>;
  return make_structure<::agent::config::ClientConfig>(static_cast<Members*>(nullptr));
}

template <>
core::describe::Type& core::describe::detail::make_type(::agent::config::ServerConfig*) {
  using boost::describe::describe_members;
  using boost::describe::mod_public;
  using Members = boost::mp11::mp_append<describe_members<::agent::config::ServerConfig, mod_public>,
                                         describe_members<::agent::config::MoreOfServerConfig, mod_public>>;
  return make_structure<::agent::config::ServerConfig>(static_cast<Members*>(nullptr));
}
