#include "io-sim/host/engine_socket.hpp"

#include <utility>

#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

constexpr world::EngineCallId abandoned_call{~std::uint64_t{0}};  // the ID for calls that the agent has abandoned

// The container that holds a group's network is not a task.
bool is_task(const Launch& launch) { return launch.env.contains("NOMAD_ALLOC_ID"); }

bool is_pull(const world::CallEngine& call) {
  return call.target.contains("/images/create") || call.target.contains("/images/pull");
}

world::EngineAnswered refusal_of(const world::CallEngine& call) {
  constexpr std::uint16_t server_error = 500;
  return {call.call, server_error,
          is_pull(call) ? R"({"message":"received unexpected HTTP status: 503 Service Unavailable"})"
                        : R"({"message":"simulated failure"})",
          false, ""};
}

}  // namespace

Engine& EngineSocket::install(Engine::Traits traits) {
  engine_ = std::make_unique<Engine>(
      traits, [this](const Launch& launch) { return is_task(launch) ? tasks_.draw_life(launch) : TaskLife{}; });
  engine_->hooks = {.image =
                        [this](const std::string& name) {
                          const auto& script = link_.world().script_image;
                          return script ? script(link_.node(), name) : ImageLife{};
                        },
                    .is_disk_full = [this] { return link_.is_disk_full(); },
                    .started =
                        [this](const std::string& id, const Engine::Container& container) {
                          if (is_task(container.launch))
                            tasks_.add(container.launch, container.life, {.container = id});
                        },
                    .signalled = [this](const Engine::Container& container,
                                        std::int32_t signal) { tasks_.note_signal(container.launch.key, signal); },
                    .ended =
                        [this](const Engine::Container& container) {
                          if (is_task(container.launch))
                            tasks_.note_end({container.launch.key, container.exit_code, 0, container.oom_killed,
                                             container.interrupted});
                        },
                    .moved =
                        [this](const Engine::Container& container) {
                          if (const auto task = tasks_.all().find(container.launch.key); task != tasks_.all().end())
                            task->second.cores = container.launch.limits.shared_cores;
                        }};
  engine_->hooks.attribute = [this](const std::string& name, const std::string& usual) {
    return link_.world().host(link_.node()).machinery().attribute(name, usual);
  };
  return *engine_;
}

void EngineSocket::on(const world::CallEngine& call) {
  if (!engine_) {
    if (call.when_there) return;  // no engine is installed, so the call waits forever
    const std::string path = call.endpoint.substr(call.endpoint.find("://") + 3);
    return link_.tell(world::EngineAnswered{call.call, 0, "", false,
                                            "dial unix " + path + ": connect: no such file or directory",
                                            world::ErrorCode::not_connected});
  }
  const Fate fate =
      engine_->is_up() ? link_.draw_fate(is_pull(call) ? Service("registry") : Service("engine")) : Fate{};
  open_[call.call] = {call.patience, fate};
  const bool hangs = fate.kind == Fate::Kind::hangs;
  if (frozen_ || hangs || (fate.trouble != 0 && fate.before + fate.after >= call.patience))
    time_out(call.call, call.patience, [](const Open& open) { return !open.heard; });
  if (fate.kind == Fate::Kind::fails) return pass_on(refusal_of(call));
  if (!hangs && fate.before == core::Duration{}) return arrive(call, link_.life());
  auto later = [this, call, life = link_.life(), stops = stops_] {
    if (stops == stops_)
      arrive(call, life);
    else if (life == link_.life())
      deliver({call.call, 0, "", false, "EOF"});
  };
  if (hangs) return link_.world().troubles().when_over(fate.trouble, std::move(later));
  link_.after(fate.before, std::move(later));
}

// The engine executes a received request even if the caller has disconnected.
void EngineSocket::arrive(world::CallEngine call, std::uint64_t life) {
  if (frozen_) return while_frozen_.push_back([this, call, life] { arrive(call, life); });
  const bool is_awaited = life == link_.life() && open_.contains(call.call);
  if (!is_awaited) call.call = abandoned_call;
  engine_->call(link_.now(), call);
  if (!is_awaited) engine_->end_call(abandoned_call);
  advance();
}

