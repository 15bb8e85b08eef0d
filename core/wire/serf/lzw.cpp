#include "core/wire/serf/lzw.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <optional>
#include <utility>

namespace core::wire::serf {
namespace {

constexpr unsigned clear_code = 256;
constexpr unsigned end_code = 257;
constexpr unsigned table_size = 4096;
constexpr unsigned first_width = 9;
constexpr unsigned last_width = 12;

/// Codes of a width that grows, from bytes, lowest bit first.
class CodeReader {
 public:
  explicit CodeReader(std::string_view bytes) : bytes_(bytes) {}

  std::optional<unsigned> next(unsigned width) {
    while (bits_ < width) {
      if (offset_ == bytes_.size()) return std::nullopt;
      pending_ |= std::uint32_t{static_cast<std::uint8_t>(bytes_[offset_++])} << bits_;
      bits_ += 8;
    }
    const unsigned code = pending_ & ((1u << width) - 1);
    pending_ >>= width;
    bits_ -= width;
    return code;
  }
  std::size_t offset() const { return offset_; }

 private:
  std::string_view bytes_;
  std::size_t offset_ = 0;
  std::uint32_t pending_ = 0;
  unsigned bits_ = 0;
};

class CodeWriter {
 public:
  /// Each byte gives a code at most, of two bytes at most, and a few more codes begin and end.
  explicit CodeWriter(std::size_t plain_bytes) : out_(2 * plain_bytes + 16, '\0'), at_(out_.data()) {}

  // Without a branch: bytes that are not complete yet are written again with the next code.
  void put(unsigned code, unsigned width) {
    pending_ |= code << bits_;
    bits_ += width;
    at_[0] = static_cast<char>(pending_);
    at_[1] = static_cast<char>(pending_ >> 8);
    at_ += bits_ / 8;
    pending_ >>= bits_ / 8 * 8;
    bits_ %= 8;
  }
  std::string take() {
    if (bits_ > 0) *at_++ = static_cast<char>(pending_);
    out_.resize(static_cast<std::size_t>(at_ - out_.data()));
    return std::move(out_);
  }

 private:
  std::string out_;
  char* at_;
  std::uint32_t pending_ = 0;
  unsigned bits_ = 0;
};

/// The strings the encoder knows, in a hash table: each is another string and one byte more.
class Strings {
 public:
  /// A short text defines few strings, and pays for a small table only.
  explicit Strings(std::size_t plain_bytes) : mask_(std::min(std::bit_ceil(8 * plain_bytes + 1), most_slots) - 1) {
    clear();
  }

  /// The slot of "string `code`, then `byte`". It is 0 if that string is not defined.
  std::uint32_t& slot(unsigned code, std::uint8_t byte) {
    const std::uint32_t key = code << 8 | byte;
    for (std::size_t at = (key * 0x9e3779b1U) >> 16;; ++at) {
      std::uint32_t& slot = slots_[at & mask_];
      if (slot == 0 || slot >> last_width == key) return slot;
    }
  }
  static std::uint32_t defined(unsigned code, unsigned prefix, std::uint8_t byte) {
    return (prefix << 8 | byte) << last_width | code;
  }
  static unsigned code_in(std::uint32_t slot) { return slot & (table_size - 1); }
  void clear() { std::fill_n(slots_.begin(), mask_ + 1, std::uint32_t{0}); }

 private:
  static constexpr std::size_t most_slots = 2 * table_size;
  std::size_t mask_;
  std::array<std::uint32_t, most_slots> slots_;
};

/// Every entry is a stretch of the output: where it starts, and how long it is. Without initialisers, because a table
/// of them takes longer to clear than a packet to decode.
struct Entry {
  std::size_t start;
  std::size_t length;
};

constexpr std::size_t copy_step = 16;

}  // namespace

Decoded<std::string> lzw_decompress(std::string_view packed, std::size_t max_bytes) {
  using Reason = DecodeError::Reason;
  CodeReader codes(packed);
  std::array<Entry, table_size> table;  // only codes up to `high` are read, and those are written
  std::string out(2 * packed.size() + copy_step, '\0');
  std::size_t size = 0;  // of the output; the string has room beyond it
  Entry previous{};      // what the last code stood for; length 0 after a clear
  unsigned high = 257;   // the last code in use
  unsigned width = first_width;
  const auto refuse = [&](Reason reason) { return std::unexpected(DecodeError{reason, codes.offset()}); };
  while (true) {
    const auto code = codes.next(width);
    if (!code) return refuse(Reason::truncated);
    if (*code == end_code) {
      out.resize(size);
      return out;
    }
    if (*code == clear_code) {
      previous = {};
      high = 257;
      width = first_width;
      continue;
    }
    if (*code > high) return refuse(Reason::bad_compression);
    // The one code not yet known is the one being defined: the last string and its own first byte.
    if (previous.length > 0) table[high] = Entry{previous.start, previous.length + 1};
    const std::size_t length = *code < clear_code ? 1 : table[*code].length;
    if (length > max_bytes - size) return refuse(Reason::too_large);
    if (out.size() < size + length + copy_step) out.resize(2 * (size + length) + copy_step);
    char* const to = out.data() + size;
    if (*code < clear_code) {
      *to = static_cast<char>(*code);
    } else {
      const char* const from = out.data() + table[*code].start;
      if (length <= copy_step)
        std::memmove(to, from, copy_step);  // a size known here takes two instructions
      else
        std::memmove(to, from, length);
      to[length - 1] = from[length - 1];  // of the string being defined, this is the byte that was just written
    }
    previous = Entry{size, length};
    size += length;
    if (high < table_size - 1) {
      ++high;
      if (high == (1u << width) && width < last_width) ++width;
    } else {
      // With a full table nothing more is defined until the sender clears it.
      previous = {};
    }
  }
}

std::string lzw_compress(std::string_view plain) {
  CodeWriter out(plain.size());
  Strings strings(plain.size());
  unsigned high = end_code;
  unsigned width = first_width;
  out.put(clear_code, width);
  // False when the table was full, and has been started anew.
  const auto sent = [&](unsigned code) {
    out.put(code, width);
    ++high;
    if (high == (1u << width)) ++width;
    if (high < table_size - 1) return true;
    out.put(clear_code, last_width);
    strings.clear();
    high = end_code;
    width = first_width;
    return false;
  };
  if (!plain.empty()) {
    unsigned code = static_cast<std::uint8_t>(plain.front());
    for (const char c : plain.substr(1)) {
      const auto byte = static_cast<std::uint8_t>(c);
      std::uint32_t& longer = strings.slot(code, byte);
      if (longer != 0) {
        code = Strings::code_in(longer);
        continue;
      }
      if (sent(code)) longer = Strings::defined(high, code, byte);
      code = byte;
    }
    sent(code);
  }
  out.put(end_code, width);
  return out.take();
}

}  // namespace core::wire::serf
