#include "core/describe/type.hpp"

#include <algorithm>

namespace core::describe {
namespace {

struct Initialism {
  std::string_view word;
  std::string_view written;
};
// Go keeps initialisms in one case; these are the ones that Nomad's field names have.
constexpr std::array initialisms{
    Initialism{"acl", "ACL"},   Initialism{"cidr", "CIDR"}, Initialism{"cpu", "CPU"},     Initialism{"csi", "CSI"},
    Initialism{"dc", "DC"},     Initialism{"dns", "DNS"},   Initialism{"gc", "GC"},       Initialism{"hcl", "HCL"},
    Initialism{"http", "HTTP"}, Initialism{"id", "ID"},     Initialism{"ids", "IDs"},     Initialism{"iops", "IOPS"},
    Initialism{"ip", "IP"},     Initialism{"mb", "MB"},     Initialism{"mbits", "MBits"}, Initialism{"os", "OS"},
    Initialism{"rpc", "RPC"},   Initialism{"tg", "TG"},     Initialism{"tls", "TLS"},     Initialism{"ttl", "TTL"},
    Initialism{"url", "URL"},
};

char upper(char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; }
char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

// "Job" out of "... signature_with() [with T = core::model::Job]". The same text under GCC and Clang.
std::string short_name(std::string_view signature) {
  signature.remove_prefix(signature.find("T = ") + 4);
  signature = signature.substr(0, signature.find_first_of(";]"));
  const auto colon = signature.rfind(':');
  return std::string(colon == std::string_view::npos ? signature : signature.substr(colon + 1));
}

}  // namespace

namespace detail {

// Never freed: type_of() keeps the reference, and other threads may read a table while the process exits.
Type& new_type(Kind kind, std::size_t size) { return *new Type{kind, {}, size}; }

Type& new_structure(const char* signature, std::size_t size, std::initializer_list<Member> members,
                    const JsonRule* rules, std::size_t rule_count) {
  Type& type = new_type(Kind::structure, size);
  type.name = short_name(signature);
  type.fields.reserve(members.size());
  for (const Member& member : members) {
    // This ends: a struct can hold itself only through a container, whose table does not ask for that of its items.
    Field field{member.name, json_name(member.name), &member.type(), static_cast<std::size_t>(member.offset)};
    for (const JsonRule& rule : std::span(rules, rule_count)) {
      if (rule.field != field.name) continue;
      if (!rule.name.empty()) field.json_name = rule.name;
      field.omit_empty = rule.omit_empty;
      field.empty_not_null = rule.empty_not_null;
    }
    type.fields.push_back(std::move(field));
  }
  return type;
}

Type& new_enumeration(const char* signature, std::size_t size, std::initializer_list<NamedValue> values) {
  Type& type = new_type(Kind::enumeration, size);
  type.name = short_name(signature);
  for (const NamedValue& value : values) type.enumerators.push_back({hyphened(value.name), value.value});
  return type;
}

Type& new_variant(std::size_t size, std::initializer_list<TypeRef> alternatives) {
  Type& type = new_type(Kind::variant, size);
  type.alternatives = alternatives;
  return type;
}

Type& make_type(base::TextMap*) {
  using base::TextMap;
  Type& type = new_type(Kind::map, sizeof(TextMap));
  type.element = type.key = &type_of<std::string>;
  type.map_size = [](const void* at) { return static_cast<const TextMap*>(at)->size(); };
  type.map_each = [](const void* at, void* context, void (*visit)(void*, const void*, const void*)) {
    for (const auto& entry : *static_cast<const TextMap*>(at)) visit(context, &entry.first, &entry.second);
  };
  type.map_at = [](void* at, const void* key) -> void* {
    return &(*static_cast<TextMap*>(at))[*static_cast<const std::string*>(key)];
  };
  type.map_reserve = [](void* at, std::size_t entries) { static_cast<TextMap*>(at)->reserve(entries); };
  type.reset = [](void* at) { static_cast<TextMap*>(at)->clear(); };
  return type;
}

}  // namespace detail

template const Type& type_of<bool>();
template const Type& type_of<std::int32_t>();
template const Type& type_of<std::int64_t>();
template const Type& type_of<std::uint16_t>();
template const Type& type_of<std::uint32_t>();
template const Type& type_of<std::uint64_t>();
template const Type& type_of<double>();
template const Type& type_of<std::string>();
template const Type& type_of<Bytes>();
template const Type& type_of<Duration>();
template const Type& type_of<WallTime>();
template const Type& type_of<boost::json::value>();
template const Type& type_of<std::vector<std::string>>();
template const Type& type_of<std::map<std::string, std::string>>();
template const Type& type_of<base::TextMap>();
template const Type& type_of<std::optional<bool>>();
template const Type& type_of<std::optional<std::string>>();
template const Type& type_of<std::optional<Duration>>();

const Field* Type::field(std::string_view cpp_name) const {
  const auto found = std::find_if(fields.begin(), fields.end(), [&](const Field& f) { return f.name == cpp_name; });
  return found == fields.end() ? nullptr : &*found;
}

std::string json_name(std::string_view cpp_name) {
  std::string out;
  while (!cpp_name.empty()) {
    const auto end = std::min(cpp_name.find('_'), cpp_name.size());
    const std::string_view word = cpp_name.substr(0, end);
    cpp_name.remove_prefix(std::min(end + 1, cpp_name.size()));
    if (word.empty()) continue;
    const auto known =
        std::find_if(initialisms.begin(), initialisms.end(), [&](const Initialism& i) { return i.word == word; });
    if (known != initialisms.end()) {
      out += known->written;
    } else {
      out += upper(word.front());
      out += word.substr(1);
    }
  }
  return out;
}

std::string snake_case(std::string_view type_name) {
  std::string out;
  for (const char c : type_name) {
    if (lower(c) != c && !out.empty()) out += '_';
    out += lower(c);
  }
  return out;
}

std::string hyphened(std::string_view name) {
  std::string out(name);
  std::replace(out.begin(), out.end(), '_', '-');
  return out;
}

}  // namespace core::describe
