// An archive in memory, in pieces, so that nothing is ever moved or copied whole.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace core::server {

class ArchiveBytes {
 public:
  void append(std::string_view bytes) {
    while (!bytes.empty()) {
      if (size_ % piece_bytes == 0) pieces_.emplace_back().reserve(size_ == 0 ? 0 : piece_bytes);
      const std::string_view part = bytes.substr(0, piece_bytes - pieces_.back().size());
      pieces_.back() += part;
      size_ += part.size();
      bytes.remove_prefix(part.size());
    }
  }
  std::uint64_t size() const { return size_; }
  /// Returns fewer bytes at the end.
  std::string read(std::uint64_t offset, std::size_t length) const {
    std::string out;
    for (std::uint64_t at = offset; at < size_ && out.size() < length; at = offset + out.size())
      out.append(pieces_[at / piece_bytes], at % piece_bytes, length - out.size());
    return out;
  }
  std::string whole() const { return read(0, size_); }

 private:
  static constexpr std::size_t piece_bytes = (256 << 10) - 1;  // with a string's terminator, one size of the allocator

  std::vector<std::string> pieces_;
  std::uint64_t size_ = 0;
};

struct SavedArchive {
  ArchiveBytes bytes;
  std::string sha256;  // raw
};

}  // namespace core::server
