#include "core/wire/protobuf/packed.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>

#include "core/model/packing.hpp"
#include "core/wire/protobuf/varint.hpp"

namespace core::wire::protobuf {
namespace {

constexpr std::size_t room_for_numbers = 4 * max_varint_length;  // the most that one step writes, apart from text

/// The part of a ConversionBuffer that is still free.
struct Room {
  explicit Room(ConversionBuffer& buffer) : at(buffer.data()), end(buffer.data() + buffer.size()) {}
  bool has(std::size_t text = 0) const { return static_cast<std::size_t>(end - at) >= text + room_for_numbers; }
  void number(std::uint64_t value) { at = write_varint(at, value); }

  char* at;
  const char* end;
};

[[gnu::always_inline]] inline bool take_varint(std::string_view& in, std::uint64_t& value) {
  const char* at = in.data();
  if (!read_varint(at, in.data() + in.size(), value)) return false;
  in.remove_prefix(static_cast<std::size_t>(at - in.data()));
  return true;
}

std::size_t bitmap_bytes(const MessagePlan& plan) { return (plan.fields.size() + 7) / 8; }

// The positions are passed and returned by value. As members they would be loaded again after each byte that is
// written.
class Packer {
 public:
  struct At {
    const char* in = nullptr;  // null: the input cannot be converted
    char* out = nullptr;
  };

  explicit Packer(const ConversionBuffer& buffer) : out_end_(buffer.data() + buffer.size()) {}

  // NOLINTNEXTLINE(misc-no-recursion): as deep as the plan
  At field(const FieldPlan& f, At at, const char* end) {
    if (f.shape == Shape::shared) {
      elements_ += 1;
      memory_ += f.item->size;
      return item(f, at, end);
    }
    if (!has_room(at)) return {};
    char* const count = at.out++;
    std::size_t items = 0;
    std::string_view last_key;
    for (; items == 0 || skip_tag(at.in, end, f.tag); ++items) {
      at = f.shape == Shape::map ? entry(*f.message, at, end, items, last_key) : item(f, at, end);
      if (at.in == nullptr) return {};
    }
    *count = static_cast<char>(items);
    elements_ += items;
    memory_ += items * (f.shape == Shape::map ? f.type->element().size + sizeof(std::string) : f.item->size);
    return varint_length(items) == 1 ? at : At{};
  }

  PackedField result(const char* begin, At at) const { return {{begin, at.out}, at.in, elements_, memory_}; }

 private:
  bool has_room(At at, std::size_t text = 0) const {
    return static_cast<std::size_t>(out_end_ - at.out) >= text + room_for_numbers;
  }

  [[gnu::always_inline]] static bool read_number(const char*& in, const char* end, std::uint64_t& value) {
    if (in < end && static_cast<unsigned char>(*in) < 0x80) [[likely]] {
      value = static_cast<unsigned char>(*in++);
      return true;
    }
    // The copies keep the caller's variables in registers.
    const char* next = in;
    std::uint64_t read = 0;
    if (!read_varint(next, end, read)) return false;
    in = next;
    value = read;
    return true;
  }

  /// Returns the end of the string or message whose length is at `in`, or null. Moves `in` behind the length.
  [[gnu::always_inline]] static const char* read_length(const char*& in, const char* end) {
    std::uint64_t size = 0;
    return read_number(in, end, size) && size <= static_cast<std::size_t>(end - in) ? in + size : nullptr;
  }

  [[gnu::always_inline]] static bool skip_tag(const char*& in, const char* end, std::uint32_t tag) {
    const char* next = in;
    std::uint64_t found = 0;
    if (next == end || !read_number(next, end, found) || found != tag) return false;
    in = next;
    return true;
  }

