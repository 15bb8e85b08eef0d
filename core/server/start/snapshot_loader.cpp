#include "core/server/start/snapshot_loader.hpp"

#include <utility>
#include <vector>
#include "core/server/consensus/function_work.hpp"
#include "core/server/consensus/record_stream.hpp"
#include "core/state/restore.hpp"
#include "core/storage/snapshots.hpp"

namespace core::server {

struct SnapshotLoader::Segment final : world::Work {
  void run() override {
    RecordReader reader({}, [this](state::SnapshotEntry entry, std::size_t /*bytes*/) {
      records.push_back(std::move(entry.record));
      return std::string();
    });
    is_valid = reader.add_segment(frames).has_value();
    plain_bytes = reader.plain_bytes();
  }

  std::string frames;
  std::vector<state::Record> records;
  std::uint64_t plain_bytes = 0;
  bool is_valid = false;
  bool is_finished = false;  // only for the loader's thread
};

struct SnapshotLoader::Building {
  void add(Segment& segment) {
    is_valid = is_valid && segment.is_valid;
    for (state::Record& record : segment.records) {
      if (auto* const row = base::get_if<state::AllocRecord>(&record)) completer.complete(*row);
      is_valid = is_valid && restore.add_decoded(std::exchange(record, {}));
    }
  }

  state::Restore restore;
  RecordReader completer{{}, nullptr};
  bool is_valid = true;
  std::optional<state::State> result;
};

SnapshotLoader::SnapshotLoader(raft::SnapshotRef snapshot, std::size_t segment_bytes)
    : snapshot_(std::move(snapshot)), segment_bytes_(segment_bytes), building_(std::make_shared<Building>()) {}

std::string SnapshotLoader::cut_segment() {
  std::size_t size = whole_frames_in(uncut_, segment_bytes_);
  for (; size < segment_bytes_ && next_chunk_ < snapshot_->chunks.size(); ++next_chunk_) {
    const auto bytes = storage::open_chunk(*snapshot_->chunks[next_chunk_], snapshot_->meta.index, next_chunk_);
    if (!bytes) break;
    uncut_ += *bytes;
    size = whole_frames_in(uncut_, segment_bytes_);
  }
  std::string out = uncut_.substr(0, size);
  uncut_.erase(0, size);
  return out;
}

std::shared_ptr<world::Work> SnapshotLoader::add_decoded() {
  std::vector<std::shared_ptr<Segment>> decoded;
  for (; !segments_.empty() && segments_.front()->is_finished; segments_.pop_front())
    plain_bytes_ += decoded.emplace_back(segments_.front())->plain_bytes;
  auto work = work_of([building = building_, decoded] {
    for (const auto& segment : decoded) building->add(*segment);
  });
  adding_ = work.get();
  return work;
}

std::shared_ptr<world::Work> SnapshotLoader::choose() {
  constexpr std::size_t max_segments_ahead = 8;
  if (phase_ == Phase::records) {
    if (adding_ == nullptr && !segments_.empty() && segments_.front()->is_finished) return add_decoded();
    if (segments_.size() == max_segments_ahead) return nullptr;
    if (std::string frames = cut_segment(); !frames.empty()) {
      segments_.emplace_back(std::make_shared<Segment>())->frames = std::move(frames);
      return segments_.back();
    }
    if (running_ > 0) return nullptr;
    const bool is_whole = building_->is_valid && uncut_.empty() && next_chunk_ == snapshot_->chunks.size();
    phase_ = is_whole ? Phase::finish : Phase::done;
  }
  if (phase_ == Phase::done || (steps_.empty() && running_ > 0)) return nullptr;
  if (steps_.empty()) steps_ = building_->restore.next_steps();
  if (!steps_.empty()) {
    auto work = work_of([building = building_, step = std::move(steps_.back())] { step(); });
    steps_.pop_back();
    return work;
  }
  phase_ = Phase::done;
  return work_of([building = building_, last = snapshot_->meta.index.value] {
    if (auto state = std::move(building->restore).finish(); state && state->log_index() <= last)
      building->result = std::move(*state);
  });
}

std::shared_ptr<world::Work> SnapshotLoader::next() {
  auto work = choose();
  if (work != nullptr) ++running_;
  return work;
}

void SnapshotLoader::finished(const world::Work& work) {
  --running_;
  if (&work == adding_) adding_ = nullptr;
  for (const auto& segment : segments_) segment->is_finished = segment->is_finished || segment.get() == &work;
}

std::optional<state::State> SnapshotLoader::take() { return std::move(building_->result); }

}  // namespace core::server
