// A struct is encoded as a bitmap of its non-empty fields, followed by those fields. Numbers are varints. Strings,
// lists and maps start with their length. UUIDs and common phrases have shorter forms.
#include "core/model/packing.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "core/base/check.hpp"
#include "core/describe/scalar.hpp"

namespace core::model {
namespace {

using describe::Kind;
namespace json = boost::json;

void pack_text(std::string& out, std::string_view text) {
  pack_number(out, text.size());
  out += text;
}

std::string_view unpack_text(std::string_view& in) {
  const std::size_t size = unpack_number(in);
  const std::string_view text = in.substr(0, size);
  in.remove_prefix(size);
  return text;
}

// What nearly every allocation repeats in its task events and scores.
constexpr auto common_phrases = std::to_array<std::string_view>({"Received",
                                                                 "Task received by client",
                                                                 "Task Setup",
                                                                 "Building Task Directory",
                                                                 "message",
                                                                 "Started",
                                                                 "Task started by client",
                                                                 "Driver",
                                                                 "driver_message",
                                                                 "Downloading image",
                                                                 "Terminated",
                                                                 "Exit Code: 0",
                                                                 "exit_code",
                                                                 "oom_killed",
                                                                 "signal",
                                                                 "Killing",
                                                                 "kill_timeout",
                                                                 "Killed",
                                                                 "Task successfully killed",
                                                                 "allocation-spread",
                                                                 "binpack",
                                                                 "job-anti-affinity",
                                                                 "node-affinity",
                                                                 "node-reschedule-penalty"});
// A string begins with a number: a phrase's index, the mark of a UUID, or its length above that mark.
constexpr std::size_t uuid_mark = common_phrases.size();
constexpr std::size_t uuid_length = 36;
constexpr std::array<std::uint8_t, 16> uuid_pairs{0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34};
constexpr std::string_view hex_digits = "0123456789abcdef";

constexpr std::size_t phrase_slots = 512;
constexpr std::size_t slot_of(std::string_view text) {
  return (text.size() * 3 + static_cast<unsigned char>(text.front()) * std::size_t{5} +
          static_cast<unsigned char>(text.back())) %
         phrase_slots;
}
constexpr auto phrase_by_slot = [] {
  std::array<std::uint8_t, phrase_slots> slots{};
  for (std::size_t i = 0; i < common_phrases.size(); ++i)
    slots[slot_of(common_phrases[i])] = static_cast<std::uint8_t>(i);
  return slots;
}();
static_assert(std::ranges::all_of(common_phrases,
                                  [](std::string_view text) {
                                    return common_phrases[phrase_by_slot[slot_of(text)]] == text;
                                  }),
              "each phrase has a slot of its own");

/// Writes 16 bytes, which are valid if it returns true.
bool pack_uuid(char* out, std::string_view text) {
  if (text.size() != uuid_length || text[8] != '-' || text[13] != '-' || text[18] != '-' || text[23] != '-')
    return false;
  using Groups = std::uint32_t __attribute__((vector_size(16)));
  using Lanes = unsigned char __attribute__((vector_size(16)));
  const auto four = [&](std::size_t at) {
    std::uint32_t digits = 0;
    std::memcpy(&digits, text.data() + at, sizeof digits);
    return digits;
  };
  Lanes wrong{};
  const auto values_of = [&](Groups groups) {
    const auto digits = std::bit_cast<Lanes>(groups);
    const Lanes number = digits - '0';
    const Lanes letter = digits - 'a';
    wrong |= std::bit_cast<Lanes>((number > 9) & (letter > 5));
    return number > 9 ? letter + 10 : number;
  };
  const Lanes a = values_of(Groups{four(0), four(4), four(9), four(14)});
  const Lanes b = values_of(Groups{four(19), four(24), four(28), four(32)});
  const Lanes high = __builtin_shufflevector(a, b, 0, 2, 4, 6, 8, 10, 12, 14, 16, 18, 20, 22, 24, 26, 28, 30);
  const Lanes low = __builtin_shufflevector(a, b, 1, 3, 5, 7, 9, 11, 13, 15, 17, 19, 21, 23, 25, 27, 29, 31);
  const Lanes bytes = high << 4 | low;
  std::memcpy(out, &bytes, sizeof bytes);
  const auto halves = std::bit_cast<std::array<std::uint64_t, 2>>(wrong);
  return (halves[0] | halves[1]) == 0;
}

char* write_number(char* out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) *out++ = static_cast<char>(number | 0x80);
  *out = static_cast<char>(number);
  return out + 1;
}

void append_string(std::string& out, std::string_view text) {
  constexpr std::size_t longest_number = 10;
  const std::size_t before = out.size();
  out.resize(before + text.size() + longest_number);
  out.resize(static_cast<std::size_t>(pack_string(out.data() + before, text) - out.data()));
}

void assign_string(std::string_view& in, std::string& text) {
  UuidText room;
  text = unpack_string(in, room);
}

// Packs a JSON value in binary form, because converting to JSON text and back can change a double.
void pack_json(std::string& out, const json::value& value) {
  pack_number(out, static_cast<std::uint64_t>(value.kind()));
  switch (value.kind()) {
    case json::kind::null:
      return;
    case json::kind::bool_:
      return pack_number(out, value.get_bool() ? 1 : 0);
    case json::kind::int64:
      return pack_number(out, static_cast<std::uint64_t>(value.get_int64()));
    case json::kind::uint64:
      return pack_number(out, value.get_uint64());
    case json::kind::double_:
      return pack_number(out, std::bit_cast<std::uint64_t>(value.get_double()));
    case json::kind::string:
      return pack_text(out, value.get_string());
    case json::kind::array:
      pack_number(out, value.get_array().size());
      for (const json::value& item : value.get_array()) pack_json(out, item);
      return;
    case json::kind::object:
      pack_number(out, value.get_object().size());
      for (const auto& member : value.get_object()) {
        pack_text(out, member.key());
        pack_json(out, member.value());
      }
      return;
  }
}

void unpack_json(std::string_view& in, json::value& value) {
  switch (static_cast<json::kind>(unpack_number(in))) {
    case json::kind::null:
      return value.emplace_null();
    case json::kind::bool_:
      value = unpack_number(in) != 0;
      return;
    case json::kind::int64:
      value = static_cast<std::int64_t>(unpack_number(in));
      return;
    case json::kind::uint64:
      value = unpack_number(in);
      return;
    case json::kind::double_:
      value = std::bit_cast<double>(unpack_number(in));
      return;
    case json::kind::string:
      value.emplace_string() = unpack_text(in);
      return;
    case json::kind::array:
      value.emplace_array().resize(unpack_number(in));
      for (json::value& item : value.get_array()) unpack_json(in, item);
      return;
    case json::kind::object: {
      const std::size_t size = unpack_number(in);
      value.emplace_object().reserve(size);
      for (std::size_t i = 0; i < size; ++i) {
        json::value& member = value.get_object()[unpack_text(in)];
        unpack_json(in, member);
      }
      return;
    }
  }
}

/// All numeric kinds are packed as their raw bits.
bool is_number(Kind kind) {
  return kind == Kind::boolean || kind == Kind::integer || kind == Kind::natural || kind == Kind::floating ||
         kind == Kind::duration || kind == Kind::wall_time || kind == Kind::enumeration;
}

bool is_empty_field(const describe::Type& type, const void* at) {
  if (type.kind == Kind::text) return static_cast<const std::string*>(at)->empty();
  if (is_number(type.kind)) return describe::read_natural(type, at) == 0;
  return type.kind != Kind::structure && describe::is_zero(type, at);
}

// Clears a field that was packed as empty. This is needed because its default value may be non-empty.
void make_empty(const describe::Type& type, void* at) {
  if (type.kind == Kind::text)
    static_cast<std::string*>(at)->clear();
  else if (is_number(type.kind))
    describe::write_natural(type, at, 0);
  else
    type.reset(at);
}

void pack_fields(std::string& out, const describe::Type& type, const void* at, const void* left_out) {
  const std::size_t bits = out.size();
  out.append((type.fields.size() + 7) / 8, '\0');
  for (std::size_t i = 0; i < type.fields.size(); ++i) {
    const describe::Field& field = type.fields[i];
    const describe::Type& of = field.type();
    if (field.in(at) == left_out || is_empty_field(of, field.in(at))) continue;
    out[bits + i / 8] = static_cast<char>(out[bits + i / 8] | 1 << i % 8);
    pack(out, of, field.in(at));
  }
}

void unpack_fields(std::string_view& in, const describe::Type& type, void* at) {
  const std::string_view bits = in.substr(0, (type.fields.size() + 7) / 8);
  in.remove_prefix(bits.size());
  for (std::size_t i = 0; i < type.fields.size(); ++i) {
    const describe::Field& field = type.fields[i];
    if ((bits[i / 8] >> i % 8 & 1) != 0)
      unpack(in, field.type(), field.in(at));
    else
      make_empty(field.type(), field.in(at));
  }
}

void pack_map(std::string& out, const describe::Type& type, const void* at) {
  check(type.key().kind == Kind::text, "maps in state rows have string keys");
  pack_number(out, type.map_size(at));
  struct Context {
    std::string& out;
    const describe::Type& element;
  } context{out, type.element()};
  type.map_each(at, &context, [](void* raw, const void* key, const void* value) {
    const Context& into = *static_cast<Context*>(raw);
    append_string(into.out, *static_cast<const std::string*>(key));
    pack(into.out, into.element, value);
  });
}

}  // namespace

