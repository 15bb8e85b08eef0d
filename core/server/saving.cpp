// Saves a snapshot at an operator's request. Any server can save the state that it has applied.
#include <utility>

#include "core/server/archive.hpp"
#include "core/server/impl.hpp"

namespace core::server {

void Server::Impl::on(Now now, const SnapshotRequested& request, Effects& effects) {
  const raft::Raft& raft = *consensus_->raft();
  if (raft.commit_index() == raft::Index{})
    return effects.outputs.push_back(
        Refused{request.tag, "there is nothing to save yet: no log entry has been committed"});
  if (save_next_.size() >= max_waiting_saves)
    return effects.outputs.push_back(Refused{request.tag, "too many snapshot save requests are waiting"});
  save_next_.push_back(request.tag);
  save_next(now, effects);
}

// Builds one snapshot at a time. Requests that arrive during a build share the next snapshot, because the snapshot in
// progress may lack recently acknowledged writes.
void Server::Impl::save_next(Now now, Effects& effects) {
  if (saving_ || save_next_.empty()) return;
  const world::ComputeToken token = next_computation();
  auto work = std::make_shared<SaveArchive>(consensus_->state(), consensus_->raft()->snapshot_meta(), now.wall);
  saving_ = Saving{std::exchange(save_next_, {}), token, work};
  effects.world.push_back(world::Compute{token, "save a snapshot", std::move(work)});
}

void Server::Impl::saved(Now now, Effects& effects) {
  const Saving done = *std::exchange(saving_, std::nullopt);
  const auto archive = done.work->take();
  for (const Tag tag : done.tags)
    effects.outputs.push_back(archive ? Output{SnapshotSaved{tag, *archive}} : Output{Refused{tag, archive.error()}});
  save_next(now, effects);
}

}  // namespace core::server
