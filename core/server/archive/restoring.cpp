#include "core/server/archive/restoring.hpp"
#include "core/server/archive/archive_bytes.hpp"
#include "core/server/archive/restore_commands.hpp"

#include <algorithm>
#include <iterator>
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
  PackedBytes archive(request.pieces ? request.pieces->size() : request.archive->size(), [request](std::uint64_t offset,
                                                                                                   std::size_t length) {
    return request.pieces ? request.pieces->read(offset, length) : request.archive->substr(offset, length);
  });
  log(effects, world::LogLevel::info, "nomad", "restoring a snapshot", {{"bytes", std::to_string(archive.size)}});
  RestoreCommands::Options options{leader_.rng().uuid(), leader_.config().snapshot_chunk_bytes, now.wall,
                                   leader_.config().level};
  options.time_zones = leader_.config().jobs.time_zones;
  if (leader_.knows(level_of_staged_restores)) options.current_index = leader_.state().index();
  running_ = Running{request.tag, std::make_shared<RestoreCommands>(std::move(archive), std::move(options))};
  decode_more(effects);
}

void Restoring::decode_more(Effects& effects) {
  running_->token = leader_.next_computation();
  effects.world.push_back(world::Compute{*running_->token, "open a snapshot to restore", running_->source});
}

bool Restoring::computed(Now now, world::ComputeToken token, Effects& effects) {
  if (!running_ || running_->token != token) return false;
  running_->token.reset();
  auto commands = running_->source->take();
  if (!commands) {
    effects.outputs.push_back(Refused{running_->tag, "cannot restore this snapshot: " + commands.error(), true});
    running_.reset();
    return true;
  }
  running_->next = 0;
  running_->commands = std::move(*commands);
  propose_next(now, effects);
  return true;
}

void Restoring::propose_next(Now now, Effects& effects) {
  state::Command command = *running_->commands[running_->next++];
  // The old state has gone on launching while the earlier parts were committed.
  if (auto& part = base::get<state::RestoreSnapshot>(command); part.last)
    std::ranges::move(running_->source->jobs().skip_launches(now.wall), std::back_inserter(part.entries));
  const auto then = [this](Now at, const Outcome& outcome, Effects& out) { settled(at, outcome, out); };
  leader_.propose(now, std::move(command), {.then = then, .restores = true}, effects);
}

void Restoring::settled(Now now, const Outcome& outcome, Effects& effects) {
  if (!outcome.is_applied()) {
    end({outcome.error, outcome.code}, effects);
    running_.reset();
    return drop_parts(now, effects);
  }
  if (running_->next < running_->commands.size()) return propose_next(now, effects);
  if (!running_->source->is_done()) return decode_more(effects);
  log(effects, world::LogLevel::info, "nomad", "restored a snapshot", {{"index", std::to_string(outcome.index)}});
  state::Applied result;
  result.touched = running_->source->jobs().doubtful_rows();
  effects.outputs.push_back(Committed{std::exchange(running_, std::nullopt)->tag, outcome.index, std::move(result)});
}

void Restoring::drop_parts(Now now, Effects& effects) {
  if (running_ || !leader_.state().restoring()) return;
  leader_.propose(now, state::RestoreSnapshot{.time = now.wall}, {}, effects);
}

bool Restoring::closes() const {
  return running_ && !running_->token && running_->source->is_done() && running_->next == running_->commands.size();
}

}  // namespace core::server
