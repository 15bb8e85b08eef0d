#include "core/server/archive/saving.hpp"

#include <utility>

#include "core/server/archive/archive.hpp"

namespace core::server {

void Saving::on(Turn& turn, const SnapshotRequested& request) {
  if (replica_.raft().commit_index() == raft::Index{})
    return turn.output(Refused{request.tag, "there is nothing to save yet: no log entry has been committed"});
  if (waiting_.size() >= max_waiting)
    return turn.output(Refused{request.tag, "too many snapshot save requests are waiting"});
  waiting_.push_back(request.tag);
  save_next(turn);
}

// Builds one snapshot at a time. Requests that arrive during a build share the next snapshot, because the snapshot in
// progress may lack recently acknowledged writes.
void Saving::save_next(Turn& turn) {
  if (calls_.has_open() || waiting_.empty()) return;
  auto work = std::make_shared<SaveArchive>(replica_->state(), replica_.raft().snapshot_meta(), turn.now.wall);
  const auto saved = [this, work, tags = std::exchange(waiting_, {})](Turn& later, const world::Computed&) {
    const auto archive = work->take();
    for (const Tag tag : tags)
      later.output(archive ? Output{SnapshotSaved{tag, *archive}} : Output{Refused{tag, archive.error()}});
    save_next(later);
  };
  turn.out.emplace_back(world::Compute{{open_call<world::Computed>(calls_, saved)}, "save a snapshot", work});
}

}  // namespace core::server