void pack_number(std::string& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) out.push_back(static_cast<char>(number | 0x80));
  out.push_back(static_cast<char>(number));
}

std::uint64_t unpack_number(std::string_view& in) {
  std::uint64_t number = 0;
  for (unsigned shift = 0;; shift += 7) {
    const auto byte = static_cast<unsigned char>(in.front());
    in.remove_prefix(1);
    number |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return number;
  }
}

char* pack_string(char* out, std::string_view text) {
  if (pack_uuid(out + 1, text)) return write_number(out, uuid_mark) + uuid_pairs.size();
  if (const std::size_t phrase = text.empty() ? 0 : phrase_by_slot[slot_of(text)]; common_phrases[phrase] == text)
    return write_number(out, phrase);
  return std::ranges::copy(text, write_number(out, uuid_mark + 1 + text.size())).out;
}

std::string_view unpack_string(std::string_view& in, UuidText& room) {
  const std::size_t head = unpack_number(in);
  if (head < uuid_mark) return common_phrases[head];
  const std::string_view bytes = in.substr(0, head > uuid_mark ? head - uuid_mark - 1 : uuid_pairs.size());
  in.remove_prefix(bytes.size());
  if (head > uuid_mark) return bytes;
  room.fill('-');
  for (std::size_t i = 0; i < uuid_pairs.size(); ++i) {
    const auto byte = static_cast<unsigned char>(bytes[i]);
    room[uuid_pairs[i]] = hex_digits[byte >> 4U];
    room[uuid_pairs[i] + 1U] = hex_digits[byte & 15U];
  }
  return {room.data(), room.size()};
}

