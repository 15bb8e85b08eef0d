#include "core/agent/discovery/joiner.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/describe/text.hpp"

namespace core::agent {
namespace {

constexpr Duration lookup_interval = 15s;  // minimum time between lookups of a client's servers

// Returns a hint if an address uses the default HTTP or RPC port. Joining on those ports fails with a decoding error
// that does not explain the mistake.
std::string_view port_hint(const std::vector<std::string>& servers) {
  const auto is_other_port = [](const std::string& server) {
    const auto parts = host_port(server, default_serf_port);
    return parts && (parts->port == default_rpc_port || parts->port == default_http_port);
  };
  return std::ranges::any_of(servers, is_other_port) ? ". Use the gossip port (4648 by default) to join servers" : "";
}

// Unlike an IP address, a host name may resolve differently later.
bool is_name(const std::string& server) { return !Address::parse(server, default_rpc_port); }

}  // namespace

void Joiner::join(Turn& turn, const std::vector<std::string>& servers, Then then) {
  names_.resolve(turn, servers, default_serf_port, [this, then = std::move(then)](Turn& resolved, Names::Found& found) {
    if (found.addresses.empty()) return then(resolved, 0, found.error);
    // No timeout is needed here, because gossip applies its own to each address.
    server_.ask<server::Joined>(resolved, calls_, parts::Wait::without_limit("responses from the servers being joined"),
                                server::JoinRequested{{}, std::move(found.addresses)},
                                [then](Turn& later, OrRefused<server::Joined>& joined) {
                                  if (joined) return then(later, joined->count, joined->error);
                                  then(later, 0, joined.error().error);
                                });
  });
}

void Joiner::use_servers(Turn& turn, const std::vector<std::string>& servers, Then then) {
  names_.resolve(turn, servers, default_rpc_port, [this, then = std::move(then)](Turn& later, Names::Found& found) {
    const int count = static_cast<int>(found.addresses.size());
    if (count > 0) client_.feed(later, client::ServersSet{std::move(found.addresses)});
    then(later, count, found.error);
  });
}

void Joiner::on(Turn& turn, const Routed<api::JoinServers>& routed) {
  join(turn, routed.what.addresses,
       [this, caller = routed.request.caller, reply = std::move(routed.what.answer)](
           Turn& later, int count, const std::string& error) { replies_.answer(later, caller, reply(count, error)); });
}

void Joiner::on(Turn& turn, const Routed<api::UseServers>& routed) {
  use_servers(
      turn, routed.what.addresses,
      [this, caller = routed.request.caller, reply = std::move(routed.what.answer)](
          Turn& later, int count, const std::string& error) { replies_.answer(later, caller, reply(count, error)); });
}

void Joiner::warn_of_no_servers(Turn& turn) {
  if (!config_.client_servers.empty() || !config_.retry_join.empty() || std::exchange(has_warned_, true)) return;
  turn.log(world::LogLevel::warn, "client",
           "no servers are configured, so this client cannot join a cluster. List their RPC addresses (port 4647) in "
           "`client { servers = [...] }`");
}

void Joiner::on(Turn& turn, const Started&) {
  if (client_ && !server_) {
    if (!config_.consul || !config_.consul->auto_join) warn_of_no_servers(turn);
    find_servers(turn);
  }
  if (server_ && !config_.start_join.empty()) start_join(turn);
  retry_join(turn);
}

void Joiner::wake(Turn& turn) {
  if (retry_join_at_ <= turn.now.instant) retry_join(turn);
  if (find_servers_at_ <= turn.now.instant) find_servers(turn);
}

void Joiner::start_join(Turn& turn) {
  is_starting_ = true;
  join(turn, config_.start_join, [this](Turn& later, int count, const std::string& error) {
    is_starting_ = false;
    if (count == 0) return later.notify(ExitWanted{1, "failed to join: " + error});
    later.log(world::LogLevel::info, "agent", fmt::format("Join completed. Synced with {} initial agents", count));
  });
}

void Joiner::retry_join(Turn& turn) {
  retry_join_at_ = Instant::never();
  if (config_.retry_join.empty()) return;
  if (has_joined_) return rejoin(turn);
  const auto then = [this](Turn& later, int count, const std::string& error) { retry_ended(later, count, error); };
  if (server_) return join(turn, config_.retry_join, then);
  use_servers(turn, config_.retry_join, then);
}

void Joiner::retry_ended(Turn& turn, int count, const std::string& error) {
  if (count > 0) {
    turn.log(world::LogLevel::info, "agent.joiner", "retry join completed",
             {{"initial_servers", std::to_string(count)}, {"agent_mode", server_ ? "server" : "client"}});
    has_joined_ = true;
    if (server_ && std::ranges::any_of(config_.retry_join, is_name))
      retry_join_at_ = turn.now.instant + config_.retry_interval;
    return;
  }
  ++failed_attempts_;
  if (config_.retry_max > 0 && failed_attempts_ > config_.retry_max) {
    turn.log(world::LogLevel::error, "agent.joiner", "max join retry exhausted, exiting");
    return turn.notify(ExitWanted{1, "max join retry exhausted"});
  }
  turn.log(world::LogLevel::warn, "agent.joiner", "join failed",
           {{"error", server_ ? error + std::string(port_hint(config_.retry_join)) : error},
            {"retry", describe::duration_text(config_.retry_interval)}});
  retry_join_at_ = turn.now.instant + config_.retry_interval;
}

// Resolves the names and joins again while there is no leader. An earlier join may have reached only this server
// because DNS did not list the others yet, or the other servers may have changed addresses.
void Joiner::rejoin(Turn& turn) {
  const auto look_again = [this](Turn& later, int, const std::string&) {
    retry_join_at_ = later.now.instant + config_.retry_interval;
  };
  if (server_->leader_address() || is_stopping_) return look_again(turn, 0, "");
  join(turn, config_.retry_join, look_again);
}

// Resolves the client's server addresses. This can be needed more than once, because DNS may be unavailable at boot and
// the servers may move to new addresses.
void Joiner::find_servers(Turn& turn) {
  find_servers_at_ = Instant::never();
  std::vector<std::string> servers = config_.client_servers;
  // Skip the `retry_join` entries on the first lookup and while a retry is scheduled, because retry_join() resolves
  // them then.
  if (last_lookup_ && retry_join_at_ == Instant::never())
    servers.insert(servers.end(), config_.retry_join.begin(), config_.retry_join.end());
  last_lookup_ = turn.now.instant;
  names_.resolve(turn, servers, default_rpc_port, [this](Turn& later, Names::Found& found) {
    if (!found.error.empty()) {
      std::vector<world::LogField> fields{{"error", found.error}};
      if (found.addresses.empty()) {
        fields.push_back({"retry", describe::duration_text(lookup_interval)});
        find_servers_again(later.now);
      }
      later.log(world::LogLevel::error, "agent", "failed to resolve servers", std::move(fields));
    }
    client_.feed(later, client::ServersSet{std::move(found.addresses)});
  });
}

// A client beside a server has no configured servers to fall back on, but gossip knows them.
void Joiner::on(Turn& turn, const NoServerAnswers&) {
  if (!server_) return find_servers_again(turn.now);
  client::ServersSet known;
  for (const auto& list : {server_->server_addresses(), client_->status().servers})
    for (const std::string& text : list)
      if (const auto address = Address::parse(text)) known.servers.push_back(*address);
  // So far it has asked only its own server.
  if (client_->status().servers.empty()) std::erase(known.servers, config_.server->rpc_advertise);
  client_.feed(turn, std::move(known));
}

void Joiner::find_servers_again(Now now) {
  if (std::ranges::none_of(config_.client_servers, is_name) && std::ranges::none_of(config_.retry_join, is_name))
    return;
  find_servers_at_ = std::max(now.instant, last_lookup_.value_or(now.instant) + lookup_interval);
}

}  // namespace core::agent
