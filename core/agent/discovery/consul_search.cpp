#include "core/agent/discovery/consul_search.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/agent/world_calls.hpp"

namespace core::agent {
namespace {

constexpr Duration search_interval = 3s;        // time between searches while a server has no leader
constexpr Duration search_again_interval = 9s;  // delay before retrying a failed search
constexpr std::size_t datacenters_of_servers = 25;
constexpr std::size_t datacenters_of_clients = 9;

}  // namespace

ConsulSearch::ConsulSearch(const Config& config, Calls& calls, const ServerHalf& server, Joiner& joiner,
                           ConsulPresence& consul)
    : config_(config), server_(server), joiner_(joiner), consul_(consul), calls_(calls) {}

void ConsulSearch::open_calls(Turn& turn, std::size_t from) {
  open_http_calls(turn, calls_, from,
                  [this](Turn& later, const world::HttpAnswered& answer) { answered(later, answer); });
}

void ConsulSearch::on(Turn& turn, const Started&) {
  if (!is_enabled() || (!server_ && !(config_.client_servers.empty() && config_.retry_join.empty()))) return;
  search_at_ = turn.now.instant;
  wake(turn);
}

void ConsulSearch::on(Turn& turn, const NoServerAnswers&) {
  if (is_enabled() && !server_) search_at_ = std::min(search_at_, turn.now.instant);
}

void ConsulSearch::wake(Turn& turn) {
  if (turn.now.instant < search_at_) return;
  search_at_ = Instant::never();
  if (discovery_.under_way()) return;
  if (server_) {
    const bool is_alone = server_->gossip() != nullptr && server_->gossip()->members().size() <= 1;
    if (!is_alone || server_.leader_address() || !consul_.is_there()) {
      search_at_ = turn.now.instant + search_interval;
      return;
    }
  }
  const std::size_t from = turn.out.size();
  discovery_.begin(config_.consul->server_service, server_ ? "serf" : "rpc",
                   server_ ? datacenters_of_servers : datacenters_of_clients, consul_.connection(), turn.out);
  open_calls(turn, from);
}

void ConsulSearch::answered(Turn& turn, const world::HttpAnswered& answer) {
  const std::size_t from = turn.out.size();
  auto found = discovery_.answered(answer, consul_.connection(), turn.out);
  open_calls(turn, from);
  if (!found) return;
  if (server_) return found_for_server(turn, *found);
  found_for_client(turn, *found);
}

void ConsulSearch::found_for_server(Turn& turn, consul::Discovery::Found& found) {
  std::erase(found.addresses, config_.server->serf_advertise.text());
  search_at_ = turn.now.instant + (found.error.empty() ? search_interval : search_again_interval);
  if (found.addresses.empty()) return;
  joiner_.join(turn, found.addresses, [](Turn& later, int count, const std::string& error) {
    if (count > 0)
      later.log(world::LogLevel::info, "nomad", "joined servers discovered through Consul",
                {{"servers", std::to_string(count)}});
    else
      later.log(world::LogLevel::warn, "nomad", "failed to join servers discovered through Consul", {{"error", error}});
  });
}

void ConsulSearch::found_for_client(Turn& turn, const consul::Discovery::Found& found) {
  if (found.addresses.empty()) {
    joiner_.warn_of_no_servers(turn);
    search_at_ = turn.now.instant + search_again_interval;
    return;
  }
  turn.log(world::LogLevel::info, "client", "servers found by Consul",
           {{"servers", fmt::format("{}", fmt::join(found.addresses, ", "))}});
  joiner_.use_servers(turn, found.addresses, [](Turn&, int, const std::string&) {});
}

}  // namespace core::agent
