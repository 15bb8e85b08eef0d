#include "core/storage/snapshots.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/storage/crc32c.hpp"
#include "core/storage/little_endian.hpp"

namespace core::storage {
namespace {

constexpr std::string_view magic = "NOMADSNP";
constexpr std::string_view snapshot_suffix = ".snapshot";
constexpr std::string_view partial_suffix = ".partial";
constexpr std::size_t fixed_header = 60;  // up to the configuration
constexpr std::size_t seal_size = 8;
static_assert(fixed_header <= reread_bytes && seal_size <= reread_bytes);

std::uint32_t chunk_crc(std::string_view bytes, raft::Index snapshot, std::uint64_t number) {
  std::string place;
  put(place, number);
  put(place, snapshot.value);
  return crc32c(place, crc32c(bytes));
}

// "...-7.partial"
std::uint64_t attempt_of(std::string_view partial) {
  partial.remove_suffix(partial_suffix.size());
  const std::string_view digits = partial.substr(partial.rfind('-') + 1);
  std::uint64_t out = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), out);
  return out;
}

std::string file_name(const raft::SnapshotMeta& meta) {
  return fmt::format("{:020}-{:020}{}", meta.index.value, meta.term.value, snapshot_suffix);
}

std::string header_of(const raft::SnapshotMeta& meta, std::uint32_t level, std::uint64_t chunks, std::uint64_t bytes) {
  const raft::Payload configuration = raft::encode(meta.configuration);
  std::string out(magic);
  put(out, version_of({.level = level}));
  put(out, static_cast<std::uint32_t>(chunks));
  put(out, meta.index.value);
  put(out, meta.term.value);
  put(out, meta.configuration_index.value);
  put(out, bytes);
  if (level > 1) put(out, level);
  out.resize(fixed_header - 4);
  put(out, static_cast<std::uint32_t>(configuration->size()));
  out += *configuration;
  put(out, crc32c(out));
  return out;
}

enum class Chunks { keep, drop };

std::expected<raft::Snapshot, std::string> read_snapshot(std::uint64_t size, ReadAt read, Chunks then) {
  std::string header = read(0, std::min<std::uint64_t>(size, fixed_header));
  if (size < fixed_header || !header.starts_with(magic)) return std::unexpected("not a snapshot file");
  const std::size_t end = fixed_header + get<std::uint32_t>(header, fixed_header - 4);
  if (end > size || size - end < 4) return std::unexpected("its header is damaged");
  header = read(0, end + 4);
  const std::string_view checked = std::string_view(header).substr(0, end);
  if (get<std::uint32_t>(header, end) != crc32c(checked)) return std::unexpected("its header is damaged");
  // Every format keeps these places: who finds a newer one must know that it was not damage that made it so.
  if (const auto version = get<std::uint32_t>(header, 8); version > snapshot_version)
    return std::unexpected(fmt::format(
        "it has format {}, but this release supports format {}: start the version that wrote it, or a newer one",
        version, snapshot_version));
  auto configuration = raft::decode_configuration(checked.substr(fixed_header));
  if (!configuration) return std::unexpected("invalid Raft configuration: " + configuration.error());
  raft::Snapshot out;
  out.meta = {{get<std::uint64_t>(header, 16)},
              {get<std::uint64_t>(header, 24)},
              {get<std::uint64_t>(header, 32)},
              std::move(*configuration)};
  if (get<std::uint32_t>(header, 8) > 1) out.level = get<std::uint32_t>(header, 48);
  const auto chunks = get<std::uint32_t>(header, 12);
  std::uint64_t at = header.size();
  for (std::uint32_t number = 0; number < chunks; ++number) {
    const std::uint64_t rest = size - at;
    const std::size_t length = rest < seal_size ? 0 : seal_size + get<std::uint32_t>(read(at, seal_size), 0);
    std::string sealed = length > rest ? "" : read(at, length);
    if (!open_chunk(sealed, out.meta.index, number))
      return std::unexpected(fmt::format("chunk {} of {} at offset {} is damaged", number + 1, chunks, at));
    if (then == Chunks::keep) out.chunks.push_back(std::make_shared<const std::string>(std::move(sealed)));
    at += length;
  }
  if (at != size || chunks == 0) return std::unexpected("its length does not match its header");
  return out;
}

}  // namespace

