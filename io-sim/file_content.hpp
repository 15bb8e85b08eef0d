// The bytes of one simulated file, in blocks. What was never written reads as zero and takes no memory. Blocks can be
// packed: the servers' logs and snapshots are most of what a large simulated cluster holds, and they repeat themselves.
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
  /// Up to the end of the last write. The rest of the size is zeros.
  std::uint64_t written_size() const { return written_size_; }
  /// The range may reach beyond the file, where it is zeros, too.
  std::string read(std::uint64_t offset, std::size_t length) const;
  std::string whole() const { return read(0, size_); }

  /// A write, a truncation or a reservation. Other operations change nothing.
  void apply(const core::world::DiskOp& op);
  void write(std::uint64_t offset, std::string_view bytes);
  void grow_to(std::uint64_t size);
  /// The bit is within written_size().
  void flip(std::uint64_t bit);

  /// Changes nothing that can be read. A block is unpacked when it is changed again.
  void pack();

 private:
  struct Block {
    std::string bytes;            // fewer than a block's: the rest is zeros
    std::size_t packed_from = 0;  // so many bytes; 0: they are not packed
  };
  static std::string unpacked(const Block& block);
  std::string& bytes_to_change(std::size_t block);
  void truncate(std::uint64_t size);

  std::vector<Block> blocks_;
  std::uint64_t size_ = 0;
  std::uint64_t written_size_ = 0;
};

}  // namespace io_sim
