// Wraps the agent's server, if server mode is enabled. Other parts of the agent read the server through `->`, and
// modify it only through feed() and ask().
//
// The server's outputs are queued so that it is never re-entered. ServerOutputs and ChangedRows drain the queues before
// the turn ends.
#pragma once

#include <expected>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/agent/agent.hpp"
#include "core/agent/turn.hpp"
#include "core/base/function_ref.hpp"
#include "core/base/queue.hpp"

namespace core::agent {
/// The server's response to a request. The output's tag identifies the request.
struct ServerAnswer {
  server::Output output;
};
}  // namespace core::agent

template <>
struct core::parts::CallKind<core::agent::ServerAnswer> {
  static agent::ServerAnswer timed_out(Ticket ticket, const std::string& message) {
    return {server::Refused{{ticket.value}, message, false, wire::rpc::FailureCode::timed_out}};
  }
  static void cancel(agent::Turn&, Ticket) {}
};

namespace core::agent {

template <class Answer>
using OrRefused = std::expected<Answer, server::Refused>;

class ServerHalf {
 public:
  ServerHalf(const Config& config, Rng& rng, Calls& calls);

  explicit operator bool() const { return server_.has_value(); }
  /// Returns null if server mode is disabled.
  const server::Server* get() const { return server_ ? &*server_ : nullptr; }
  const server::Server* operator->() const;
  /// Returns nullopt if there is no local server or no known leader.
  std::optional<Address> leader_address() const { return server_ ? server_->leader_address() : std::nullopt; }
  /// Calls Server::is_client_of, which caches verified identities.
  bool is_client_of(const model::Node& node, std::string_view shown, WallTime now);

  /// Requires server mode.
  void feed(Turn& turn, const server::Event& event);
  void feed(Turn& turn, const world::DirectoryRead& read);
  /// Feeds the server the answer to one of its calls. Returns false if it has no such call open.
  template <class Answer>
  bool deliver(Turn& turn, const Answer& answer) {
    if constexpr (base::AlternativeOf<Answer, server::EventKinds>) {
      if (section_.has({answer.token.value})) {
        feed(turn, answer);
        return true;
      }
    }
    return false;
  }
  /// Sends the server a request tagged with a ticket. `then(Turn&, OrRefused<Answer>&)` receives the response after
  /// ask() has returned, possibly in the same turn. A timeout is reported as a refusal, so do not set a timeout on a
  /// write, which could still be applied.
  template <class Answer, class Question, class Then>
  void ask(Turn& turn, Calls::Owner& owner, parts::Wait wait, Question question, Then then) {
    auto heard = [then = std::move(then)](Turn& later, ServerAnswer& answer) mutable {
      auto* const refused = base::get_if<server::Refused>(&answer.output);
      OrRefused<Answer> result = refused != nullptr ? OrRefused<Answer>(std::unexpect, std::move(*refused))
                                                    : OrRefused<Answer>(std::move(base::get<Answer>(answer.output)));
      then(later, result);
    };
    question.tag = {owner.open<ServerAnswer>(turn.now.instant, std::move(wait), std::move(heard)).value};
    feed(turn, std::move(question));
  }

  /// From now on the server gets no event, so it sends, writes and answers nothing more.
  void halt() { is_halted_ = true; }
  bool is_halted() const { return is_halted_; }

  bool has_output() const { return !outputs_.empty(); }
  server::Output take_output() { return outputs_.take(); }
  bool has_touched() const { return !touched_.empty(); }
  std::vector<state::Touched> take_touched() { return std::exchange(touched_, {}); }

  using Hooks = parts::Hooks<parts::Timer, world::DatagramReceived, world::StreamAccepted, world::StreamConnected,
                             world::StreamReceived, world::StreamClosed>;
  // Handles gossip packets and streams. Rpc handles all other streams.
  void on(Turn& turn, const world::DatagramReceived& event);
  void on(Turn& turn, const world::StreamAccepted& event);
  void on(Turn& turn, const world::StreamConnected& event);
  void on(Turn& turn, const world::StreamReceived& event);
  void on(Turn& turn, const world::StreamClosed& event);
  void wake(Turn& turn);
  Instant deadline() const { return server_ && !is_halted_ ? server_->deadline() : Instant::never(); }

 private:
  void run(Turn& turn, base::FunctionRef<void(server::Effects&)> call);
  bool is_gossip(world::StreamId stream) const;

  std::optional<server::Server> server_;
  parts::CallSection section_;
  base::Queue<server::Output> outputs_;
  std::vector<state::Touched> touched_;
  std::set<world::StreamId> accepted_;  // streams accepted on the Serf port
  bool is_halted_ = false;
};

}  // namespace core::agent
