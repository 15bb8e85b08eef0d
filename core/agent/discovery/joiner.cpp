// Finding the others: names to addresses, joins at the start and until one succeeds (agent-config.md §8).
#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "core/agent/impl.hpp"
#include "core/base/discovery_query.hpp"
#include "core/describe/text.hpp"

namespace core::agent {
namespace {

struct HostPort {
  std::string host;
  std::uint16_t port;
};

// "host", "host:port"; addresses are dealt with before.
std::optional<HostPort> host_port(const std::string& text, std::uint16_t default_port) {
  const auto colon = text.rfind(':');
  if (colon == std::string::npos) return text.empty() ? std::nullopt : std::optional(HostPort{text, default_port});
  std::uint16_t port = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data() + colon + 1, end, port);
  if (colon == 0 || error != std::errc{} || stopped != end) return std::nullopt;
  return HostPort{text.substr(0, colon), port};
}

// Whoever names the HTTP or the RPC port instead hears only that the bytes which came back are none of gossip's.
std::string_view port_hint(const std::vector<std::string>& servers) {
  const auto is_other_port = [](const std::string& server) {
    const auto parts = host_port(server, default_serf_port);
    return parts && (parts->port == default_rpc_port || parts->port == default_http_port);
  };
  return std::ranges::any_of(servers, is_other_port)
             ? ". Servers join each other at the port of their gossip, 4648 unless configured"
             : "";
}

// What a name means may change; an address is what it is.
bool is_name(const std::string& server) { return !Address::parse(server, default_rpc_port); }

}  // namespace

void Agent::Impl::resolve(Now now, const std::vector<std::string>& names, std::uint16_t default_port,
                          std::function<void(Now, std::vector<Address>, std::string, world::Effects&)> done,
                          world::Effects& effects) {
  const std::uint64_t id = ++last_resolving_;
  Resolving& resolving = resolving_[id];
  resolving.done = std::move(done);
  for (const std::string& name : names) {
    if (const auto address = Address::parse(name, default_port)) {
      resolving.found.push_back(*address);
      continue;
    }
    // A query runs a program or uses this machine's credentials. So it has to be one of the configuration's: not what a
    // request or Consul has made up.
    const bool is_query = base::is_discovery_query(name) && std::ranges::count(config_.retry_join, name) > 0;
    const auto parts = is_query ? HostPort{name, default_port} : host_port(name, default_port);
    if (!parts) {
      resolving.error += fmt::format("{}\"{}\" is not host[:port]", resolving.error.empty() ? "" : "; ", name);
      continue;
    }
    const world::ResolveToken token{++last_name_};
    names_.emplace(token, std::pair{id, parts->port});
    ++resolving.open;
    if (is_query)
      effects.push_back(world::DiscoverServers{token, name});
    else
      effects.push_back(world::ResolveName{token, parts->host});
  }
  if (resolving.open == 0) resolve_ready(now, id, effects);
}

void Agent::Impl::name_resolved(Now now, const world::NameResolved& resolved, world::Effects& effects) {
  const auto name = names_.find(resolved.token);
  if (name == names_.end()) return;
  const auto [id, port] = name->second;
  names_.erase(name);
  Resolving& resolving = resolving_.at(id);
  for (Address address : resolved.addresses) {
    if (address.port == 0) address.port = port;
    resolving.found.push_back(address);
  }
  if (!resolved.error.empty()) resolving.error += (resolving.error.empty() ? "" : "; ") + resolved.error;
  if (--resolving.open == 0) resolve_ready(now, id, effects);
}

void Agent::Impl::resolve_ready(Now now, std::uint64_t id, world::Effects& effects) {
  Resolving ready = std::move(resolving_.at(id));
  resolving_.erase(id);
  ready.done(now, std::move(ready.found), std::move(ready.error), effects);
}

void Agent::Impl::join(Now now, const std::vector<std::string>& names,
                       std::function<void(Now, int, const std::string&, world::Effects&)> done,
                       world::Effects& effects) {
  resolve(
      now, names, default_serf_port,
      [this, done = std::move(done)](Now at, std::vector<Address> addresses, const std::string& error,
                                     world::Effects& out) {
        if (addresses.empty()) return done(at, 0, error, out);
        const server::Tag tag =
            ask_server<server::Joined>({}, [done](Now then, server::Joined& joined, world::Effects& more) {
              done(then, joined.count, joined.error, more);
            });
        feed_server(at, server::JoinRequested{tag, std::move(addresses)}, out);
      },
      effects);
}

