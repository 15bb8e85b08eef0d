#include "agent/config/managed.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <filesystem>
#include "agent/config/text_files.hpp"
#include "core/base/text.hpp"

namespace agent::config {
namespace {

namespace trust = core::trust;

std::vector<trust::HostAddress> member_addresses(const Interfaces& host) {
  std::vector<trust::HostAddress> out;
  for (const InterfaceAddress& one : host)
    if (one.flags.starts_with("up") && !one.address.is_loopback()) out.push_back({one.interface, one.subnet()});
  return out;
}

std::string first_word(const std::string& text) { return text.substr(0, text.find_first_of(" \t\r\n")); }

void replace_ip(AgentConfig& config, const core::Address& before, const core::Address& after) {
  for (std::string* setting : {&config.bind_addr, &config.addresses.http, &config.addresses.rpc, &config.addresses.serf,
                               &config.advertise.http, &config.advertise.rpc, &config.advertise.serf}) {
    auto words = core::base::split<std::string>(*setting, " ");
    for (std::string& word : words)
      if (const auto address = core::Address::parse(word, 0); address && address->ip == before.ip)
        word = address->port == 0 ? after.ip_text() : core::Address{after.ip, address->port}.text();
    *setting = fmt::format("{}", fmt::join(words, " "));
  }
}

}  // namespace

std::string conflict_with_managed(const AgentConfig& config) {
  if (!config.server.authoritative_region.empty() && config.server.authoritative_region != config.region)
    return "a managed cluster cannot federate with other regions: remove server.authoritative_region";
  if (!config.tls.ca_file.empty() || !config.tls.cert_file.empty() || !config.tls.key_file.empty() ||
      config.tls.verify_https_client || config.tls.rpc_upgrade_mode)
    return "a managed cluster issues its own certificates: remove tls.ca_file, cert_file, key_file, "
           "verify_https_client and rpc_upgrade_mode";
  return "";
}

std::expected<trust::Start, std::string> start_managed(AgentConfig& config, const trust::MachineFacts& facts) {
  const auto unusable = [&](const std::string& why) {
    return std::unexpected(
        fmt::format("{}/{}. With `managed = true` the agent needs that file, which `nomad cluster join` writes",
                    config.data_dir, why));
  };
  core::Address configured = core::Address::parse(config.advertise.rpc, 0).value_or(core::Address{});
  configured.port = static_cast<std::uint16_t>(config.ports.http);
  auto start = trust::decide_start(configured, facts);
  if (!start) return unusable(start.error());
  config.region = start->credentials.region;
  if (std::string why = conflict_with_managed(config); !why.empty()) return std::unexpected(std::move(why));
  const std::string folder = fmt::format("{}/", trust::folder);
  config.managed_start = std::make_shared<const trust::Start>(*start);
  config.credentials = facts.files.at(folder + trust::credentials_file);
  config.name = start->credentials.name;
  config.acl.enabled = config.tls.http = config.tls.rpc = config.tls.verify_server_hostname = true;
  config.tls.ca_file = config.data_dir + '/' + folder + trust::authorities_file;
  config.tls.cert_file = config.data_dir + '/' + folder + trust::certificate_file;
  config.tls.key_file = config.data_dir + '/' + folder + trust::key_file;
  if (start->ip.ip != configured.ip) replace_ip(config, configured, start->ip);
  config.server.enabled = start->runs_server;
  // A server that has lost its state must wait for the others, and never found a second cluster.
  config.server.bootstrap_expect = 0;
  if (!start->runs_server) return start;
  const auto key = facts.files.find(folder + trust::gossip_key_file);
  if (key == facts.files.end()) return unusable(folder + trust::gossip_key_file + " is missing");
  config.server.encrypt = first_word(key->second);
  return start;
}

std::string add_managed_settings(AgentConfig& config) {
  const auto facts = read_machine_facts(config.data_dir, {});
  const auto start = facts ? start_managed(config, *facts) : std::unexpected(facts.error());
  return start ? start->refusal : start.error();
}

std::string new_address(const AgentConfig& running, const Interfaces& host) {
  if (running.managed_start == nullptr) return "";
  const core::Address now = trust::address_now(*running.managed_start, member_addresses(host));
  return now == running.managed_start->ip ? "" : now.ip_text();
}

std::expected<trust::MachineFacts, std::string> read_machine_facts(const std::string& data_dir,
                                                                   const Interfaces& host) {
  trust::MachineFacts out{first_word(read_small_file("/etc/machine-id").value_or("")), member_addresses(host)};
  if (out.machine_id == "uninitialized") out.machine_id.clear();  // during the first boot
  for (const std::string& file : trust::start_files()) {
    const std::string path = data_dir + '/' + file;
    std::error_code error;
    if (!std::filesystem::exists(path, error) && !error) continue;
    auto text = read_small_file(path);
    if (!text) return std::unexpected(std::move(text.error()));
    out.files[file] = std::move(*text);
  }
  return out;
}

}  // namespace agent::config
