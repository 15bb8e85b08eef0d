#include "agent/cli/cluster/machine.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>
#include <array>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <tuple>
#include "agent/cli/cluster/guards.hpp"
#include "agent/cli/connections/connections.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/setup/certificates.hpp"
#include "agent/config/agent_flags.hpp"
#include "agent/config/managed.hpp"
#include "core/crypto/certificate.hpp"
#include "core/describe/text.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/invitation.hpp"

namespace agent::cli::cluster {
namespace {

constexpr const char* cluster_config =
    R"(# Written by `nomad cluster`. Its name sorts last, so it overrides the other files. You may edit it.

# The name, role, region, TLS, ACLs and gossip key come from the folder `cluster` in data_dir.
managed  = true
data_dir = {}

# With "advertised", the agent's ports, DNS and the jobs' ports are only on the address below.
{}
advertise {{
  http = "{}"
  rpc  = "{}"
  serf = "{}"
}}

client {{
  enabled = true
  dns {{
    enabled = {}
  }}

  # Tasks reach a service as NAME:PORT. Other hosts reach only the ports with host_network = "public".
  private_services {{
    enabled = {}
  }}

  # While this agent is stopped, its tasks stay in service and are not replaced for so long.
  stop_grace = "{}"
}}

# The longest life of a file from `nomad connection create`.
acl {{
  token_max_expiration_ttl = "{}"
}}

telemetry {{
  prometheus_metrics         = true
  publish_node_metrics       = true
  publish_allocation_metrics = true
}}
)";

// A crash leaves the old file or the whole new one.
Done put_file(const std::string& path, const std::string& bytes) {
  std::error_code error;
  std::filesystem::remove(path + ".new", error);
  if (const Done written = write_new_file({}, path + ".new", bytes); !written)
    return std::unexpected(fmt::format("write {}: {}", path, written.error()));
  std::filesystem::rename(path + ".new", path, error);
  if (error) return std::unexpected(fmt::format("write {}: {}", path, error.message()));
  for (const char* up : {".", "..", "../.."}) {
    const int folder =
        ::open((std::filesystem::path(path).parent_path() / up).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0) continue;
    ::fsync(folder);
    ::close(folder);
  }
  return {};
}

Done make_folder(const std::string& path, unsigned mode) {
  std::error_code error;
  if (std::filesystem::create_directories(path, error))
    std::filesystem::permissions(path, static_cast<std::filesystem::perms>(mode), error);
  if (!error) return {};
  return std::unexpected(
      fmt::format("create {}: {}{}", path, error.message(), ::geteuid() == 0 ? "" : "; run this command as root"));
}

}  // namespace

Machine::Machine(Call& call, bool sets_up) : call_(call) {
  call.flags.add("config-dir", config_dir_, "The agent's configuration folder. Default /etc/nomad.d.", "path");
  if (!sets_up) return;
  call.flags
      .add("advertise", ip_,
           "IP address at which other machines reach this one. The agent and the jobs' ports listen there. Default: "
           "the configured one, the one that reaches the server, or the private one.",
           "ip")
      .add("name", name_, "Name of this machine in the cluster. Default: the agent's `name`, or the host name.", "name")
      .add("no-start", no_start_, "Write the files, but do not start the service.");
}

Done Machine::read() {
  if (!call_.io().runs_programs) return std::unexpected("this command needs a real machine");
  // Boot scripts have no HOME.
  if (::geteuid() == 0) call_.io().environment.try_emplace("HOME", "/root");
  while (config_dir_.size() > 1 && config_dir_.ends_with('/')) config_dir_.pop_back();
  config::AgentFlags flags;
  if (file_exists({}, config_dir_)) flags.config_paths = {config_dir_};
  auto setup = config::load_agent(flags);
  if (!setup) return std::unexpected(setup.error().text() + (::geteuid() == 0 ? "" : "\nRun this command as root."));
  config_ = std::move(setup->config);
  if (config_.data_dir.empty()) config_.data_dir = "/var/lib/nomad";
  credentials_ = core::trust::parse_credentials(read_file({}, path(core::trust::credentials_file)).value_or(""));
  if (!config_.managed && file_exists({}, config_file()))
    return std::unexpected(config_file() + " exists, and lacks `managed = true`; move it away");
  if (std::string why = config::conflict_with_managed(config_); !why.empty()) return std::unexpected(std::move(why));
  return read_address();
}

Done Machine::require_unused() const {
  if (is_in_use(config_.data_dir))
    return std::unexpected(fmt::format("an agent is running on {}; stop it first", config_.data_dir));
  if (file_exists({}, server_dir()))
    return std::unexpected(
        fmt::format("{} holds the state of another cluster; move it away if you no longer need it", server_dir()));
  return {};
}

std::string Machine::address_at(std::int64_t port) const {
  return core::Address::parse(ip_, static_cast<std::uint16_t>(port))->text();
}

