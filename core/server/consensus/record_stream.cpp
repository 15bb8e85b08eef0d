#include "core/server/consensus/record_stream.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/describe/compare.hpp"
#include "core/server/consensus/compression.hpp"
#include "core/storage/little_endian.hpp"
#include "core/storage/snapshots.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::server {
namespace {

constexpr std::size_t length_bytes = 4;
constexpr std::uint32_t block_bit = std::uint32_t{1} << 31U;
constexpr std::uint64_t same_resources_bit = std::uint64_t{1} << 63U;
// A block is closed at this size. Larger frames stay outside blocks, so a block has less than twice as much.
constexpr std::size_t block_bytes = 256 << 10;
// Bounds the memory that a small file can make its reader use.
constexpr std::size_t max_compression = 256;
// Release 0.2.0 let rows grow without a limit, and its snapshots must open. A record is in memory already.
constexpr wire::protobuf::Limits record_limits{.bytes = UINT32_MAX};

std::string length_field(std::size_t length) {
  std::string out;
  storage::put(out, static_cast<std::uint32_t>(length));
  return out;
}

std::size_t frame_size(std::string_view frame) {
  return length_bytes + (storage::get<std::uint32_t>(frame, 0) & ~block_bit);
}

}  // namespace

void RecordWriter::encode(const state::Record& record) {
  frame_.assign(length_bytes, '\0');
  wire::protobuf::append(frame_, state::SnapshotEntry{record});
  std::ranges::copy(length_field(frame_.size() - length_bytes), frame_.begin());
}

state::Record RecordWriter::shortened(const state::Record& record) const {
  const auto* const row = base::get_if<state::AllocRecord>(&record);
  if (row == nullptr || row->alloc == nullptr || last_alloc_ == nullptr) return record;
  const model::AllocatedResources& own = row->alloc->allocated_resources;
  const model::AllocatedResources& last = last_alloc_->allocated_resources;
  const auto are_same = [](const auto& a, const auto& b) { return a.is_shared_with(b) || describe::equal(a, b); };
  if (!are_same(own.tasks, last.tasks) || !are_same(own.task_lifecycles, last.task_lifecycles)) return record;
  auto alloc = std::make_shared<model::Allocation>(*row->alloc);
  alloc->allocated_resources.tasks.clear();
  alloc->allocated_resources.task_lifecycles.clear();
  return state::AllocRecord{std::move(alloc), row->job | same_resources_bit};
}

void RecordWriter::add(const state::Record& record) {
  const bool is_at_start = plain_bytes_ < block_bytes;
  encode(compresses_ && !is_at_start ? shortened(record) : record);
  if (const auto* const row = base::get_if<state::AllocRecord>(&record); row != nullptr && row->alloc != nullptr)
    last_alloc_ = row->alloc;
  plain_bytes_ += frame_.size();
  if (!compresses_ || is_at_start || frame_.size() >= block_bytes) {
    close_block();
    return cut(frame_);
  }
  block_ += frame_;
  if (block_.size() >= block_bytes) close_block();
}

void RecordWriter::finish() {
  close_block();
  if (!chunk_.empty() || sealed_ == 0) close_chunk();
}

void RecordWriter::close_block() {
  if (block_.empty()) return;
  if (const std::string small = compressed(block_); small.size() * max_compression >= block_.size()) {
    cut(length_field(small.size() | block_bit));
    cut(small);
  } else {
    cut(block_);
  }
  block_.clear();
}

void RecordWriter::cut(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto part = bytes.substr(0, chunk_bytes_ - chunk_.size());
    chunk_ += part;
    bytes.remove_prefix(part.size());
    if (chunk_.size() == chunk_bytes_) close_chunk();
  }
}

void RecordWriter::close_chunk() {
  chunks_.push_back(storage::seal_chunk(chunk_, snapshot_, sealed_++));
  chunk_.clear();
}

