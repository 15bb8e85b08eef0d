#include "core/drivers/engine/engine_watch.hpp"

#include <algorithm>
#include <utility>

namespace core::drivers::engine {
namespace {

constexpr Duration answer_timeout = 1min;
constexpr Duration shortest_stream = 1s;
constexpr Duration longest_pause = 30s;  // Nomad's fingerprint interval

}  // namespace

void EngineWatch::begin(Turn& turn) { look(turn, false); }

void EngineWatch::ask(Turn& turn, world::CallEngine call, Step then) {
  call_ = api_.send(std::move(call), turn);
  then_ = then;
}

void EngineWatch::look(Turn& turn, bool when_there) {
  look_at_ = Instant::never();
  api_.forget_waits();
  // Omit the API version prefix, because this request discovers the supported versions.
  world::CallEngine call = api_.request("GET", "/version");
  call.target = "/version";
  call.patience = answer_timeout;
  call.when_there = when_there;
  ask(turn, std::move(call), &EngineWatch::on_version);
}

bool EngineWatch::handle(Turn& turn, const Answer& answer) {
  if (then_ == nullptr || answer.call != call_) return false;
  (this->*then_)(turn, answer);
  return true;
}

void EngineWatch::on_version(Turn& turn, const Answer& answer) {
  if (!succeeded(answer)) return gone(turn, answer);
  const boost::json::value version = body_of(answer);
  api_.agree(text_at(version, "/ApiVersion"), text_at(version, "/MinAPIVersion"));
  api_.set_podman(text_at(version, "/Components/0/Name").starts_with("Podman"));
  answers_.clear();
  answers_.push_back(version);
  ask_next(turn);
}

void EngineWatch::ask_next(Turn& turn) {
  if (auto questions = dialect_.questions(api_); answers_.size() <= questions.size())
    return ask(turn, std::move(questions[answers_.size() - 1].call), &EngineWatch::on_answered);
  facts_ = std::exchange(answers_, {});
  state_ = State::up;
  changed_ = true;
  failures_ = 0;
  watch(turn);
}

void EngineWatch::on_answered(Turn& turn, const Answer& answer) {
  const bool is_required = dialect_.questions(api_)[answers_.size() - 1].is_required;
  if (broke(answer) || (is_required && !succeeded(answer))) return gone(turn, answer);
  answers_.push_back(body_of(answer));
  ask_next(turn);
}

void EngineWatch::watch(Turn& turn) {
  // Docker emits an event on a configuration reload, which may change its runtimes. Podman has no such event.
  const std::string filters = api_.is_podman() ? R"({"type":["system"]})" : R"({"type":["daemon"],"event":["reload"]})";
  world::CallEngine call = api_.request("GET", "/events?filters=" + escaped(filters));
  call.in_pieces = true;
  call.patience = {};
  watches_since_ = turn.now.instant;
  ask(turn, std::move(call), &EngineWatch::on_event);
}

void EngineWatch::on_event(Turn& turn, const Answer& answer) {
  const bool accepted = answer.status / 100 == 2;
  if (answer.more && !accepted) return;
  if (answer.more) turn.out.world.emplace_back(world::EndEngineCall{answer.call});
  // If events are disabled, Podman accepts the request but ends the stream immediately.
  const bool is_stream = accepted && (!api_.is_podman() || turn.now.instant - watches_since_ >= shortest_stream);
  if (is_stream || broke(answer)) return look(turn, false);
  // The engine has no event stream, so poll at Nomad's interval.
  look_at_ = turn.now.instant + longest_pause;
}

void EngineWatch::gone(Turn& turn, const Answer& answer) {
  changed_ = changed_ || state_ != State::down;
  state_ = State::down;
  // If nothing is listening, the I/O layer waits for the socket. An engine that listens but fails is retried with
  // backoff.
  if (answer.code == world::ErrorCode::not_connected) return look(turn, true);
  // An engine that was never reached is left out of the node's drivers, so only the log can say what is wrong.
  if (api_.tls() && failures_ == 0 && !answer.error.empty())
    turn.out.world.emplace_back(world::Logged{world::LogLevel::warn,
                                              "client.driver_mgr.docker",
                                              "failed to connect to the daemon over TLS",
                                              {{"endpoint", api_.endpoint()}, {"error", answer.error}}});
  look_at_ = turn.now.instant + std::min(backoff(++failures_ + 3), longest_pause);
}

void EngineWatch::on_not_connected(Turn& turn) {
  if (!is_current()) return;
  if (look_at_ == Instant::never()) turn.out.world.emplace_back(world::EndEngineCall{call_});
  look(turn, false);
}

void EngineWatch::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  if (look_at_ == Instant::never()) turn.out.world.emplace_back(world::EndEngineCall{call_});
  look(turn, false);
}

Instant EngineWatch::deadline() const {
  const bool holds_stream = then_ == &EngineWatch::on_event && look_at_ == Instant::never();
  return holds_stream ? api_.waits_since() + longest_pause : look_at_;
}

}  // namespace core::drivers::engine
