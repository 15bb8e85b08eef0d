#include "core/agent/halves/client_half.hpp"

#include <concepts>

namespace core::agent {

ClientHalf::ClientHalf(const Config& config, Rng& rng, Calls& calls) : table_(calls), section_(calls.new_section()) {
  if (!config.client) return;
  client::Config own = *config.client;
  if (config.server) own.in_process_server = true;
  own.is_member = !config.credentials.empty();
  client_.emplace(std::move(own), rng.fork(), section_);
}

const client::Client* ClientHalf::operator->() const {
  check(client_.has_value(), "the agent has a client");
  return &*client_;
}

void ClientHalf::feed(Turn& turn, const client::Event& event) {
  check(client_.has_value(), "the agent has a client");
  client::Effects effects{turn.out, calls_.back_end()};
  client_->handle(turn.now, event, effects);
  hand_over_answers(turn, effects);
  left_ = left_ || effects.left;
  if (!effects.broken.empty()) failure_ = std::move(effects.broken);
  if (effects.no_server_answers) turn.notify(NoServerAnswers{});
  // Announce the node ID before sending the client's calls, because servers reach the node over the connections it
  // opens.
  if (client_->node().id == node_id_) return;
  node_id_ = client_->node().id;
  turn.notify(NodeIdChanged{node_id_});
}

void ClientHalf::hand_over_answers(Turn& turn, client::Effects& effects) {
  const auto hand_over = [&]<class T>(T& answer) {
    if constexpr (requires { answer.token; }) {
      const parts::Ticket ticket{answer.token.value};
      table_.deliver(turn, ticket, std::move(answer));
    } else {
      turn.notify(std::move(answer));
    }
  };
  for (client::TaskNews& news : effects.of_tasks) base::visit(hand_over, news);
  if (effects.metadata_kept) hand_over(*effects.metadata_kept);
  for (client::VolumeAnswered& answer : effects.volume_answers) hand_over(answer);
}

void ClientHalf::set_api_tls(const world::ClientTls& tls) {
  if (client_) client_->set_api_tls(tls);
}

void ClientHalf::set_configured_metadata(Now now, const std::map<std::string, std::string>& meta) {
  if (client_) client_->set_configured_metadata(now, meta);
}

void ClientHalf::wake(Turn& turn) {
  if (deadline() <= turn.now.instant) feed(turn, world::Woken{});
}

}  // namespace core::agent
