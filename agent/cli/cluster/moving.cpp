// A member at another address or on other hardware (`cluster move`), and a copy of a member that joins as a new one.
#include <fmt/format.h>
#include <filesystem>
#include <tuple>
#include "agent/cli/cluster/commands.hpp"
#include "agent/cli/cluster/machine.hpp"
#include "agent/cli/connections/connections.hpp"
#include "agent/cli/files.hpp"
#include "agent/config/managed.hpp"
#include "io-real/net/http/peer_chain.hpp"

namespace agent::cli::cluster {
namespace {

Done delete_tree(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  return error ? Done(std::unexpect, fmt::format("delete {}: {}", path.string(), error.message())) : Done();
}

core::Address ip_in(const std::string& text) { return {core::Address::parse(text, 0).value_or(core::Address{}).ip, 0}; }

}  // namespace

Done Machine::read_address() {
  written_ip_ = ip_in(config_.advertise.rpc);
  if (!config_.managed || !credentials_) return {};
  const auto facts = config::read_machine_facts(config_.data_dir, own_interfaces());
  if (!facts) return std::unexpected(facts.error());
  // The commands that repair a missing file must work without it.
  config::AgentConfig started = config_;
  std::ignore = config::start_managed(started, *facts);
  config_.managed_start = started.managed_start;
  config_.advertise = started.advertise;
  config_.bind_addr = started.bind_addr;
  return {};
}

Done Machine::rewrite_address() {
  const core::Address ip = ip_in(ip_);
  if (!config_.managed || !written_ip_.is_set() || written_ip_ == ip) return {};
  const auto before = read_file({}, config_file());
  if (!before) return std::unexpected(fmt::format("read {}: {}", config_file(), before.error()));
  // An address stands in quotes, with or without a port.
  const auto up_to_port = [](const core::Address& address) {
    const std::string text = '"' + address.text();
    return text.substr(0, text.rfind(':') + 1);
  };
  std::string after = *before;
  for (const auto& [from, to] : {std::pair(up_to_port(written_ip_), up_to_port(ip)),
                                 std::pair('"' + written_ip_.ip_text() + '"', '"' + ip.ip_text() + '"')})
    for (std::size_t at = after.find(from); at != std::string::npos; at = after.find(from, at + to.size()))
      after.replace(at, from.size(), to);
  if (after == *before)
    return std::unexpected(fmt::format("{} does not have the address {}; change it where `advertise` is set",
                                       config_file(), written_ip_.ip_text()));
  if (Done written = put_config(after); !written) return written;
  written_ip_ = ip;
  call_.output(fmt::format("Wrote {} (the address {})", config_file(), ip_));
  return {};
}

Done Machine::record_machine() {
  if (Done rewritten = rewrite_address(); !rewritten) return rewritten;
  const auto facts = config::read_machine_facts(config_.data_dir, own_interfaces());
  if (!facts) return std::unexpected(facts.error());
  const auto [file, bytes] = core::trust::machine_file_for(ip_in(ip_), *facts);
  const Done written = write(file, bytes);
  return written ? delete_tree(path(core::trust::copy_file)) : written;
}

// The folder `csi` may have volumes mounted.
Done Machine::delete_node() const {
  const std::string folder = config_.client.state_dir.empty() ? config_.data_dir + "/client" : config_.client.state_dir;
  std::error_code absent;
  for (const auto& entry : std::filesystem::directory_iterator(folder, absent))
    if (entry.path().filename() != "csi")
      if (Done deleted = delete_tree(entry.path()); !deleted) return deleted;
  return {};
}

Done Machine::move() {
  const std::shared_ptr<const core::trust::Start> start = config_.managed_start;
  if (start == nullptr) return std::unexpected("this machine is not in a managed cluster");
  if (!name_.empty() && name_ != credentials_->name) return std::unexpected("a member keeps its name when it moves");
  if (!start->ip.is_set())
    return std::unexpected(fmt::format("`advertise.rpc` in {} must be an IP address for this command", config_file()));
  if (ip_.empty() && !start->lacks_ip) ip_ = start->ip.ip_text();
  if (ip_.empty())
    return std::unexpected(
        fmt::format("no interface has the address {}; give the new one with -advertise", start->ip.ip_text()));
  if (const auto address = core::Address::parse(ip_, 0); !address || address->port != 0 || address->is_unspecified())
    return std::unexpected("give this machine's IP address, without a port, with -advertise");
  if (!is_own_ip(ip_))
    call_.warn(fmt::format(R"(Warning: no interface of this machine has the address {}. Behind NAT, {} needs )"
                           R"(listen_on = "all")",
                           ip_, config_file()));
  if (Done stopped = stop(); !stopped) return stopped;
  if (const core::Address last{start->last_ip.ip, static_cast<std::uint16_t>(config_.ports.http)};
      last.is_set() && core::trust::Peer(io_real::net::http::peer_chain(last)).key_id == credentials_->key_id)
    return std::unexpected(
        fmt::format("{} is running at {}, and this disk is a copy of it. Switch that machine off for good, or run "
                    "`nomad cluster join -name NEW` here",
                    credentials_->name, last.ip_text()));
  return record_machine();
}

// store() writes the address into the configuration.
Done Machine::take_address() {
  const std::shared_ptr<const core::trust::Start> start = config_.managed_start;
  if (start == nullptr) return {};
  if (ip_.empty() && start->lacks_ip)
    return std::unexpected(
        fmt::format("no interface has the address {}; give the new one with -advertise", start->ip.ip_text()));
  if (!ip_.empty()) config_.advertise.rpc = ip_;
  return {};
}

Done Machine::forget_original(const core::Address& peer) {
  const std::shared_ptr<const core::trust::Start> start = config_.managed_start;
  if (start == nullptr) return {};
  if (name_.empty() || name_ == credentials_->name)
    return start->refusal.empty() ? Done() : std::unexpected(start->refusal);
  const bool is_elsewhere = start->has_moved() || start->lacks_ip || (!ip_.empty() && ip_in(ip_) != start->ip);
  if (start->refusal.empty() && !is_elsewhere)
    return std::unexpected(fmt::format(
        "this machine is the member \"{}\". To join under another name, remove it with `nomad cluster leave`, and run "
        "`nomad cluster reset` here",
        credentials_->name));
  if (const auto address = core::Address::parse(ip_, 0);
      !ip_.empty() && (!address || address->port != 0 || address->is_unspecified()))
    return std::unexpected("give this machine's IP address, without a port, with -advertise");
  Done done = ip_.empty() ? choose_network(peer) : Done();
  if (done) done = stop();
  // After a crash the disk is still known as a copy, or has no key at all.
  if (done) done = write(core::trust::copy_file, "`nomad cluster join` was interrupted\n");
  if (done) done = delete_node();
  if (done) done = delete_tree(server_dir());
  if (done) done = rewrite_address();
  const std::string aside = fmt::format("{}/{}.deleted", config_.data_dir, core::trust::folder);
  if (done) done = delete_tree(aside);
  if (!done) return done;
  std::ignore = Connections(call_.io()).remove(connection_name());
  std::error_code error;
  std::filesystem::rename(path(""), aside, error);
  if (error) return std::unexpected(fmt::format("move {}: {}", path(""), error.message()));
  call_.output(fmt::format("Deleted the key, node and state that were copied from {}", credentials_->name));
  done = delete_tree(aside);
  return done ? read() : done;
}

int move_machine(Call& call) {
  Machine machine(call, true);
  if (!call.parse_flags_only()) return call.exit();
  Done done = machine.read();
  if (done) done = machine.move();
  const auto runs = done ? machine.start() : std::unexpected(done.error());
  if (!runs) return call.fail("Error: " + runs.error());
  if (*runs) call.output(fmt::format("\n{} is in the cluster again.", machine.credentials()->name));
  return 0;
}

}  // namespace agent::cli::cluster
