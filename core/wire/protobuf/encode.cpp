#include <algorithm>
#include <array>
#include <cstring>

#include <boost/json/serialize.hpp>

#include "core/describe/scalar.hpp"
#include "core/wire/protobuf/packed.hpp"
#include "core/wire/protobuf/plan.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "core/wire/protobuf/varint.hpp"

namespace core::wire::protobuf {
namespace {

constexpr std::size_t first_room = 8 << 10;
constexpr std::size_t outer_bytes = 128;
constexpr std::size_t head_room = 2 * max_varint_length;  // a tag, and a number or a length

// Most values are written to a buffer, and appended to the string when their size is known. A larger one grows in
// place: the string is kept larger than what is written, and cut at the end.
class Writer {
 public:
  Writer(std::string& out, std::size_t expected) : out_(out), before_(out.size()) {
    if (expected > first_room) grow(expected);
  }
  void finish() {
    if (begin_ == buffer_.data())
      out_.append(begin_, used());
    else
      out_.resize(before_ + used());
  }
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  void need(std::size_t room) {
    if (static_cast<std::size_t>(end_ - at_) < room) [[unlikely]]
      grow(room);
  }
  // The caller has asked for room.
  void varint(std::uint64_t value) { at_ = write_varint(at_, value); }
  void fixed64(std::uint64_t bits) {
    bits = little_endian(bits);
    std::memcpy(at_, &bits, sizeof bits);
    at_ += sizeof bits;
  }
  void raw(const char* bytes, std::size_t size) {
    if (size != 0) std::memcpy(at_, bytes, size);
    at_ += size;
  }

  std::size_t used() const { return static_cast<std::size_t>(at_ - begin_); }
  void cut(std::size_t used) { at_ = begin_ + used; }

  // So many bytes are left for the length; when it takes another number of them, the body moves.
  std::size_t begin_length(std::size_t width) {
    at_ += width;
    return used();
  }
  // Gives how many bytes the length took.
  std::size_t end_length(std::size_t body, std::size_t width) {
    const std::size_t size = used() - body;
    const std::size_t taken = varint_length(size);
    if (taken > width) need(taken - width);
    const std::size_t length_at = body - width;
    if (taken != width) {
      std::memmove(begin_ + length_at + taken, begin_ + body, size);
      cut(length_at + taken + size);
    }
    write_varint(begin_ + length_at, size);
    return taken;
  }

 private:
  void grow(std::size_t room) {
    const std::size_t written = used();
    if (begin_ == buffer_.data()) out_.append(begin_, written);
    const std::size_t wanted = std::max(before_ + written + room + head_room, 2 * out_.size());
    out_.resize_and_overwrite(wanted, [](char*, std::size_t size) { return size; });
    begin_ = out_.data() + before_;
    at_ = begin_ + written;
    end_ = out_.data() + out_.size();
  }

  std::string& out_;
  std::size_t before_;  // what the string held
  std::array<char, first_room> buffer_;
  char* begin_ = buffer_.data();
  char* at_ = begin_;
  char* end_ = begin_ + first_room;
};

template <class Number>
Number load(const void* at) {
  Number number;
  std::memcpy(&number, at, sizeof number);
  return number;
}

template <class Number>
std::uint64_t widened(const void* at) {
  if constexpr (std::is_signed_v<Number>)
    return static_cast<std::uint64_t>(static_cast<std::int64_t>(load<Number>(at)));
  else
    return load<Number>(at);
}

// The value of anything that travels as a varint. Negative numbers take all ten bytes, as protoc's int32 and int64.
std::uint64_t varint_of(const FieldPlan& f, const void* at) {
  switch (f.code) {
    case Code::enumeration:
      return static_cast<std::uint64_t>(describe::read_integer(*f.item, at));
    case Code::int8:
      return widened<std::int8_t>(at);
    case Code::int16:
      return widened<std::int16_t>(at);
    case Code::int32:
      return widened<std::int32_t>(at);
    case Code::boolean:
    case Code::uint8:
      return widened<std::uint8_t>(at);
    case Code::uint16:
      return widened<std::uint16_t>(at);
    case Code::uint32:
      return widened<std::uint32_t>(at);
    default:
      return widened<std::uint64_t>(at);
  }
}

class Encoder {
 public:
  Encoder(std::string& out, std::size_t expected, std::uint8_t most)
      : out_(out, expected), most_(most), outer_width_(varint_length(expected)) {}

