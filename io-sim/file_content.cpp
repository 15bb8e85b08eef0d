#include "io-sim/file_content.hpp"

#include <algorithm>

#include <zstd.h>

#include "core/base/check.hpp"

namespace io_sim {
namespace {

constexpr std::size_t block_bytes = 128 << 10;
constexpr std::size_t min_packed_bytes = 16 << 10;
constexpr int packing_level = -1;  // negative levels skip the entropy coding, which would take most of the time

}  // namespace

std::string FileContent::unpacked(const Block& block) {
  std::string out(block.packed_from, '\0');
  const std::size_t size = ZSTD_decompress(out.data(), out.size(), block.bytes.data(), block.bytes.size());
  core::check(size == block.packed_from, "a compressed block decompresses to its original size");
  return out;
}

std::string& FileContent::bytes_to_change(std::size_t block) {
  if (blocks_.size() <= block) blocks_.resize(block + 1);
  if (blocks_[block].packed_from != 0) blocks_[block] = {unpacked(blocks_[block])};
  return blocks_[block].bytes;
}

std::string FileContent::read(std::uint64_t offset, std::size_t length) const {
  std::string out;
  out.reserve(length);
  for (std::size_t block = offset / block_bytes; block < blocks_.size() && out.size() < length; ++block) {
    const std::string plain = blocks_[block].packed_from != 0 ? unpacked(blocks_[block]) : "";
    const std::string& bytes = blocks_[block].packed_from != 0 ? plain : blocks_[block].bytes;
    const std::size_t from = (offset + out.size()) % block_bytes;
    const std::size_t end = std::min(length, out.size() + block_bytes - from);
    if (from < bytes.size()) out.append(bytes, from, end - out.size());
    out.resize(end, '\0');
  }
  out.resize(length, '\0');
  return out;
}

void FileContent::apply(const core::world::DiskOp& op) {
  if (const auto* write_at = std::get_if<core::world::WriteAt>(&op))
    write(write_at->offset, write_at->bytes);
  else if (const auto* cut = std::get_if<core::world::Truncate>(&op))
    truncate(cut->size);
  else if (const auto* reserve = std::get_if<core::world::Preallocate>(&op))
    grow_to(reserve->size);
}

void FileContent::write(std::uint64_t offset, std::string_view bytes) {
  grow_to(offset + bytes.size());
  written_size_ = std::max(written_size_, offset + bytes.size());
  while (!bytes.empty()) {
    const std::size_t from = offset % block_bytes;
    const std::string_view part = bytes.substr(0, block_bytes - from);
    std::string& block = bytes_to_change(offset / block_bytes);
    // Reserve memory up to the end of the block or file, because a log will fill its preallocated space.
    if (block.capacity() < from + part.size())
      block.reserve(std::min<std::uint64_t>(block_bytes, size_ - offset + from));
    if (block.size() < from) block.resize(from, '\0');
    block.replace(from, part.size(), part);
    offset += part.size();
    bytes.remove_prefix(part.size());
  }
}

void FileContent::truncate(std::uint64_t size) {
  size_ = size;
  if (written_size_ <= size) return;
  written_size_ = size;
  blocks_.resize(size / block_bytes + 1);
  std::string& last = bytes_to_change(size / block_bytes);
  last.resize(std::min<std::uint64_t>(last.size(), size % block_bytes));
}

void FileContent::grow_to(std::uint64_t size) { size_ = std::max(size_, size); }

void FileContent::flip(std::uint64_t bit) {
  std::string byte = read(bit / 8, 1);
  byte[0] = static_cast<char>(static_cast<unsigned char>(byte[0]) ^ (1U << bit % 8));
  write(bit / 8, byte);
}

void FileContent::pack() {
  for (Block& block : blocks_) {
    const std::string& plain = block.bytes;
    if (block.packed_from != 0 || plain.size() < min_packed_bytes) continue;
    std::string packed;
    packed.resize_and_overwrite(ZSTD_compressBound(plain.size()), [&](char* room, std::size_t room_bytes) {
      const std::size_t size = ZSTD_compress(room, room_bytes, plain.data(), plain.size(), packing_level);
      return ZSTD_isError(size) != 0 ? 0 : size;
    });
    if (packed.empty()) continue;
    packed.shrink_to_fit();
    block.packed_from = plain.size();
    block.bytes.swap(packed);
  }
}

}  // namespace io_sim
