#include "core/server/archive/saving.hpp"

#include <utility>

#include "core/server/archive/archive_writer.hpp"
#include "core/server/consensus/function_work.hpp"

namespace core::server {

void Saving::on(Turn& turn, const SnapshotRequested& request) {
  if (replica_.raft().commit_index() == raft::Index{})
    return turn.output(Refused{request.tag, "there is nothing to save yet: no log entry has been committed"});
  if (waiting_.size() >= max_waiting)
    return turn.output(Refused{request.tag, "too many snapshot save requests are waiting"});
  waiting_.push_back(request);
  save_next(turn);
}

// Builds one snapshot at a time. Requests that arrive during a build share the next snapshot, because the snapshot in
// progress may lack recently acknowledged writes.
void Saving::save_next(Turn& turn) {
  if (calls_.has_open() || waiting_.empty()) return;
  const auto result = std::make_shared<std::expected<SavedArchive, std::string>>();
  const auto work = work_of([result, state = replica_->state(), meta = replica_.raft().snapshot_meta(),
                             now = turn.now.wall] { *result = save_archive(state, meta, now); });
  const auto saved = [this, result, requests = std::exchange(waiting_, {})](Turn& later, const world::Computed&) {
    for (const auto& [tag, in_pieces] : requests) {
      if (!*result)
        later.output(Refused{tag, result->error()});
      else
        later.output(in_pieces ? SnapshotSaved{tag, "", {result, &**result}}
                               : SnapshotSaved{tag, (*result)->bytes.whole()});
    }
    save_next(later);
  };
  turn.out.emplace_back(world::Compute{{open_call<world::Computed>(calls_, saved)}, "save a snapshot", work});
}

}  // namespace core::server
