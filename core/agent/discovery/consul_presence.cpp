// Consul beside this agent: it lists the agent itself, and knows where others are.
#include <algorithm>

#include <fmt/format.h>

#include "core/agent/impl.hpp"

namespace core::agent {
namespace {

constexpr Duration seek_interval = 3s;        // of servers without a leader
constexpr Duration seek_again_interval = 9s;  // after a failure
constexpr Duration longest_farewell = 3s;     // until Consul has heard that this agent is gone
constexpr std::size_t datacenters_of_servers = 25;
constexpr std::size_t datacenters_of_clients = 9;
constexpr const char* own_services = "agent";

}  // namespace

void Agent::Impl::begin_consul(Now now, world::Effects& effects) {
  if (!config_.consul) return;
  consul_.emplace(config_.consul->agent, consul::Asker::agent, rng_.fork());
  consul_->want(now, own_services, config_.consul->services);
  if (config_.consul->auto_join && (server_ || (config_.client_servers.empty() && config_.retry_join.empty())))
    seek_at_ = now.instant;
  wake_consul(now, effects);
}

void Agent::Impl::wake_consul(Now now, world::Effects& effects) {
  if (!consul_) return;
  if (consul_->deadline() <= now.instant) consul_->wake(now, effects);
  if (seek_at_ <= now.instant) seek_by_consul(now, effects);
}

// A server looks for others while its region has no leader and it knows nobody; a client while no server answers it.
void Agent::Impl::seek_by_consul(Now now, world::Effects& effects) {
  seek_at_ = Instant::never();
  if (discovery_.under_way() || !config_.consul->auto_join) return;
  if (server_) {
    seek_at_ = now.instant + seek_interval;
    const bool alone = server_->gossip() != nullptr && server_->gossip()->members().size() <= 1;
    if (!alone || server_->leader_address() || !consul_->is_there()) return;
    seek_at_ = Instant::never();
    discovery_.begin(config_.consul->server_service, "serf", datacenters_of_servers, consul_->connection(), effects);
  } else {
    discovery_.begin(config_.consul->server_service, "rpc", datacenters_of_clients, consul_->connection(), effects);
  }
}

void Agent::Impl::consul_answered(Now now, const world::HttpAnswered& answer, world::Effects& effects) {
  if (!discovery_.owns(answer.token)) {
    consul_->handle(now, answer, effects);
    return;
  }
  auto found = discovery_.answered(answer, consul_->connection(), effects);
  if (!found) return;
  if (server_) return join_found(now, std::move(*found), effects);
  if (found->addresses.empty()) {
    tell_of_no_servers(effects);  // nor does Consul know any
    seek_at_ = now.instant + seek_again_interval;
    return;
  }
  log(effects, world::LogLevel::info, "client", "servers found by Consul",
      {{"servers", fmt::format("{}", fmt::join(found->addresses, ", "))}});
  resolve(
      now, found->addresses, default_rpc_port,
      [this](Now at, std::vector<Address> addresses, const std::string&, world::Effects& out) {
        if (!addresses.empty()) feed_client(at, client::ServersSet{std::move(addresses)}, out);
      },
      effects);
}

void Agent::Impl::join_found(Now now, consul::Discovery::Found found, world::Effects& effects) {
  std::erase(found.addresses, config_.server->serf_advertise.text());
  seek_at_ = now.instant + (found.error.empty() ? seek_interval : seek_again_interval);
  if (found.addresses.empty()) return;
  join(
      now, found.addresses,
      [this](Now, int count, const std::string& error, world::Effects& out) {
        if (count > 0)
          log(out, world::LogLevel::info, "nomad", "joined servers found by Consul",
              {{"servers", std::to_string(count)}});
        else
          log(out, world::LogLevel::warn, "nomad", "servers found by Consul do not answer", {{"error", error}});
      },
      effects);
}

// True: the agent ends a moment later, when Consul has heard of it.
bool Agent::Impl::say_farewell(std::int32_t code, const std::string& reason, world::Effects& effects) {
  if (!consul_ || !consul_->is_there() || config_.consul->services.empty()) return false;
  if (farewell_) return false;
  farewell_ = Farewell{code, reason, now_.instant + longest_farewell};
  consul_->want(now_, own_services, {});
  wake_consul(now_, effects);
  return true;
}

// Nothing else happens in an agent that is about to end.
void Agent::Impl::go_on_with_farewell(Now now, const world::Event& event, world::Effects& effects) {
  if (const auto* answer = std::get_if<world::HttpAnswered>(&event); answer && consul_->owns(answer->token))
    consul_->handle(now, *answer, effects);
  if (consul_->deadline() <= now.instant) consul_->wake(now, effects);
  const bool hurried = std::holds_alternative<world::Signalled>(event);
  if (consul_->is_behind() && now.instant < farewell_->until && !hurried) return;
  shut_down(farewell_->code, farewell_->reason, effects);
}

Instant Agent::Impl::consul_deadline() const {
  if (!consul_) return Instant::never();
  return std::min({consul_->deadline(), seek_at_, farewell_ ? farewell_->until : Instant::never()});
}

}  // namespace core::agent
