// The contents of a simulated file, stored in blocks. Unwritten ranges read as zeros and use no memory. Blocks can be
// compressed, because repetitive Raft logs and snapshots dominate the memory of a large simulation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/world/disk.hpp"

namespace io_sim {

class FileContent {
 public:
  std::uint64_t size() const { return size_; }
  /// Returns the offset at which the written data ends. The rest of the file is zeros.
  std::uint64_t written_size() const { return written_size_; }
  /// Bytes beyond the end of the file read as zeros.
  std::string read(std::uint64_t offset, std::size_t length) const;
  std::string whole() const { return read(0, size_); }

  /// Applies a write, truncation or space reservation. Other operations are ignored.
  void apply(const core::world::DiskOp& op);
  void write(std::uint64_t offset, std::string_view bytes);
  void grow_to(std::uint64_t size);
  /// Inverts one bit of the file. The bit must be in the first written_size() bytes.
  void flip(std::uint64_t bit);

  /// Compresses the blocks without changing their contents. A write decompresses the affected block.
  void pack();

 private:
  struct Block {
    std::string bytes;            // may be shorter than a block; the rest is zeros
    std::size_t packed_from = 0;  // uncompressed size, or 0 if not compressed
  };
  static std::string unpacked(const Block& block);
  std::string& bytes_to_change(std::size_t block);
  void truncate(std::uint64_t size);

  std::vector<Block> blocks_;
  std::uint64_t size_ = 0;
  std::uint64_t written_size_ = 0;
};

}  // namespace io_sim
