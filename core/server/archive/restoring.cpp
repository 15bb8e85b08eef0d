#include "core/server/archive/restoring.hpp"

#include <utility>

namespace core::server {
namespace {

constexpr Duration look_again_interval = 60s;

}  // namespace

void Restoring::begin(Now now, Effects& effects) {
  look_again_at_ = now.instant + look_again_interval;
  drop_parts(now, effects);
}

void Restoring::wake(Now now, Effects& effects) {
  if (look_again_at_ <= now.instant) begin(now, effects);
}

void Restoring::end(const wire::rpc::Failure& why, Effects& effects) {
  if (running_) effects.outputs.push_back(Refused{running_->tag, "the snapshot was not restored: " + why.message});
}

void Restoring::restore(Now now, const RestoreRequested& request, Effects& effects) {
  if (running_) return effects.outputs.push_back(Refused{request.tag, "another snapshot is being restored"});
  const world::ComputeToken token = leader_.next_computation();
  auto work = std::make_shared<OpenArchive>(request.archive, leader_.rng().uuid(),
                                            leader_.config().snapshot_chunk_bytes, now.wall, leader_.config().level);
  running_ = Running{.tag = request.tag, .token = token, .work = work};
  effects.world.push_back(world::Compute{token, "open a snapshot to restore", std::move(work)});
}

bool Restoring::computed(Now now, world::ComputeToken token, Effects& effects) {
  if (!running_ || running_->token != token || !running_->work) return false;
  auto commands = std::exchange(running_->work, nullptr)->take();
  if (!commands) {
    effects.outputs.push_back(Refused{running_->tag, "cannot restore this snapshot: " + commands.error(), true});
    running_.reset();
    return true;
  }
  log(effects, world::LogLevel::info, "nomad", "restoring a snapshot", {{"parts", std::to_string(commands->size())}});
  running_->commands = std::move(*commands);
  propose_next(now, effects);
  return true;
}

void Restoring::propose_next(Now now, Effects& effects) {
  const auto command = running_->commands[running_->next++];
  const auto then = [this](Now at, const Outcome& outcome, Effects& out) { settled(at, outcome, out); };
  leader_.propose(now, *command, {.then = then, .restores = true}, effects);
}

void Restoring::settled(Now now, const Outcome& outcome, Effects& effects) {
  if (!outcome.is_applied()) {
    end({outcome.error, outcome.code}, effects);
    running_.reset();
    return drop_parts(now, effects);
  }
  if (running_->next < running_->commands.size()) return propose_next(now, effects);
  log(effects, world::LogLevel::info, "nomad", "restored a snapshot", {{"index", std::to_string(outcome.index)}});
  effects.outputs.push_back(Committed{std::exchange(running_, std::nullopt)->tag, outcome.index, {}});
}

void Restoring::drop_parts(Now now, Effects& effects) {
  if (running_ || !leader_.state().restoring()) return;
  leader_.propose(now, state::RestoreSnapshot{.time = now.wall}, {}, effects);
}

bool Restoring::closes() const {
  return running_ && !running_->commands.empty() && running_->next == running_->commands.size();
}

}  // namespace core::server