  [[gnu::always_inline]] static bool read_value(const FieldPlan& f, const char*& in, const char* end,
                                                std::uint64_t& value) {
    if (f.code != Code::floating) return read_number(in, end, value);
    if (static_cast<std::size_t>(end - in) < sizeof value) return false;
    std::memcpy(&value, in, sizeof value);
    value = little_endian(value);
    in += sizeof value;
    return true;
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  At message(const MessagePlan& plan, At at, const char* end) {
    constexpr std::size_t max_fields = 64;
    if (!plan.is_convertible || plan.fields.size() > max_fields || !has_room(at)) return {};
    char* const bitmap = at.out;
    const std::size_t bitmap_size = bitmap_bytes(plan);
    at.out += bitmap_size;
    std::uint64_t bits = 0;
    while (at.in < end) {
      std::uint64_t tag = 0;
      if (!read_number(at.in, end, tag) || tag >> tag_bits >= plan.slots.size()) return {};
      const std::size_t place = plan.slots[tag >> tag_bits].field;
      if (place == MessagePlan::none || bits >> place != 0) return {};
      const FieldPlan& f = plan.fields[place];
      if (tag != f.tag || !f.is_convertible) return {};
      at = f.shape == Shape::plain ? item(f, at, end, Empty::refused) : field(f, at, end);
      if (at.in == nullptr) return {};
      bits |= std::uint64_t{1} << place;
    }
    for (std::size_t byte = 0; byte < bitmap_size; ++byte) bitmap[byte] = static_cast<char>(bits >> (8 * byte));
    return at;
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  At entry(const MessagePlan& plan, At at, const char* outer_end, std::size_t number, std::string_view& last_key) {
    const char* const end = read_length(at.in, outer_end);
    if (end == nullptr) return {};
    const std::string_view bytes(at.in, end);
    if (!skip_tag(at.in, end, plan.fields[0].tag)) return {};
    const char* const key_end = read_length(at.in, end);
    if (key_end == nullptr) return {};
    const std::string_view key(at.in, key_end);
    if (number > 0 && !is_above(key, last_key)) return {};
    last_key = key;
    // The nodes of an allocation mostly have the same scores. A message would have to be charged again.
    Converted& before = last_entries_[number % last_entries_.size()];
    if (before.plan == &plan && before.in == bytes && has_room(at, before.out.size()))
      return {end, std::ranges::copy(before.out, at.out).out};
    const char* const out = at.out;
    at = text(at, key_end);
    if (at.in == nullptr || !skip_tag(at.in, end, plan.fields[1].tag)) return {};
    at = item(plan.fields[1], at, end);
    if (at.in != end) return {};
    if (plan.fields[1].code != Code::message) before = {&plan, bytes, {out, at.out}};
    return at;
  }

  static bool is_above(std::string_view a, std::string_view b) {
    const auto [in_a, in_b] = std::ranges::mismatch(a, b);
    return in_a != a.end() &&
           (in_b == b.end() || static_cast<unsigned char>(*in_a) > static_cast<unsigned char>(*in_b));
  }

  [[gnu::always_inline]] At text(At at, const char* end) const {
    const std::string_view value(at.in, end);
    return has_room(at, value.size()) ? At{end, model::pack_string(at.out, value)} : At{};
  }

  enum class Empty { taken, refused };  // our encoder leaves empty fields out

  // NOLINTNEXTLINE(misc-no-recursion)
  [[gnu::always_inline]] At item(const FieldPlan& f, At at, const char* end, Empty empty = Empty::taken) {
    if (f.code == Code::message || f.code == Code::text) {
      const char* const item_end = read_length(at.in, end);
      if (item_end == nullptr || (empty == Empty::refused && item_end == at.in)) return {};
      return f.code == Code::text ? text(at, item_end) : message(*f.message, at, item_end);
    }
    std::uint64_t value = 0;
    if (!read_value(f, at.in, end, value) || (empty == Empty::refused && value == 0) || !has_room(at)) return {};
    if (f.code == Code::boolean && value > 1) return {};
    if (f.code == Code::int32) {
      if (static_cast<std::int64_t>(value) != static_cast<std::int32_t>(value)) return {};
      value = static_cast<std::uint32_t>(value);
    }
    return {at.in, write_varint(at.out, value)};
  }

  struct Converted {
    const MessagePlan* plan = nullptr;
    std::string_view in;
    std::string_view out;
  };

  const char* out_end_;
  std::array<Converted, 4> last_entries_{};  // by their positions in their maps
  std::size_t elements_ = 0;
  std::size_t memory_ = 0;
};

class Unpacker {
 public:
  Unpacker(std::string_view packed, ConversionBuffer& buffer) : in_(packed), out_(buffer) {}

  // NOLINTNEXTLINE(misc-no-recursion): as deep as the plan
  bool field(const FieldPlan& f) {
    if (f.shape == Shape::plain || f.shape == Shape::shared) return item(f);
    for (std::uint64_t left = number(); left > 0; --left) {
      if (f.shape != Shape::map) {
        if (!item(f)) return false;
        continue;
      }
      char* const body = begin_message(f);
      if (body == nullptr || !item(f.message->fields[0]) || !item(f.message->fields[1]) || !end_message(body))
        return false;
    }
    return true;
  }

  const char* end() const { return out_.at; }

 private:
  std::uint64_t number() {
    std::uint64_t value = 0;
    take_varint(in_, value);
    return value;
  }

  /// Leaves one byte for the length. Returns null if there is no room.
  char* begin_message(const FieldPlan& f) {
    if (!out_.has()) return nullptr;
    out_.number(f.tag);
    return ++out_.at;
  }

  bool end_message(char* body) {
    if (!out_.has()) return false;
    const auto size = static_cast<std::size_t>(out_.at - body);
    if (const std::size_t more = varint_length(size) - 1; more > 0) {
      std::memmove(body + more, body, size);
      out_.at += more;
    }
    write_varint(body - 1, size);
    return true;
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  bool message(const MessagePlan& plan) {
    if (!plan.is_convertible) return false;
    const std::string_view bitmap = in_.substr(0, bitmap_bytes(plan));
    in_.remove_prefix(bitmap.size());
    for (std::size_t byte = 0; byte < bitmap.size(); ++byte)
      for (unsigned bits = static_cast<unsigned char>(bitmap[byte]); bits != 0; bits &= bits - 1) {
        const FieldPlan& f = plan.fields[8 * byte + static_cast<std::size_t>(std::countr_zero(bits))];
        if (!f.is_convertible || !field(f)) return false;
      }
    return true;
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  bool item(const FieldPlan& f) {
    if (f.code == Code::message) {
      char* const body = begin_message(f);
      return body != nullptr && message(*f.message) && end_message(body);
    }
    model::UuidText uuid;
    const std::string_view text = f.code == Code::text ? model::unpack_string(in_, uuid) : std::string_view();
    if (!out_.has(text.size())) return false;
    out_.number(f.tag);
    if (f.code == Code::text) {
      out_.number(text.size());
      out_.at = std::ranges::copy(text, out_.at).out;
    } else if (f.code == Code::floating) {
      const std::uint64_t bits = little_endian(number());
      std::memcpy(out_.at, &bits, sizeof bits);
      out_.at += sizeof bits;
    } else {
      const std::uint64_t value = number();
      out_.number(f.code == Code::int32 ? static_cast<std::uint64_t>(static_cast<std::int32_t>(value)) : value);
    }
    return true;
  }

  std::string_view in_;
  Room out_;
};

}  // namespace

std::optional<PackedField> pack_field(const FieldPlan& field, std::string_view in, ConversionBuffer& buffer) {
  if (field.code != Code::message || in.empty()) return std::nullopt;
  Packer packer(buffer);
  const Packer::At end = packer.field(field, {in.data(), buffer.data()}, in.data() + in.size());
  if (end.in == nullptr) return std::nullopt;
  return packer.result(buffer.data(), end);
}

std::optional<std::string_view> encode_packed_field(const FieldPlan& field, std::string_view packed,
                                                    ConversionBuffer& buffer) {
  Unpacker unpacker(packed, buffer);
  if (field.code != Code::message || !unpacker.field(field)) return std::nullopt;
  return std::string_view(buffer.data(), unpacker.end());
}

}  // namespace core::wire::protobuf