raft::Payload seal_chunk(std::string_view bytes, raft::Index snapshot, std::uint64_t number) {
  std::string out;
  out.reserve(seal_size + bytes.size());
  put(out, static_cast<std::uint32_t>(bytes.size()));
  put(out, chunk_crc(bytes, snapshot, number));
  out += bytes;
  return std::make_shared<const std::string>(std::move(out));
}

std::optional<std::string_view> open_chunk(std::string_view sealed, raft::Index snapshot, std::uint64_t number) {
  if (sealed.size() < seal_size || get<std::uint32_t>(sealed, 0) != sealed.size() - seal_size) return std::nullopt;
  const std::string_view bytes = sealed.substr(seal_size);
  if (get<std::uint32_t>(sealed, 4) != chunk_crc(bytes, snapshot, number)) return std::nullopt;
  return bytes;
}

std::string encode_header(const raft::Snapshot& snapshot) {
  return header_of(snapshot.meta, snapshot.level, snapshot.chunks.size(), snapshot.bytes());
}

std::expected<raft::Snapshot, std::string> decode_snapshot(std::string_view file) {
  const auto read = [&](std::uint64_t offset, std::size_t length) { return std::string(file.substr(offset, length)); };
  return decode_snapshot(file.size(), read);
}

std::expected<raft::Snapshot, std::string> decode_snapshot(std::uint64_t file_size, ReadAt read) {
  return read_snapshot(file_size, read, Chunks::keep);
}

bool is_whole_snapshot(std::uint64_t file_size, ReadAt read) {
  return read_snapshot(file_size, read, Chunks::drop).has_value();
}

bool SnapshotStore::holds_a_snapshot(const world::DirectoryRead& read) {
  return std::ranges::any_of(read.files,
                             [](const world::FileContents& file) { return file.name.ends_with(snapshot_suffix); });
}

std::expected<SnapshotStore::Recovered, std::string> SnapshotStore::recover(const world::DirectoryRead& read) {
  if (!read.error.empty()) return std::unexpected(fmt::format("cannot read {}: {}", config_.directory, read.error));
  Recovered out;
  const world::FileContents* newest = nullptr;  // the files come sorted by name, which begins with the index
  for (const world::FileContents& file : read.files) {
    if (file.name.ends_with(snapshot_suffix)) {
      if (newest != nullptr) removable_.push_back(newest->name);
      newest = &file;
    } else if (file.name.ends_with(partial_suffix)) {
      out.notes.push_back(fmt::format("removing {}: it was never finished", path(file.name)));
      removable_.push_back(file.name);
      attempts_ = std::max(attempts_, attempt_of(file.name));
    }
  }
  if (newest == nullptr) return out;
  auto snapshot = decode_snapshot(newest->bytes);
  if (!snapshot)
    return std::unexpected(fmt::format(
        "snapshot {}: {}. The server cannot start without it, because the earlier log entries were compacted. Restore "
        "the file from a backup, or move {} away and let the server join again as a new one.",
        path(newest->name), snapshot.error(), config_.directory.substr(0, config_.directory.rfind('/'))));
  current_ = newest->name;
  out.snapshot = std::make_shared<const raft::Snapshot>(std::move(*snapshot));
  return out;
}

void SnapshotStore::write(raft::SnapshotRef snapshot) {
  check(idle(), "one snapshot is written at a time");
  write_part(*snapshot, true);
}

void SnapshotStore::write_part(const raft::Snapshot& part, bool is_last) {
  // A name of its own for each attempt: after a failed sync nobody knows what the old file holds.
  if (!writing_)
    writing_ = Writing{.meta = part.meta,
                       .level = part.level,
                       .partial = fmt::format("{}-{}{}", file_name(part.meta), ++attempts_, partial_suffix)};
  check(!writing_->has_all_parts && !writing_->is_abandoned && writing_->meta == part.meta,
        "a part continues the snapshot that is being written");
  writing_->unwritten.insert(writing_->unwritten.end(), part.chunks.begin(), part.chunks.end());
  writing_->chunks += part.chunks.size();
  writing_->bytes += part.bytes();
  writing_->has_all_parts = is_last;
}

