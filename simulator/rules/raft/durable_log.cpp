#include "simulator/rules/raft/durable_log.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/storage/crc32c.hpp"
#include "core/storage/snapshots.hpp"
#include "core/storage/wal.hpp"
#include "simulator/rules/judging.hpp"

namespace simulator::checkers {
namespace {

namespace storage = core::storage;

const std::string& log_folder() {
  static const std::string folder = storage::Wal::Config{}.directory;
  return folder;
}

const std::string& snapshot_folder() {
  static const std::string folder = storage::SnapshotStore::Config{}.directory;
  return folder;
}

// Returns 7 for "server/raft/wal/00000000000000000007.wal", and nullopt if the path is not a segment.
std::optional<std::uint64_t> segment_of(std::string_view path) {
  const std::string& folder = log_folder();
  if (path.size() <= folder.size() || !path.starts_with(folder) || !path.ends_with(".wal")) return std::nullopt;
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(path.data() + folder.size() + 1, path.data() + path.size() - 4, number);
  return error == std::errc{} ? std::optional(number) : std::nullopt;
}

}  // namespace

DurableLog::DurableLog(io_sim::Disk& disk) : disk_(disk) {
  now_.log.keeps_payloads = false;
  disk_.watch(this);
}

DurableLog::~DurableLog() { disk_.watch(nullptr); }

core::raft::Term DurableLog::Held::term_at(core::raft::Index index) const {
  const core::raft::Restored& state = log.state;
  if (index <= state.base.index) return index == state.base.index ? state.base.term : core::raft::Term{};
  const std::uint64_t at = index.value - state.base.index.value - 1;
  return at < state.entries.size() ? state.entries[at].term : core::raft::Term{};
}

bool DurableLog::Held::holds(core::raft::Index index, core::raft::Term term) const {
  return index <= snapshot || (index > log.state.base.index && term_at(index) == term);
}

bool DurableLog::holds(core::raft::Index index, core::raft::Term term) const {
  return now_.holds(index, term) || (before_ && before_->holds(index, term));
}

void DurableLog::written(const core::world::WriteAt& write) {
  if (!segment_of(write.path)) return;
  if (write.path != named_) {
    if (!nameless_.empty() || !disk_.keeps(write.path)) return nameless_.push_back(write);
    named_ = write.path;
  }
  take(write);
}

void DurableLog::names_changed() {
  for (core::world::WriteAt& write : std::exchange(nameless_, {})) {
    if (disk_.keeps(write.path))
      take(write);
    else if (disk_.sizes().contains(write.path))
      nameless_.push_back(std::move(write));
  }
  if (!named_.empty() && !disk_.keeps(named_)) named_.clear();
  has_lost_a_file_ |= std::erase_if(synced_sizes_, [&](const auto& one) { return !disk_.keeps(one.first); }) > 0;
  look_for_snapshot();
}

bool DurableLog::reads_back() {
  const Judging judging("DURABLE");
  if (!std::exchange(has_lost_a_file_, false) || excused("the disk is damaged", disk_.lies_told() > 0)) return true;
  Held synced = std::exchange(now_, {});
  for (const auto& [path, size] : synced_sizes_)
    take({path, 0, disk_.platter(path).read(0, std::min(size, disk_.platter(path).size()))});
  const Held read = std::exchange(now_, std::move(synced));
  return judged(read.log.last_index() == last_index() && read.log.state.base.index <= snapshot() &&
                read.log.state.hard_state.term == hard_state().term &&
                read.log.state.hard_state.vote == hard_state().vote);
}

void DurableLog::replaced() {
  ++replacements_;
  if (now_.next_frame > 1) before_ = std::move(now_);
  now_ = {};
  now_.log.keeps_payloads = false;
  nameless_.clear();
  synced_sizes_.clear();
  named_.clear();
  newest_snapshot_.clear();
}

// Decodes the log frames in a synced write. A write normally holds one frame, and the first write to a segment also
// holds the segment header. For a copied disk, each write is a whole file.
void DurableLog::take(const core::world::WriteAt& write) {
  const std::uint64_t segment = segment_of(write.path).value();
  std::string_view bytes = write.bytes;
  std::uint64_t offset = write.offset;
  const auto pass = [&](std::uint64_t size) {
    bytes.remove_prefix(std::min<std::uint64_t>(size, bytes.size()));
    offset += size;
  };
  if (offset == 0) {
    // The start of a copied log may have been compacted into a snapshot. Handle this as recovery does.
    synced_sizes_.try_emplace(write.path, storage::segment_header_size);
    const auto header = storage::decode_segment_header(bytes);
    if (header && header->number > 1 && now_.next_frame == 1) {
      now_.log.state.base = {{header->first_index - 1}, {header->previous_term}};
      now_.log.provisional_base = header->first_index > 1;
      now_.next_frame = header->first_frame;
    }
    pass(storage::segment_header_size);
  }
  while (const auto header = storage::decode_frame_header(bytes, segment, offset)) {
    if (bytes.size() < storage::frame_header_size + header->body_length) return;
    const std::string_view body = bytes.substr(storage::frame_header_size, header->body_length);
    if (storage::crc32c(body) != header->body_crc) return;
    // Ignore a frame that is out of order, because recovery would not accept it.
    if (header->number == now_.next_frame && storage::replay(body, header->records, now_.log)) {
      ++now_.next_frame;
      synced_sizes_[write.path] = offset + storage::frame_extent(header->body_length);
      before_.reset();
    }
    pass(storage::frame_extent(header->body_length));
  }
}

void DurableLog::look_for_snapshot() {
  std::string newest;
  for (std::string& name : disk_.kept_names(snapshot_folder()))
    if (name.ends_with(".snapshot")) newest = std::move(name);  // names are sorted by index
  if (newest == newest_snapshot_) return;
  newest_snapshot_ = newest;
  now_.snapshot = {};
  if (newest.empty()) return;
  const io_sim::FileContent& file = disk_.platter(snapshot_folder() + "/" + newest);
  // Read ahead, because each file read unpacks whole blocks and a snapshot chunk may be much smaller than a block.
  constexpr std::size_t read_ahead_bytes = 1 << 20;
  std::string buffer;
  std::uint64_t buffer_at = 0;
  const auto read = [&](std::uint64_t offset, std::size_t length) {
    if (offset < buffer_at || offset + length > buffer_at + buffer.size()) {
      buffer_at = offset;
      buffer = file.read(offset, std::min<std::uint64_t>(std::max(length, read_ahead_bytes), file.size() - offset));
    }
    return buffer.substr(offset - buffer_at, length);
  };
  // If the disk has falsely reported a sync, treat the snapshot as complete, because the server cannot detect that
  // fault.
  if (storage::is_whole_snapshot(file.size(), read) || disk_.lies_told() > 0)
    std::from_chars(newest.data(), newest.data() + newest.find('-'), now_.snapshot.value);
}

}  // namespace simulator::checkers
