#include "core/agent/rpc/rpc.hpp"

#include <algorithm>
#include <utility>

template <>
struct core::parts::CallKind<core::agent::RpcAnswer> : core::agent::EndedByCallee<core::agent::RpcAnswer> {};

namespace core::agent {
namespace {

constexpr std::size_t address_room = sizeof " at 255.255.255.255:65535";

}  // namespace

Rpc::Rpc(const Config& config, Calls& calls, Admissions* admissions)
    : table_(calls),
      calls_(calls),
      admissions_(admissions),
      transport_({.hello = {.region = config.region, .name = config.node_name, .takes_pieces = true},
                  .tls = config.rpc_tls,
                  .handshake_timeout = config.rpc_handshake_timeout,
                  .own_server = config.server ? std::optional(config.server->rpc_advertise) : std::nullopt}) {}

wire::rpc::CallId Rpc::call(Turn& turn, const Address& to, Question question, Then then) {
  const auto id = transport_.call(turn.now, to, std::move(question.body), question.wait, next_stream_, turn.out);
  std::string what;
  what.reserve(question.what.size() + address_room);
  what.append(question.what).append(" at ").append(to.text());
  enter(turn, id, std::move(what), question, std::move(then));
  return id;
}

wire::rpc::CallId Rpc::call_back(Turn& turn, ConnectionId connection, Question question, Then then) {
  check(transport_.is_open(connection), "call_back() requires an open connection");
  const auto id = transport_.call_back(turn.now, connection, std::move(question.body), question.wait, turn.out);
  enter(turn, id, std::string(question.what), question, std::move(then));
  return id;
}

void Rpc::enter(Turn& turn, wire::rpc::CallId call, std::string what, const Question& question, Then then) {
  // Clamp `question.wait`, because in a forwarded call it is a value supplied by a client.
  const Duration limit = transport_.call_timeout() + std::clamp<Duration>(question.wait, {}, 24h);
  const parts::Ticket ticket =
      calls_.open<RpcAnswer>(turn.now.instant, parts::Wait::limited_elsewhere(std::move(what), limit), std::move(then));
  open_.emplace_hint(open_.end(), call, Open{ticket, question.in_parts});
}

void Rpc::deliver(Turn& turn, RpcAnswer&& answer) {
  const auto found = open_.find(answer.call);
  if (found == open_.end()) return;  // the call was cancelled while its reply was queued
  const parts::Ticket ticket = found->second.ticket;
  const bool stays_open = answer.more && found->second.in_parts;
  if (stays_open)
    calls_.lift_deadline(ticket);
  else
    open_.erase(found);
  const auto* const failure = base::get_if<wire::rpc::Failure>(&answer.body);
  if (failure != nullptr && failure->code == wire::rpc::FailureCode::timed_out)
    turn.notify(CallTimedOut{*table_.find(ticket)});
  table_.deliver(turn, ticket, std::move(answer), stays_open);
}

void Rpc::add(Turn& turn, wire::rpc::CallId call, const std::string& message) {
  at(turn).add(call, {{message}}, turn.out);
}

void Rpc::cancel(Turn& turn, wire::rpc::CallId call) {
  at(turn).cancel(call, turn.out);
  if (const auto entry = open_.extract(call); !entry.empty()) calls_.forget(entry.mapped().ticket);
}

void Rpc::tell(Turn& turn, const Address& to, wire::rpc::Body&& body) {
  transport_.tell(turn.now, to, std::move(body), next_stream_, turn.out);
}

void Rpc::reply(Turn& turn, ConnectionId connection, wire::rpc::CallId call, wire::rpc::Body body, bool more) {
  at(turn).reply(connection, call, std::move(body), more, turn.out);
}

void Rpc::on(Turn& turn, const world::StreamAccepted& event) {
  if (event.listener == world::Listener::rpc) transport_.accepted(turn.now, event.stream, event.peer);
}

void Rpc::on(Turn& turn, const world::StreamConnected& event) { at(turn).connected(event.stream, turn.out); }

void Rpc::on(Turn& turn, const world::StreamSecured& event) {
  if (!transport_.is_open(event.stream)) return;
  pass_verdict(turn, admissions_ != nullptr ? admissions_->judge(event) : event);
}

// A machine keeps calling after `cluster leave` until it is reset, which is no fault of the cluster.
void Rpc::pass_verdict(Turn& turn, const world::StreamSecured& verdict) {
  const std::size_t from = turn.out.size();
  transport_.secured(turn.now, verdict, outputs_.back_end(), turn.out);
  if (verdict.problem.empty() || admissions_ == nullptr || !admissions_->is_revoked_on(verdict.stream)) return;
  for (std::size_t at = from; at < turn.out.size(); ++at)
    if (auto* const line = base::get_if<world::Logged>(&turn.out[at])) line->level = world::LogLevel::info;
}

bool Rpc::settle(Turn& turn) {
  if (admissions_ == nullptr || !admissions_->own()) return false;
  for (const world::StreamSecured& refusal : admissions_->review()) pass_verdict(turn, refusal);
  return has_output();
}

Transport::Output Rpc::take_output() {
  Transport::Output output = outputs_.take();
  if (const auto* const lost = base::get_if<Transport::Lost>(&output); lost != nullptr && admissions_ != nullptr)
    admissions_->forget(lost->connection);
  return output;
}

void Rpc::on(Turn& turn, const world::StreamReceived& event) {
  transport_.received(turn.now, event.stream, event.bytes, outputs_.back_end(), turn.out);
}

void Rpc::on(Turn& turn, const world::StreamClosed& event) {
  if (transport_.speaks_plain(event, next_stream_, turn.out)) return;
  transport_.closed(turn.now, event.stream, event.reason, outputs_.back_end());
}

void Rpc::on(Turn& turn, const world::Reloaded& event) {
  transport_.set_tls(turn.now, event.rpc_tls, outputs_.back_end(), turn.out);
}

void Rpc::on(Turn& turn, const NodeIdChanged& event) { transport_.introduce(event.node_id, turn.out); }

void Rpc::wake(Turn& turn) { transport_.wake(turn.now, outputs_.back_end(), turn.out); }

void Rpc::add_metrics(Now, std::vector<base::Metric>& out) const {
  for (base::Metric& metric : transport_.metrics()) out.push_back(std::move(metric));
}

}  // namespace core::agent