void pack(std::string& out, const describe::Type& type, const void* at, const void* left_out) {
  if (type.packing != nullptr && type.packing->is_packed(at)) {
    if (type.kind == Kind::shared) pack_number(out, 1);
    out += type.packing->bytes(at);
    return;
  }
  switch (type.kind) {
    case Kind::text:
      return append_string(out, *static_cast<const std::string*>(at));
    case Kind::bytes:
      return pack_text(out, static_cast<const Bytes*>(at)->data);
    case Kind::json:
      return pack_json(out, *static_cast<const json::value*>(at));
    case Kind::structure:
      return pack_fields(out, type, at, left_out);
    case Kind::optional:
    case Kind::shared: {
      const void* const held = type.get(at);
      pack_number(out, held != nullptr ? 1 : 0);
      if (held != nullptr) pack(out, type.element(), held);
      return;
    }
    case Kind::list:
      pack_number(out, type.list_size(at));
      for (std::size_t i = 0; i < type.list_size(at); ++i) pack(out, type.element(), type.list_at(at, i));
      return;
    case Kind::map:
      return pack_map(out, type, at);
    default:
      check(is_number(type.kind), "rows have no variants");
      return pack_number(out, describe::read_natural(type, at));
  }
}

void unpack(std::string_view& in, const describe::Type& type, void* at) {
  switch (type.kind) {
    case Kind::text:
      return assign_string(in, *static_cast<std::string*>(at));
    case Kind::bytes:
      static_cast<Bytes*>(at)->data = unpack_text(in);
      return;
    case Kind::json:
      return unpack_json(in, *static_cast<json::value*>(at));
    case Kind::structure:
      return unpack_fields(in, type, at);
    case Kind::optional:
    case Kind::shared:
      return unpack_number(in) != 0 ? unpack(in, type.element(), type.emplace(at)) : type.reset(at);
    case Kind::list:
      type.reset(at);
      for (std::uint64_t left = unpack_number(in); left > 0; --left) unpack(in, type.element(), type.list_append(at));
      return;
    case Kind::map:
      type.reset(at);
      for (std::uint64_t left = unpack_number(in); left > 0; --left) {
        std::string key;
        assign_string(in, key);
        unpack(in, type.element(), type.map_at(at, &key));
      }
      return;
    default:
      describe::write_natural(type, at, unpack_number(in));
  }
}

}  // namespace core::model
