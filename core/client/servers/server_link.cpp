#include "core/client/servers/server_link.hpp"

namespace core::client {
namespace {

constexpr Duration next_server_within = 5s / 16;  // Nomad's RPC hold timeout divided by its jitter fraction

// True for errors from a healthy server, where trying another server would not help.
bool is_final(wire::rpc::FailureCode code) {
  using enum wire::rpc::FailureCode;
  return code == node_not_found || code == wrong_secret || code == refused || code == too_large || code == second_agent;
}

}  // namespace

void ServerLink::on(Turn& turn, const ServersSet& set) {
  const bool had_none = servers_.empty();
  servers_.set(set.servers, turn.rng);
  ++list_version_;
  if (had_none && !servers_.empty()) turn.tell(ServersKnown{});
}

parts::Ticket ServerLink::send(Turn& turn, Calls::Owner& owner, wire::rpc::Body body, parts::Wait wait,
                               Then then) const {
  const parts::Ticket ticket = owner.open<ServerAnswer>(
      turn.now.instant, std::move(wait), [then = std::move(then)](Turn& next, const ServerAnswer& answer) {
        if (answer.body != nullptr) return then(next, *answer.body);
        then(next, wire::rpc::Failure{"rpc error: " + answer.timeout_message, wire::rpc::FailureCode::timed_out});
      });
  turn.effects.calls.push_back({{ticket.value}, current(), std::move(body)});
  return ticket;
}

Duration ServerLink::backoff(Turn& turn, Duration base) const {
  return config_.dev ? Duration{1s} : base + turn.rng.between(Duration{}, base);
}

Duration ServerLink::retry_delay(Turn& turn, const CallFailure& failure, Duration base) const {
  if (failure.retry_soon) return *failure.retry_soon;
  return failure.retry_later ? *failure.retry_later : backoff(turn, base);
}

CallFailure ServerLink::failed(Turn& turn, const Address& asked, const wire::rpc::Failure& failure, Tries& tries) {
  CallFailure out{failure.message, wire::rpc::code_of(failure)};
  if (std::exchange(tries.list_version, list_version_) != list_version_) tries.count = 0;
  if (identity_.note_refusal(out.code)) {
    out.retry_soon = Duration{};
  } else if (is_final(out.code)) {
    tries.count = 0;
  } else {
    servers_.failed(asked);
    if (++tries.count < servers_.size()) {
      out.retry_soon = turn.rng.between(Duration{}, next_server_within);
    } else {
      tries.count = 0;
      servers_.all_failed();
      turn.effects.no_server_answers = true;
      if (!config_.dev) out.retry_later = outage_.next(turn.now.instant, turn.rng);
    }
  }
  return out;
}

void ServerCall::open(Turn& turn, wire::rpc::Body body, parts::Wait wait, OnFailure on_failure,
                      std::function<bool(Turn&, const wire::rpc::Body&)> take) {
  check(!is_open(), "at most one call of each kind is in flight");
  link_.send(turn, calls_, std::move(body), std::move(wait),
             [this, asked = link_.current(), on_failure = std::move(on_failure), take = std::move(take)](
                 Turn& next, const wire::rpc::Body& answer) {
               if (const auto* const failure = base::get_if<wire::rpc::Failure>(&answer))
                 return on_failure(next, link_.failed(next, asked, *failure, tries_));
               tries_.count = 0;
               link_.succeeded();
               if (!take(next, answer))
                 on_failure(next, link_.failed(next, asked, {"rpc error: unexpected response"}, tries_));
             });
}

}  // namespace core::client
