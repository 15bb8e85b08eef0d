#include "core/agent/halves/server_half.hpp"

#include "core/agent/world_calls.hpp"

namespace core::agent {

ServerHalf::ServerHalf(const Config& config, Rng& rng, Calls& calls) : section_(calls.new_section()) {
  if (!config.server) return;
  server::Config own = *config.server;
  own.is_managed = !config.credentials.empty();
  server_.emplace(std::move(own), rng.fork(), section_);
}

const server::Server* ServerHalf::operator->() const {
  check(server_.has_value(), "the agent has a server");
  return &*server_;
}

bool ServerHalf::is_client_of(const model::Node& node, std::string_view shown, WallTime now) {
  return server_ && server_->is_client_of(node, shown, now);
}

void ServerHalf::feed(Turn& turn, const server::Event& event) {
  run(turn, [&](server::Effects& effects) { server_->handle(turn.now, event, effects); });
}

void ServerHalf::feed(Turn& turn, const world::DirectoryRead& read) {
  run(turn, [&](server::Effects& effects) { server_->take_files(turn.now, read, effects); });
}

void ServerHalf::run(Turn& turn, base::FunctionRef<void(server::Effects&)> call) {
  check(server_.has_value(), "the agent has a server");
  if (is_halted_) return;
  const std::size_t from = turn.out.size();
  server::Effects effects{turn.out, outputs_.back_end(), touched_};
  call(effects);
  const auto note = [&]<class T>(const T& effect) {
    if constexpr (std::same_as<T, world::CloseStream>) accepted_.erase(effect.stream);
    if constexpr (requires { awaits(effect); })
      section_.describe({effect.token.value}, awaits(effect).what, turn.now.instant);
  };
  for (std::size_t at = from; at < turn.out.size(); ++at) base::visit(note, turn.out[at]);
}

// Streams opened by the core have even IDs. Rpc uses multiples of four, and gossip uses the other even numbers.
bool ServerHalf::is_gossip(world::StreamId stream) const {
  return server_ && (stream.value % 4 == 2 || accepted_.contains(stream));
}

void ServerHalf::on(Turn& turn, const world::DatagramReceived& event) {
  if (server_) feed(turn, event);
}

void ServerHalf::on(Turn& turn, const world::StreamAccepted& event) {
  if (!server_ || event.listener == world::Listener::rpc) return;
  accepted_.insert(event.stream);
  feed(turn, event);
}

void ServerHalf::on(Turn& turn, const world::StreamConnected& event) {
  if (is_gossip(event.stream)) feed(turn, event);
}

void ServerHalf::on(Turn& turn, const world::StreamReceived& event) {
  if (is_gossip(event.stream)) feed(turn, event);
}

void ServerHalf::on(Turn& turn, const world::StreamClosed& event) {
  if (!is_gossip(event.stream)) return;
  feed(turn, event);
  accepted_.erase(event.stream);
}

void ServerHalf::wake(Turn& turn) {
  if (deadline() <= turn.now.instant) feed(turn, world::Woken{});
}

}  // namespace core::agent
