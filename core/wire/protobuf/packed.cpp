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

[[gnu::always_inline]] inline bool take_slice(std::string_view& in, std::string_view& slice) {
  std::uint64_t size = 0;
  if (!take_varint(in, size) || size > in.size()) return false;
  slice = {in.data(), size};
  in.remove_prefix(size);
  return true;
}

[[gnu::always_inline]] inline bool take_tag(std::string_view& in, std::uint32_t tag) {
  std::string_view rest = in;
  std::uint64_t found = 0;
  if (!take_varint(rest, found) || found != tag) return false;
  in = rest;
  return true;
}

std::size_t bitmap_bytes(const MessagePlan& plan) { return (plan.fields.size() + 7) / 8; }

class Packer {
 public:
  explicit Packer(ConversionBuffer& buffer) : out_(buffer) {}

  // NOLINTNEXTLINE(misc-no-recursion): as deep as the plan
  bool field(const FieldPlan& f, std::string_view& in) {
    if (f.shape == Shape::shared) {
      elements_ += 1;
      memory_ += f.item->size;
      return item(f, in);
    }
    if (!out_.has()) return false;
    char* const count = out_.at++;
    std::size_t items = 0;
    std::string_view last_key;
    for (; items == 0 || take_tag(in, f.tag); ++items)
      if (!(f.shape == Shape::map ? entry(*f.message, in, items == 0, last_key) : item(f, in))) return false;
    *count = static_cast<char>(items);
    elements_ += items;
    memory_ += items * (f.shape == Shape::map ? f.type->element().size + sizeof(std::string) : f.item->size);
    return varint_length(items) == 1;
  }

  PackedField result(const char* begin, const char* read) const { return {{begin, out_.at}, read, elements_, memory_}; }

 private:
  // NOLINTNEXTLINE(misc-no-recursion)
  bool message(const MessagePlan& plan, std::string_view in) {
    if (!plan.is_convertible || !out_.has()) return false;
    char* const bitmap = out_.at;
    out_.at = std::fill_n(out_.at, bitmap_bytes(plan), '\0');
    for (std::size_t next = 0; !in.empty();) {
      std::uint64_t tag = 0;
      if (!take_varint(in, tag) || tag >> tag_bits >= plan.slots.size()) return false;
      const std::size_t place = plan.slots[tag >> tag_bits].field;
      if (place == MessagePlan::none || place < next) return false;
      const FieldPlan& f = plan.fields[place];
      if (tag != f.tag || !f.is_convertible) return false;
      if (!(f.shape == Shape::plain ? !is_empty(f, in) && item(f, in) : field(f, in))) return false;
      bitmap[place / 8] = static_cast<char>(bitmap[place / 8] | 1 << place % 8);
      next = place + 1;
    }
    return true;
  }

  // Our encoder leaves empty fields out.
  static bool is_empty(const FieldPlan& f, std::string_view in) {
    std::uint64_t value = 0;
    return !(f.code == Code::floating ? take_bits(in, value) : take_varint(in, value)) || value == 0;
  }

  static bool take_bits(std::string_view& in, std::uint64_t& bits) {
    if (in.size() < sizeof bits) return false;
    std::memcpy(&bits, in.data(), sizeof bits);
    bits = little_endian(bits);
    in.remove_prefix(sizeof bits);
    return true;
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  bool entry(const MessagePlan& plan, std::string_view& in, bool is_first, std::string_view& last_key) {
    std::string_view parts;
    std::string_view key;
    if (!take_slice(in, parts) || !take_tag(parts, plan.fields[0].tag) || !take_slice(parts, key)) return false;
    if (!is_first && key <= last_key) return false;
    last_key = key;
    return text(key) && take_tag(parts, plan.fields[1].tag) && item(plan.fields[1], parts) && parts.empty();
  }

  bool text(std::string_view value) {
    if (!out_.has(value.size())) return false;
    out_.at = model::pack_string(out_.at, value);
    return true;
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  [[gnu::always_inline]] bool item(const FieldPlan& f, std::string_view& in) {
    if (f.code == Code::message || f.code == Code::text) {
      std::string_view slice;
      return take_slice(in, slice) && (f.code == Code::text ? text(slice) : message(*f.message, slice));
    }
    std::uint64_t value = 0;
    if (!(f.code == Code::floating ? take_bits(in, value) : take_varint(in, value)) || !out_.has()) return false;
    if (f.code == Code::boolean && value > 1) return false;
    if (f.code == Code::int32) {
      if (static_cast<std::int64_t>(value) != static_cast<std::int32_t>(value)) return false;
      value = static_cast<std::uint32_t>(value);
    }
    out_.number(value);
    return true;
  }

  Room out_;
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
  Packer packer(buffer);
  if (field.code != Code::message || !packer.field(field, in)) return std::nullopt;
  return packer.result(buffer.data(), in.data());
}

std::optional<std::string_view> encode_packed_field(const FieldPlan& field, std::string_view packed,
                                                    ConversionBuffer& buffer) {
  Unpacker unpacker(packed, buffer);
  if (field.code != Code::message || !unpacker.field(field)) return std::nullopt;
  return std::string_view(buffer.data(), unpacker.end());
}

}  // namespace core::wire::protobuf