bool SnapshotStore::wants_part() const {
  return writing_ && !writing_->has_all_parts && !writing_->is_abandoned && writing_->unwritten.empty();
}

void SnapshotStore::abandon() {
  check(writing_ && !writing_->has_all_parts, "only an unfinished snapshot is abandoned");
  writing_->is_abandoned = true;
  if (in_flight_ && being_removed_.empty()) return;
  if (writing_->offset > 0) removable_.push_back(writing_->partial);
  writing_.reset();
}

bool SnapshotStore::wants_batch() const {
  return !in_flight_ && (writing_ ? writing_->has_all_parts || !writing_->unwritten.empty() : !removable_.empty());
}

world::DiskBatch SnapshotStore::take_batch(world::DiskToken token) {
  check(wants_batch(), "take_batch() is called only when wants_batch() is true");
  in_flight_ = token;
  world::DiskBatch batch{token, {}};
  if (!writing_) {
    being_removed_ = std::exchange(removable_, {});
    for (const std::string& name : being_removed_) batch.ops.push_back(world::Remove{path(name)});
    batch.ops.push_back(world::SyncDirectory{config_.directory});
    return batch;
  }
  Writing& now = *writing_;
  const std::string file = path(now.partial);
  std::string bytes;
  const auto header = [&] { return header_of(now.meta, now.level, now.chunks, now.bytes); };
  if (now.offset == 0) {
    batch.ops.push_back(world::MakeDirectory{config_.directory});
    for (auto slash = config_.directory.rfind('/'); slash != std::string::npos && slash > 0;
         slash = config_.directory.rfind('/', slash - 1))
      batch.ops.push_back(world::SyncDirectory{config_.directory.substr(0, slash)});
    bytes = header();
    now.has_final_header = now.has_all_parts;
  }
  for (; !now.unwritten.empty() && (bytes.empty() || bytes.size() < config_.batch_bytes); now.unwritten.pop_front())
    bytes += *now.unwritten.front();
  now.whole = now.has_all_parts && now.unwritten.empty();
  if (now.whole && !now.has_final_header) batch.ops.push_back(world::WriteAt{file, 0, header()});
  const std::uint64_t offset = std::exchange(now.offset, now.offset + bytes.size());
  batch.ops.push_back(world::WriteAt{file, offset, std::move(bytes)});
  batch.ops.push_back(world::Sync{file});
  if (!now.whole) return batch;
  batch.ops.push_back(world::Rename{file, path(file_name(now.meta))});
  batch.ops.push_back(world::SyncDirectory{config_.directory});
  return batch;
}

SnapshotStore::Outcome SnapshotStore::on(const world::DiskBatchDone& done) {
  check(in_flight_ == done.token, "a disk result matches the batch in flight");
  in_flight_.reset();
  if (!being_removed_.empty()) {
    // Old ones that could not be removed do no harm.
    if (!done.error.empty()) left_over_.insert(left_over_.end(), being_removed_.begin(), being_removed_.end());
    being_removed_.clear();
    return Written{};
  }
  check(writing_.has_value(), "a batch removes old files or writes a new one");
  if (!done.error.empty() || writing_->is_abandoned) {
    const Writing failed = std::move(*writing_);
    writing_.reset();
    removable_.push_back(failed.partial);
    if (failed.is_abandoned) return Written{};
    return Failed{failed.meta, done.error};
  }
  if (!writing_->whole) return Written{};
  const raft::SnapshotMeta meta = writing_->meta;
  writing_.reset();
  const std::string name = file_name(meta);
  if (current_ && *current_ != name) removable_.push_back(*current_);
  removable_.insert(removable_.end(), left_over_.begin(), left_over_.end());
  left_over_.clear();
  current_ = name;
  return Stored{meta};
}

}  // namespace core::storage