  void message(const MessagePlan& plan, const void* at) {
    const FieldPlan* f = plan.fields.data();
    const FieldPlan* const newer = f + plan.oldest;
    const FieldPlan* const end = f + plan.fields.size();
    for (; f != newer; ++f) {
      const void* const value = static_cast<const char*>(at) + f->offset;
      if (!is_left_out(*f, value)) field(*f, value);
    }
    for (; f != end; ++f) {
      const void* const value = static_cast<const char*>(at) + f->offset;
      if (!is_left_out(*f, value)) newer_field(*f, value);
    }
  }
  /// Gives the level that a reader must know.
  std::uint8_t finish() {
    out_.finish();
    return level_;
  }

 private:
  // Most fields are empty strings or zeros. They are passed over here, without a call.
  static bool is_left_out(const FieldPlan& f, const void* at) {
    if (f.shape != Shape::plain || f.always) return false;
    if (f.code == Code::text) return static_cast<const std::string*>(at)->empty();
    if (f.code == Code::boolean) return !*static_cast<const bool*>(at);
    if (f.code == Code::int32) return load<std::int32_t>(at) == 0;
    return (f.code == Code::uint64 || f.code == Code::int64) && load<std::uint64_t>(at) == 0;
  }

  // What is written needs this level. Most fields are of level 1, and none of them asks.
  void needs(std::uint8_t level) { level_ = std::max(level_, level); }

  void newer_field(const FieldPlan& f, const void* at) {
    if (f.level > most_ && f.shape != Shape::variant) return;
    const std::size_t before = out_.used();
    field(f, at);
    if (out_.used() != before) needs(f.level);
  }

  /// Returns false if the value is not packed, or has to be unpacked.
  [[gnu::noinline]] bool from_packed(const FieldPlan& f, const void* at) {
    const std::string_view packed = f.type->packing->bytes(at);
    ConversionBuffer buffer;
    const auto bytes = packed.empty() ? std::nullopt : encode_packed_field(f, packed, buffer);
    if (!bytes) return false;
    out_.need(bytes->size());
    out_.raw(bytes->data(), bytes->size());
    return true;
  }

  void field(const FieldPlan& f, const void* at) {
    if (f.type->packing != nullptr && from_packed(f, at)) return;
    switch (f.shape) {
      case Shape::plain:
        return item(f, at);
      case Shape::optional:
      case Shape::shared: {
        const auto unpacked = describe::unpack_for_reading(*f.type, at);
        if (const void* held = f.type->get(at)) item(f, held);
        return;
      }
      case Shape::list:
        return list(f, at);
      case Shape::map:
        return map(f, at);
      case Shape::variant: {
        const FieldPlan& held = f.message->fields[f.type->index(at)];
        needs(held.level);
        return item(held, f.type->alternative(at));
      }
    }
  }

  void item(const FieldPlan& f, const void* at) {
    switch (f.code) {
      case Code::message:
        return nested(f, at);
      case Code::text:
        return text(f, *static_cast<const std::string*>(at));
      case Code::bytes:
        return text(f, static_cast<const Bytes*>(at)->data);
      case Code::json: {
        const auto& value = *static_cast<const boost::json::value*>(at);
        if (!value.is_null() || f.always) text(f, value.is_null() ? std::string() : boost::json::serialize(value));
        return;
      }
      case Code::floating: {
        const auto bits = load<std::uint64_t>(at);
        if (bits == 0 && !f.always) return;
        out_.need(head_room);
        out_.varint(f.tag);
        out_.fixed64(bits);
        return;
      }
      case Code::wall_time:
        // Presence stands for "set", so that unset costs nothing and 1970 is not taken for it.
        if (f.always || static_cast<const WallTime*>(at)->is_set()) number(f, load<std::uint64_t>(at));
        return;
      default:
        if (const std::uint64_t value = varint_of(f, at); value != 0 || f.always) number(f, value);
        return;
    }
  }