Done Machine::choose_network(const std::optional<core::Address>& peer) {
  namespace base = core::base;
  const std::vector<base::HostAddress> all = own_addresses();
  const auto with_ip = [&](const std::string& ip) {
    const auto found = std::ranges::find(all, ip, [](const base::HostAddress& one) { return one.address.ip_text(); });
    return found != all.end() ? std::optional(*found) : std::nullopt;
  };
  const auto list = [](const std::vector<base::HostAddress>& addresses) {
    std::string out;
    for (const base::HostAddress& one : addresses)
      out += fmt::format("{}{} ({}, {})", out.empty() ? "" : ", ", one.address.ip_text(), one.device,
                         base::is_public(one.address) ? "public" : "private");
    return out;
  };
  const std::string routed = with_ip(own_ip(std::nullopt)).value_or(base::HostAddress{}).device;
  std::vector<base::HostAddress> others = base::outer_addresses(all, routed, config_.client.bridge_network_name);
  std::vector<base::HostAddress> best = base::cluster_candidates(others, routed);
  if (const std::string ip = peer ? own_ip(peer) : ""; !ip.empty())
    best = {with_ip(ip).value_or(base::HostAddress{"lo", core::Address::parse(ip, 0).value_or(core::Address{})})};
  for (const std::string& text : preferred_)
    if (const auto address = core::Address::parse(text, 0); address && with_ip(address->ip_text()))
      best = {with_ip(address->ip_text()).value_or(base::HostAddress{})};
  if (best.empty()) return std::unexpected("this machine has no network; give its IP address with -advertise");
  if (best.size() > 1)
    return std::unexpected("this machine has several networks; choose the cluster's with -advertise: " + list(best));
  const core::Address& chosen = best.front().address;
  ip_ = chosen.ip_text();
  std::erase_if(others, [&](const base::HostAddress& one) {
    return one.address == chosen || one.address.ip.size() != chosen.ip.size();
  });
  if (others.empty() && !base::is_public(chosen)) return {};
  call_.output(fmt::format("The agent, DNS and the jobs' ports listen on {}.", list(best)));
  if (!others.empty())
    call_.output(
        fmt::format("This machine also has {}. To take another address, run `nomad cluster reset`, and repeat "
                    "this command with -advertise.",
                    list(others)));
  return {};
}

std::expected<boost::json::object, std::string> Machine::request(bool is_server, const std::string& secret,
                                                                 const std::optional<core::Address>& peer) {
  for (const std::string& configured : {config_.advertise.rpc, config_.bind_addr})
    if (const auto address = core::Address::parse(configured, 0);
        ip_.empty() && address && !address->is_unspecified() && (config_.managed || !address->is_loopback()))
      ip_ = address->ip_text();
  if (ip_.empty())
    if (Done chosen = choose_network(peer); !chosen) return std::unexpected(chosen.error());
  if (const auto address = core::Address::parse(ip_, 0); !address || address->port != 0 || address->is_unspecified())
    return std::unexpected("give this machine's IP address, without a port, with -advertise");
  if (const auto written = core::Address::parse(config_.advertise.rpc, 0);
      config_.managed && written && written->ip != core::Address::parse(ip_, 0)->ip)
    return std::unexpected(fmt::format(
        "this machine was set up with the address {}; change it with `nomad cluster move`, or start over with "
        "`nomad cluster reset`",
        written->ip_text()));
  if (!is_own_ip(ip_))
    call_.warn(
        fmt::format("Warning: no interface of this machine has the address {}, which works only behind NAT", ip_));
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  if (name_.empty())
    name_ = credentials_ ? credentials_->name : config_.name.empty() ? std::string(host.data()) : config_.name;

  // Tasks of other users pass through the data directory.
  for (const auto& [folder, mode] :
       {std::pair(config_.data_dir, 0711U), std::pair(path(""), 0700U), std::pair(config_dir_, 0750U)})
    if (const Done made = make_folder(folder, mode); !made) return std::unexpected(made.error());
  const std::string key_path = path(core::trust::key_file);
  if (!file_exists({}, key_path))
    if (const Done made = put_file(key_path, core::crypto::generate_key(core::crypto::KeyKind::ecdsa, random_secret()));
        !made)
      return std::unexpected(made.error());
  const auto key = read_file({}, key_path);
  if (!key || !core::crypto::is_private_key(*key))
    return std::unexpected(key_path + ": " + (key ? "not a private key" : key.error()));
  return core::trust::join_request({.name = name_,
                                    .server = is_server,
                                    .http_address = address_at(config_.ports.http),
                                    .rpc_address = address_at(config_.ports.rpc),
                                    .serf_address = address_at(config_.ports.serf)},
                                   *key, secret);
}

Done Machine::write(const std::string& file, const std::string& bytes) const { return put_file(path(file), bytes); }