std::expected<void, std::string> RecordReader::add(std::string_view sealed, std::uint64_t bytes_after) {
  const auto bytes = storage::open_chunk(sealed, snapshot_, chunks_++);
  if (!bytes) return std::unexpected(fmt::format("checksum mismatch in chunk {}", chunks_));
  open_ += *bytes;
  std::string_view rest = open_;
  if (auto read = read_frames(rest, false); !read) return read;
  open_.erase(0, open_.size() - rest.size());
  if (open_.size() < length_bytes) return {};
  // A frame is only collected if it can be whole, and in a buffer that does not double.
  const std::size_t whole = frame_size(open_);
  if (whole - open_.size() > bytes_after) return truncated();
  if (whole > open_.capacity()) open_.reserve(whole + sealed.size());
  return {};
}

std::expected<void, std::string> RecordReader::finish() const {
  if (!open_.empty()) return truncated();
  return {};
}

// NOLINTNEXTLINE(misc-no-recursion): a block holds no block
std::expected<void, std::string> RecordReader::read_frames(std::string_view& bytes, bool is_in_block) {
  while (bytes.size() >= length_bytes && frame_size(bytes) <= bytes.size()) {
    const bool is_block = (storage::get<std::uint32_t>(bytes, 0) & block_bit) != 0;
    if (is_block && is_in_block) break;
    const std::string_view body = bytes.substr(length_bytes, frame_size(bytes) - length_bytes);
    if (auto read = is_block ? read_block(body) : read_record(body); !read) return read;
    bytes.remove_prefix(length_bytes + body.size());
  }
  return {};
}

void RecordReader::complete(state::AllocRecord& record) {
  if (record.alloc == nullptr) return;
  // The decoder has just created it, and not as const.
  model::AllocatedResources& resources = std::const_pointer_cast<model::Allocation>(record.alloc)->allocated_resources;
  const bool is_shortened = (record.job & same_resources_bit) != 0;
  record.job &= ~same_resources_bit;
  resources.share();
  const model::AllocatedResources& from = is_shortened ? last_resources_ : resources;
  model::AllocatedResources& to = is_shortened ? resources : last_resources_;
  to.tasks = from.tasks;
  to.task_lifecycles = from.task_lifecycles;
}

std::expected<void, std::string> RecordReader::read_record(std::string_view bytes) {
  ++records_;
  plain_bytes_ += length_bytes + bytes.size();
  auto entry = wire::protobuf::decode<state::SnapshotEntry>(bytes, record_limits);
  if (auto* const row = entry && completes_ ? base::get_if<state::AllocRecord>(&entry->record) : nullptr)
    complete(*row);
  const std::string error = entry ? visit_(std::move(*entry), bytes.size()) : entry.error().text();
  if (!error.empty()) return std::unexpected(fmt::format("record {}: {}", records_, error));
  return {};
}

// NOLINTNEXTLINE(misc-no-recursion)
std::expected<void, std::string> RecordReader::read_block(std::string_view bytes) {
  const auto frames = decompressed(bytes, std::min(2 * block_bytes, max_compression * bytes.size()));
  if (!frames) return std::unexpected(fmt::format("record {} cannot be decompressed", records_ + 1));
  std::string_view rest = *frames;
  if (auto read = read_frames(rest, true); !read) return read;
  if (!rest.empty()) return truncated();
  return {};
}

std::unexpected<std::string> RecordReader::truncated() const {
  return std::unexpected(fmt::format("record {} is truncated", records_ + 1));
}

std::expected<void, std::string> RecordReader::add_segment(std::string_view frames) {
  completes_ = false;
  return read_frames(frames, false);
}

std::size_t whole_frames_in(std::string_view bytes, std::size_t enough) {
  std::size_t at = 0;
  while (at < enough && bytes.size() - at >= length_bytes && frame_size(bytes.substr(at)) <= bytes.size() - at)
    at += frame_size(bytes.substr(at));
  return at;
}

}  // namespace core::server
