#include "core/describe/json_text.hpp"

#include <charconv>
#include <cstdint>
#include <cstring>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"
#include "core/describe/scalar.hpp"
#include "core/describe/time_text.hpp"

namespace core::describe {
namespace {

// Whether the text is ASCII that needs no JSON escaping. Tests eight bytes at a time: a byte that underflows in the
// subtraction gets its high bit set.
bool needs_no_escape(std::string_view text) {
  constexpr std::uint64_t ones = 0x0101010101010101;
  std::uint64_t found = 0;
  for (; text.size() >= sizeof found; text.remove_prefix(sizeof found)) {
    std::uint64_t word = 0;
    std::memcpy(&word, text.data(), sizeof word);
    found |= word | (word - ones * ' ') | ((word ^ (ones * '"')) - ones) | ((word ^ (ones * '\\')) - ones);
  }
  for (const char c : text)
    if (const auto byte = static_cast<unsigned char>(c); byte < ' ' || byte > 0x7f || c == '"' || c == '\\')
      return false;
  return (found & (ones * 0x80)) == 0;
}

// Copies `width` to twice `width` bytes with two moves that may overlap.
template <std::size_t width>
void copy_both_ends(char* to, std::string_view from) {
  std::memcpy(to, from.data(), width);
  std::memcpy(to + from.size() - width, from.data() + from.size() - width, width);
}

// Most keys and values are so short that a call to memcpy costs more than the copy.
[[gnu::always_inline]] inline void copy_short(char* to, std::string_view from) {
  if (from.size() < 4)
    for (const char c : from) *to++ = c;
  else if (from.size() < 8)
    copy_both_ends<4>(to, from);
  else if (from.size() < 16)
    copy_both_ends<8>(to, from);
  else if (from.size() <= 32)
    copy_both_ends<16>(to, from);
  else
    std::memcpy(to, from.data(), from.size());
}

}  // namespace

inline void JsonWriter::put(char c) {
  if (used_ == buffer_.size()) flush();
  buffer_[used_++] = c;
}

inline void JsonWriter::put(std::string_view bytes) {
  if (bytes.size() > buffer_.size() - used_) {
    flush();
    text_ += bytes;
  } else {
    copy_short(buffer_.data() + used_, bytes);
    used_ += bytes.size();
  }
}

void JsonWriter::flush() { text_.append(buffer_.data(), std::exchange(used_, 0)); }

void JsonWriter::new_line() {
  put('\n');
  for (std::size_t level = 0; level < depth_; ++level) put("    ");
}

void JsonWriter::open(char bracket) {
  put(bracket);
  ++depth_;
  is_empty_ = true;
}

inline void JsonWriter::separate() {
  if (!std::exchange(is_empty_, false)) put(',');
  if (pretty_) new_line();
}

void JsonWriter::close(char bracket) {
  --depth_;
  if (!std::exchange(is_empty_, false) && pretty_) new_line();
  put(bracket);
}

template <class Number>
void JsonWriter::write_number(Number number) {
  constexpr std::size_t max_digits = 20;
  if (number == 0) return put('0');
  if (buffer_.size() - used_ < max_digits) flush();
  char* const at = buffer_.data() + used_;
  used_ += static_cast<std::size_t>(std::to_chars(at, at + max_digits, number).ptr - at);
}

void JsonWriter::write_string(std::string_view text) {
  if (text.size() + 2 > buffer_.size() - used_) flush();
  if (text.size() + 2 > buffer_.size() || !needs_no_escape(text))
    return put(base::valid_utf8(boost::json::serialize(boost::json::string_view(text))));
  char* const at = buffer_.data() + std::exchange(used_, used_ + text.size() + 2);
  at[0] = at[text.size() + 1] = '"';
  copy_short(at + 1, text);
}

void JsonWriter::write_key(std::string_view key) {
  separate();
  write_string(key);
  put(pretty_ ? ": " : ":");
}

void JsonWriter::write_tree(const boost::json::value& tree) {
  if (tree.is_null()) return put("null");
  if (tree.is_string()) return write_string(tree.get_string());
  if (tree.is_bool()) return put(tree.get_bool() ? "true" : "false");
  if (tree.is_int64()) return write_number(tree.get_int64());
  if (tree.is_uint64()) return write_number(tree.get_uint64());
  if (tree.is_double()) return put(boost::json::serialize(tree));
  if (tree.is_array()) {
    open('[');
    for (const boost::json::value& item : tree.get_array()) add_item(view_of(item));
    return close(']');
  }
  open('{');
  for (const auto& member : tree.get_object()) {
    write_key(member.key());
    write_tree(member.value());
  }
  close('}');
}

void JsonWriter::write_scalar(const Type& type, const void* at) {
  if (type.kind == Kind::integer) return write_number(read_integer(type, at));
  if (type.kind == Kind::natural) return write_number(read_natural(type, at));
  if (type.kind == Kind::boolean) return put(*static_cast<const bool*>(at) ? "true" : "false");
  if (type.kind == Kind::wall_time) {
    WallTimeText room;
    return write_string(wall_time_text(*static_cast<const WallTime*>(at), room));
  }
  if (const std::string* const name = enumerator_name(type, at)) return write_string(*name);
  write_tree(to_json(type, at));
}

void JsonWriter::write_map(JsonView map) {
  struct Entries {
    JsonWriter& writer;
    const JsonShape& element;
  } entries{*this, map.shape->parts.front()};
  open('{');
  map.shape->type->map_each(map.at, &entries, [](void* raw, const void* key, const void* value) {
    auto& of = *static_cast<Entries*>(raw);
    of.writer.write_key(*static_cast<const std::string*>(key));
    of.writer.write({&of.element, value});
  });
  close('}');
}

void JsonWriter::write_object(JsonView object) {
  JsonScratch scratch{.context = context_, .reused = &reused_};
  open('{');
  for (const JsonShape& member : object.shape->parts) {
    const bool is_text = member.form == JsonShape::Form::text;
    const bool is_plain =
        (is_text || member.form == JsonShape::Form::scalar) && member.get == nullptr && !member.null_when_empty;
    const JsonView inner = is_plain ? JsonView{&member, static_cast<const char*>(object.at) + member.offset}
                                    : member_view(member, object.at, scratch);
    if (is_plain && member.omit_empty &&
        (is_text ? static_cast<const std::string*>(inner.at)->empty() : is_zero(*member.type, inner.at)))
      continue;
    if (inner.shape == nullptr) continue;
    if (const std::string_view label = member.label; !pretty_ && label.size() < buffer_.size() - used_) {
      const std::size_t comma = std::exchange(is_empty_, false) ? 0 : 1;
      char* const at = buffer_.data() + std::exchange(used_, used_ + comma + label.size());
      *at = ',';
      copy_short(at + comma, label);
    } else {
      separate();
      put(label);
      if (pretty_) put(' ');
    }
    if (!is_plain)
      write(inner);
    else if (is_text)
      write_string(*static_cast<const std::string*>(inner.at));
    else
      write_scalar(*member.type, inner.at);
  }
  close('}');
}

void JsonWriter::write(JsonView view) {
  switch (view.shape->form) {
    case JsonShape::Form::text:
      return write_string(*static_cast<const std::string*>(view.at));
    case JsonShape::Form::scalar:
      return write_scalar(*view.shape->type, view.at);
    case JsonShape::Form::tree:
      return write_tree(*static_cast<const boost::json::value*>(view.at));
    case JsonShape::Form::held:
      return write(unwrapped(view));
    case JsonShape::Form::list:
    case JsonShape::Form::pointers:
      open('[');
      for (std::size_t i = 0, count = list_size(view); i < count; ++i) add_item(list_item(view, i));
      return close(']');
    case JsonShape::Form::map:
      return write_map(view);
    case JsonShape::Form::object:
      return write_object(view);
  }
}

void JsonWriter::add_item(JsonView view) {
  separate();
  write(view);
}

std::string JsonWriter::finish() {
  if (pretty_) put('\n');
  flush();
  return std::move(text_);
}

}  // namespace core::describe