Done Machine::store(const core::trust::Credentials& credentials, const std::string& gossip_key,
                    const std::string& token) {
  credentials_ = credentials;
  if (!token.empty()) {
    const Connections connections(call_.io());
    std::ignore = connections.remove(connection_name());  // from an earlier run with this key
    const auto folder =
        connections.add(connection_name(), {.address = "https://" + address_at(config_.ports.http),
                                            .token = token,
                                            .server_name = core::trust::role_name(true, credentials.region),
                                            .ca = credentials.authorities});
    if (Done used = folder ? connections.use(connection_name()) : std::unexpected(folder.error()); !used) return used;
    call_.output(fmt::format("Wrote {} (the CLI's current connection, with a management token)", *folder));
  }
  // A new record would take an address that the machine has lost for a NAT's, and so hide the problem.
  const auto& start = config_.managed_start;
  const bool is_stale = start != nullptr && start->refusal.empty() && start->lacks_ip && start->ip.ip_text() == ip_;
  if (Done recorded = is_stale ? Done() : record_machine(); !recorded) return recorded;
  auto files = core::trust::files_of(credentials);
  if (credentials.server) files.insert(files.begin(), {core::trust::gossip_key_file, gossip_key});
  for (const auto& [file, bytes] : files)
    if (Done written = write(file, bytes); !written) return written;
  call_.output(fmt::format("Wrote {} (this machine's key and certificate)", path("")));
  return {};
}

Done Machine::put_config(const std::string& text) const { return put_file(config_file(), text); }

Done Machine::write_config() {
  if (config_.managed) return {};
  if (Done guarded = install_guards(call_, config_, config_dir_); !guarded) return guarded;
  const std::string obstacle = dns_obstacle(ip_);
  if (!obstacle.empty())
    call_.warn(fmt::format("Warning: DNS is off, because {}. You can enable it in {}", obstacle, config_file()));
  const std::string lack = wants_private_services_ ? private_services_obstacle() : "";
  if (!lack.empty())
    call_.warn(
        fmt::format("Warning: private_services is off, because {}. You can enable it in {}", lack, config_file()));
  const core::Duration token_ttl = config_.acl.token_max_expiration_ttl;
  const std::string stop_grace =
      config_.client.stop_grace ? core::describe::duration_text(*config_.client.stop_grace) : "5m";
  // Behind NAT, packets arrive at another address than the advertised one.
  const std::string listening =
      is_own_ip(ip_) ? R"(listen_on = "advertised")"
                     : fmt::format("listen_on = \"all\"\nbind_addr = \"{}\"", ip_.contains(':') ? "::" : "0.0.0.0");
  Done written =
      put_file(config_file(), fmt::format(cluster_config, boost::json::serialize(Json(config_.data_dir)), listening,
                                          address_at(config_.ports.http), address_at(config_.ports.rpc),
                                          address_at(config_.ports.serf), obstacle.empty(),
                                          wants_private_services_ && lack.empty(), stop_grace,
                                          token_ttl == config::AgentConfig{}.acl.token_max_expiration_ttl
                                              ? "8760h"
                                              : core::describe::duration_text(token_ttl)));
  if (written) call_.output("Wrote " + config_file());
  return written;
}

Api Machine::api() {
  ApiOptions options;
  options.address = "https://" + address_at(config_.ports.http);
  options.token = Connections(call_.io()).read(connection_name()).value_or(Connection{}).token;
  options.tls.ca_file = path(core::trust::authorities_file);
  options.tls.server_name = core::trust::role_name(credentials_->server, credentials_->region);
  options.patience = std::chrono::seconds(15);
  options.is_direct = true;
  return {call_.io(), options};
}

std::expected<bool, std::string> Machine::start() {
  if (const Done written = write_config(); !written) return std::unexpected(written.error());
  if (!no_start_ && has_service(config_dir_)) {
    if (const Done started = start_service(call_); !started) return std::unexpected(started.error());
  } else if (!is_in_use(config_.data_dir)) {
    call_.output("\nStart the agent with: nomad agent -config " + config_dir_);
    return false;
  }
  constexpr std::int64_t second = 1'000'000'000;
  for (const std::int64_t until = call_.io().now() + 60 * second;; call_.io().sleep(second / 5)) {
    const auto answer = api().get("/v1/cluster/ca");
    if (answer) return true;
    if (call_.io().now() < until) continue;
    return std::unexpected(
        fmt::format("the agent runs, but has no contact with a leader: {}\nThe servers must reach each other on TCP "
                    "port {} and on TCP and UDP port {}. "
                    "This machine advertises {} in {}. The agent keeps trying.",
                    answer.error().text, config_.ports.rpc, config_.ports.serf, ip_, config_file()));
  }
}

Done Machine::stop() const {
  if (has_service(config_dir_)) stop_service();
  if (is_in_use(config_.data_dir))
    return std::unexpected(fmt::format("an agent is running on {}; stop it first", config_.data_dir));
  return {};
}

Done Machine::reset() {
  if (Done stopped = stop(); !stopped) return stopped;
  if (credentials_) std::ignore = Connections(call_.io()).remove(connection_name());
  if (config_.managed_start != nullptr && !config_.managed_start->refusal.empty())
    if (Done deleted = delete_node(); !deleted) return deleted;
  for (const std::string& one : {server_dir(), path(""), config_file()}) {
    std::error_code error;
    const bool was_there = std::filesystem::remove_all(one, error) > 0;
    if (error) return std::unexpected(fmt::format("delete {}: {}", one, error.message()));
    if (was_there) call_.output("Deleted " + one);
  }
  return {};
}

}  // namespace agent::cli::cluster