void Agent::Impl::tell_of_no_servers(world::Effects& effects) {
  if (!config_.client_servers.empty() || !config_.retry_join.empty() || std::exchange(told_of_no_servers_, true))
    return;
  log(effects, world::LogLevel::warn, "client",
      "no servers are configured: this client joins no cluster. Name them in `client { servers = [...] }`, by the "
      "addresses of their RPC (port 4647)");
}

void Agent::Impl::begin_joins(Now now, world::Effects& effects) {
  if (client_ && !server_) {
    if (!config_.consul || !config_.consul->auto_join) tell_of_no_servers(effects);
    find_servers(now, effects);
  }
  if (!config_.start_join.empty() && server_)
    join(
        now, config_.start_join,
        [this](Now, int count, const std::string& error, world::Effects& out) {
          if (count > 0)
            log(out, world::LogLevel::info, "agent",
                fmt::format("Join completed. Synced with {} initial agents", count));
          else
            shut_down(1, "failed to join: " + error, out);
        },
        effects);
  retry_join(now, effects);
}

// A machine may start before its resolver does, and a name may mean another address once the servers have moved.
void Agent::Impl::find_servers(Now now, world::Effects& effects) {
  find_servers_at_ = Instant::never();
  std::vector<std::string> names = config_.client_servers;
  // At first `retry_join` tells the client of its own.
  if (sought_servers_ && retry_join_at_ == Instant::never())
    names.insert(names.end(), config_.retry_join.begin(), config_.retry_join.end());
  sought_servers_ = now.instant;
  resolve(
      now, names, default_rpc_port,
      [this](Now at, std::vector<Address> addresses, const std::string& error, world::Effects& out) {
        if (!error.empty()) {
          std::vector<world::LogField> fields{{"error", error}};
          if (addresses.empty()) {
            fields.push_back({"retry", describe::duration_text(seek_servers_interval)});
            find_servers_again(at);
          }
          log(out, world::LogLevel::error, "agent", "failed to resolve servers", std::move(fields));
        }
        feed_client(at, client::ServersSet{std::move(addresses)}, out);
      },
      effects);
}

void Agent::Impl::find_servers_again(Now now) {
  if (server_ ||
      (std::ranges::none_of(config_.client_servers, is_name) && std::ranges::none_of(config_.retry_join, is_name)))
    return;
  find_servers_at_ = std::max(now.instant, sought_servers_.value_or(now.instant) + seek_servers_interval);
}

// A join that has succeeded may have reached this server alone, because the name did not list the others yet; or they
// have all moved since. So the names are looked up again for as long as there is no leader.
void Agent::Impl::rejoin(Now now, world::Effects& effects) {
  const auto look_again = [this](Now at, int, const std::string&, world::Effects&) {
    retry_join_at_ = at.instant + config_.retry_interval;
  };
  if (server_->leader_address() || going_ != Going::no) return look_again(now, 0, "", effects);
  join(now, config_.retry_join, look_again, effects);
}

void Agent::Impl::retry_join(Now now, world::Effects& effects) {
  retry_join_at_ = Instant::never();
  if (config_.retry_join.empty()) return;
  if (has_joined_) return rejoin(now, effects);
  const bool of_server = server_.has_value();
  const auto done = [this, of_server](Now at, int count, const std::string& error, world::Effects& out) {
    if (count > 0) {
      log(out, world::LogLevel::info, "agent.joiner", "retry join completed",
          {{"initial_servers", std::to_string(count)}, {"agent_mode", of_server ? "server" : "client"}});
      has_joined_ = true;
      if (of_server && std::ranges::any_of(config_.retry_join, is_name))
        retry_join_at_ = at.instant + config_.retry_interval;
      return;
    }
    ++join_attempts_;
    if (config_.retry_max > 0 && join_attempts_ > config_.retry_max) {
      log(out, world::LogLevel::error, "agent.joiner", "max join retry exhausted, exiting");
      return shut_down(1, "max join retry exhausted", out);
    }
    log(out, world::LogLevel::warn, "agent.joiner", "join failed",
        {{"error", of_server ? error + std::string(port_hint(config_.retry_join)) : error},
         {"retry", describe::duration_text(config_.retry_interval)}});
    retry_join_at_ = at.instant + config_.retry_interval;
  };
  if (of_server) return join(now, config_.retry_join, done, effects);
  resolve(
      now, config_.retry_join, default_rpc_port,
      [this, done](Now at, std::vector<Address> addresses, const std::string& error, world::Effects& out) {
        const int count = static_cast<int>(addresses.size());
        if (count > 0) feed_client(at, client::ServersSet{std::move(addresses)}, out);
        done(at, count, error, out);
      },
      effects);
}

}  // namespace core::agent