  void number(const FieldPlan& f, std::uint64_t value) {
    if (f.has_newer_words) [[unlikely]]
      needs(level_of_word(f, static_cast<std::int64_t>(value)));
    out_.need(head_room);
    out_.varint(f.tag);
    out_.varint(value);
  }

  void text(const FieldPlan& f, const std::string& bytes) {
    if (bytes.empty() && !f.always) return;
    out_.need(head_room + bytes.size());
    out_.varint(f.tag);
    out_.varint(bytes.size());
    out_.raw(bytes.data(), bytes.size());
  }

  // Most nested messages are shorter than 128 bytes, but for those that hold nearly all there is.
  void nested(const FieldPlan& f, const void* at) { nested(f, at, out_.used() < outer_bytes ? outer_width_ : 1); }
  // Gives how many bytes its length took.
  std::size_t nested(const FieldPlan& f, const void* at, std::size_t width) {
    const std::size_t before = out_.used();
    out_.need(head_room);
    out_.varint(f.tag);
    const std::size_t body = out_.begin_length(width);
    message(*f.message, at);
    if (out_.used() == body && !f.always) return out_.cut(before), width;
    return out_.end_length(body, width);
  }

  // The items of a list lie side by side.
  void list(const FieldPlan& f, const void* at) {
    const std::size_t size = f.type->list_size(at);
    if (size == 0) return;
    const auto unpacked = describe::unpack_for_reading(*f.type, at);
    const char* first = static_cast<const char*>(f.type->list_at(at, 0));
    const std::size_t stride = f.item->size;
    if (f.code == Code::message) {  // each is likely to be about as long as the one before
      std::size_t width = 1;
      for (std::size_t i = 0; i < size; ++i) width = nested(f, first + i * stride, width);
      return;
    }
    if (!f.packed) {
      for (std::size_t i = 0; i < size; ++i) item(f, first + i * stride);
      return;
    }
    out_.need(head_room);
    out_.varint(f.tag);
    const std::size_t body = out_.begin_length(1);
    for (std::size_t i = 0; i < size; ++i) {
      out_.need(max_varint_length);
      if (f.code == Code::floating)
        out_.fixed64(load<std::uint64_t>(first + i * stride));
      else
        out_.varint(varint_of(f, first + i * stride));
      if (f.has_newer_words) needs(level_of_word(f, describe::read_integer(*f.item, first + i * stride)));
    }
    out_.end_length(body, 1);
  }

  void map(const FieldPlan& f, const void* at) {
    struct Context {
      Encoder* encoder;
      const FieldPlan* field;
    } context{this, &f};
    f.type->map_each(at, &context, [](void* raw, const void* key, const void* value) {
      auto& [encoder, map] = *static_cast<Context*>(raw);
      encoder->entry(*map, key, value);
    });
  }

  void entry(const FieldPlan& f, const void* key, const void* value) {
    out_.need(head_room);
    out_.varint(f.tag);
    const std::size_t body = out_.begin_length(1);
    item(f.message->fields[0], key);
    item(f.message->fields[1], value);
    out_.end_length(body, 1);
  }

  Writer out_;
  std::uint8_t most_;
  std::uint8_t level_ = 1;
  std::size_t outer_width_;  // of the length of what holds nearly all there is, which begins within outer_bytes
};

}  // namespace

std::uint8_t Codec::append(std::string& out, const void* at, std::size_t expected, std::uint8_t most) const {
  Encoder encoder(out, expected, most);
  encoder.message(*plans_->root, at);
  return encoder.finish();
}

}  // namespace core::wire::protobuf
