#include "core/agent/discovery/consul_presence.hpp"

#include "core/agent/world_calls.hpp"

namespace core::agent {
namespace {

constexpr const char* own_services = "agent";

}  // namespace

ConsulPresence::ConsulPresence(const Config& config, Rng& rng, Calls& calls)
    : config_(config), rng_(rng), table_(calls), calls_(calls) {}

void ConsulPresence::open_calls(Turn& turn, std::size_t from) {
  open_http_calls(turn, calls_, from, [this](Turn& later, const world::HttpAnswered& answer) {
    const std::size_t next = later.out.size();
    consul_->handle(later.now, answer, later.out);
    open_calls(later, next);
  });
}

consul::Connection& ConsulPresence::connection() {
  check(consul_ != nullptr, "Consul is configured and the agent has started");
  return consul_->connection();
}

void ConsulPresence::on(Turn& turn, const Started&) {
  if (!config_.consul) return;
  consul_ = std::make_unique<consul::Consul>(config_.consul->agent, consul::Asker::agent, rng_.fork());
  consul_->connection().take_tokens_from([this] { return world::WorkToken{calls_.reserve().value}; });
  consul_->want(turn.now, own_services, config_.consul->services);
  wake(turn);
}

void ConsulPresence::wake(Turn& turn) {
  if (turn.now.instant < deadline()) return;
  const std::size_t from = turn.out.size();
  consul_->wake(turn.now, turn.out);
  open_calls(turn, from);
}

bool ConsulPresence::deregister(Turn& turn) {
  if (!is_there() || config_.consul->services.empty()) return false;
  consul_->want(turn.now, own_services, {});
  wake(turn);
  return true;
}

bool ConsulPresence::continue_deregistering(Turn& turn, const world::Event& event) {
  check(consul_ != nullptr, "deregistering requires a Consul connection");
  if (const auto* answer = base::get_if<world::HttpAnswered>(&event);
      answer != nullptr && calls_.owns({answer->token.value}))
    table_.deliver(turn, {answer->token.value}, *answer);
  wake(turn);
  return !consul_->is_behind();
}

}  // namespace core::agent
