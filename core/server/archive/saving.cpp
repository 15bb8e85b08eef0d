#include "core/server/archive/saving.hpp"

#include <algorithm>
#include <utility>

#include "core/server/archive/archive_writer.hpp"
#include "core/server/consensus/compression.hpp"
#include "core/server/consensus/function_work.hpp"
#include "core/server/consensus/snapshot_steps.hpp"

namespace core::server {

void Saving::on(Turn& turn, const SnapshotRequested& request) {
  if (replica_.raft().commit_index() == raft::Index{})
    return turn.output(Refused{request.tag, "there is nothing to save yet: no log entry has been committed"});
  if (waiting_.size() >= max_waiting)
    return turn.output(Refused{request.tag, "too many snapshot save requests are waiting"});
  waiting_.push_back(request);
  save_next(turn);
}

// One work at a time writes chunks, and at last the archive. Beside it, one at a time verifies them.
struct Saving::Save {
  static constexpr std::size_t chunk_bytes = 32 << 10;

  Save(const state::State& state, const raft::SnapshotMeta& meta)
      : snapshot{meta, {}, std::max(state.level().level, std::uint32_t{1})},
        writer(std::make_unique<ChunkWriter>(state, meta.index, chunk_bytes, snapshot.level >= level_of_compression)),
        verifier(meta.index, state.hash()) {}

  void write() {
    written = writer->next();
    snapshot.chunks.insert(snapshot.chunks.end(), written.begin(), written.end());
    if (!writer->is_done()) return;
    writer.reset();
    ArchiveContents contents = contents_of(std::exchange(snapshot, {}));
    *archive = write_archive(std::move(contents), made, max_archive_bytes);
  }

  // Of the writing work.
  raft::Snapshot snapshot;
  WallTime made;
  std::unique_ptr<ChunkWriter> writer;
  std::deque<raft::Payload> written;
  std::shared_ptr<std::expected<SavedArchive, std::string>> archive =
      std::make_shared<std::expected<SavedArchive, std::string>>();
  // Of the verifying work.
  ChunkVerifier verifier;
  std::expected<void, std::string> verdict;
  // Of the event loop.
  std::vector<SnapshotRequested> requests;
  std::deque<raft::Payload> unverified;
  bool is_written = false;
  bool is_verifying = false;
};

// Builds one snapshot at a time. Requests that arrive during a build share the next snapshot, because the snapshot in
// progress may lack recently acknowledged writes.
void Saving::save_next(Turn& turn) {
  if (calls_.has_open() || waiting_.empty()) return;
  const auto save = std::make_shared<Save>(replica_->state(), replica_.raft().snapshot_meta());
  save->made = turn.now.wall;
  save->requests = std::exchange(waiting_, {});
  write_more(turn, save);
}

void Saving::write_more(Turn& turn, const std::shared_ptr<Save>& save) {
  const auto then = [this, save](Turn& later) {
    save->unverified.insert(save->unverified.end(), save->written.begin(), save->written.end());
    save->is_written = save->writer == nullptr;
    if (!save->is_written) write_more(later, save);
    verify_more(later, save);
  };
  compute(turn, [save] { save->write(); }, then);
}

void Saving::verify_more(Turn& turn, const std::shared_ptr<Save>& save) {
  if (save->is_verifying || (save->unverified.empty() && !save->is_written)) return;
  save->is_verifying = true;
  const auto verify = [save, chunks = std::exchange(save->unverified, {}), are_last = save->is_written] {
    if (save->verdict) save->verdict = save->verifier.add(chunks, are_last);
  };
  compute(turn, verify, [this, save, were_last = save->is_written](Turn& later) {
    save->is_verifying = false;
    were_last ? answer(later, *save) : verify_more(later, save);
  });
}

void Saving::answer(Turn& turn, const Save& save) {
  const auto& archive = *save.archive;
  for (const auto& [tag, in_pieces] : save.requests) {
    if (!save.verdict || !archive)
      turn.output(Refused{tag, save.verdict ? archive.error() : save.verdict.error()});
    else
      turn.output(in_pieces ? SnapshotSaved{tag, "", {save.archive, &*archive}}
                            : SnapshotSaved{tag, archive->bytes.whole()});
  }
  save_next(turn);
}

void Saving::compute(Turn& turn, std::function<void()> work, std::function<void(Turn&)> then) {
  const auto done = [then = std::move(then)](Turn& later, const world::Computed&) { then(later); };
  turn.out.emplace_back(
      world::Compute{{open_call<world::Computed>(calls_, done)}, "save a snapshot", work_of(std::move(work))});
}

}  // namespace core::server