void EngineSocket::time_out(world::EngineCallId call, core::Duration patience,
                            std::function<bool(const Open&)> is_silent) {
  if (patience == core::Duration{}) return;
  link_.after(patience, [this, call, life = link_.life(), is_silent = std::move(is_silent)] {
    const auto found = open_.find(call);
    if (life != link_.life() || found == open_.end() || !is_silent(found->second)) return;
    engine_->end_call(call);
    deliver({call, 0, "", false, "context deadline exceeded", world::ErrorCode::timed_out});
  });
}

void EngineSocket::on(const world::SendToEngine& input) {
  if (!engine_) return;
  engine_->send(link_.now(), input);
  advance();
}

void EngineSocket::on(const world::EndEngineCall& end) {
  open_.erase(end.call);
  if (engine_) engine_->end_call(end.call);
}

void EngineSocket::on(const world::CollectContainerLogs& collect) {
  if (!engine_) return;
  open_[collect.call] = {};
  engine_->collect(link_.now(), collect);
  advance();
}

// Delivers the responses that are due and schedules the next step.
void EngineSocket::advance() {
  for (world::EngineAnswered& answered : engine_->advance(link_.now())) pass_on(std::move(answered));
  if (engine_->next() >= wakes_at_) return;
  wakes_at_ = engine_->next();
  link_.after(wakes_at_ - link_.now(), [this, when = wakes_at_] {
    if (when != wakes_at_) return;
    wakes_at_ = TrueTime::never();
    advance();
  });
}

void EngineSocket::pass_on(world::EngineAnswered answered) {
  const auto found = open_.find(answered.call);
  if (found == open_.end()) return;
  const Fate fate = found->second.fate;
  if (fate.kind == Fate::Kind::loses_answer) {
    engine_->end_call(answered.call);
    answered = {answered.call, 0, "", false, "EOF"};
  }
  if (!frozen_ && fate.after == core::Duration{}) return deliver(std::move(answered));
  auto later = [this, answered = std::move(answered), life = link_.life()] {
    if (life == link_.life()) deliver(answered);
  };
  if (frozen_) return while_frozen_.push_back(std::move(later));
  link_.after(fate.after, std::move(later));
}

void EngineSocket::deliver(world::EngineAnswered answered) {
  const auto found = open_.find(answered.call);
  if (found == open_.end()) return;
  found->second.heard = true;
  if (!answered.more) open_.erase(found);
  link_.tell(std::move(answered));
}

void EngineSocket::agent_ended() {
  open_.clear();
  if (engine_) engine_->hang_up();
}

void EngineSocket::stop(Engine::Ending how) {
  if (!engine_) return;
  ++stops_;
  // Stop before thawing, so that requests queued while the engine was frozen fail in the same way as new requests.
  engine_->stop(link_.now(), how);
  thaw();
}

void EngineSocket::start() {
  if (!engine_) return;
  engine_->start(link_.now());
  advance();
}

void EngineSocket::freeze() {
  if (!engine_ || !engine_->is_up() || std::exchange(frozen_, true)) return;
  for (const auto& [call, open] : open_) time_out(call, open.patience, [this](const Open&) { return frozen_; });
}

void EngineSocket::thaw() {
  if (!engine_) return;
  frozen_ = false;
  for (const auto& go_on : std::exchange(while_frozen_, {})) go_on();
  advance();
}

void EngineSocket::boot() {
  if (!engine_) return;
  const core::Duration delay = engine_->traits().starts_in;
  if (delay == core::Duration{}) return start();
  stop(Engine::Ending::killed);
  link_.after(delay, [this, stops = stops_] {
    if (stops == stops_) start();
  });
}

void EngineSocket::replace() {
  if (!engine_) return;
  install(engine_->traits());
  stop(Engine::Ending::killed);
}

void EngineSocket::kill_for_memory(const std::string& container) {
  engine_->kill_for_memory(link_.now(), container);
  advance();
}

}  // namespace io_sim
