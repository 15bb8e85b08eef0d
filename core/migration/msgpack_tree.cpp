#include "core/migration/msgpack_tree.hpp"
#include "core/describe/loose_json.hpp"

#include <cmath>
#include <cstdint>
#include <string>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

namespace core::migration {
namespace {

namespace json = boost::json;

class TreeReader {
 public:
  explicit TreeReader(wire::serf::Reader& in) : in_(in) {}

  json::value read(int depth) {
    if (depth > max_tree_depth) in_.fail(Reason::too_deep);
    if (++values_ > max_tree_values) in_.fail(Reason::too_large);
    if (in_.rest().empty()) in_.fail(Reason::truncated);
    if (!in_.ok() || in_.take_nil()) return nullptr;
    const auto first = static_cast<std::uint8_t>(in_.rest().front());
    if ((first & 0xf0) == 0x80 || first == 0xde || first == 0xdf) return read_map(depth);
    if ((first & 0xf0) == 0x90 || first == 0xdc || first == 0xdd) return read_array(depth);
    if (first == 0xc2 || first == 0xc3) return in_.read_bool();
    if (first == 0xca || first == 0xcb) return read_real();
    if (first == 0xcf) return read_large();
    if (first < 0x80 || first >= 0xe0 || (first >= 0xcc && first <= 0xd3)) return in_.read_int();
    return json::string(in_.read_bytes().value_or(""));
  }

 private:
  using Reason = wire::serf::DecodeError::Reason;

  json::value read_map(int depth) {
    json::object out;
    for (std::size_t left = in_.read_map(max_tree_values); left > 0 && in_.ok(); --left) {
      const json::value key = read(depth + 1);
      // Reject structured keys, because their serialized size would double at each nesting level.
      if (key.is_structured()) in_.fail(Reason::wrong_type);
      if (!in_.ok()) break;
      out[key.is_string() ? std::string(key.get_string()) : json::serialize(key)] = read(depth + 1);
    }
    return out;
  }

  json::value read_array(int depth) {
    json::array out;
    for (std::size_t left = in_.read_array(max_tree_values); left > 0 && in_.ok(); --left)
      out.push_back(read(depth + 1));
    return out;
  }

  // Reads a float. Infinity and NaN become null, because JSON cannot represent them.
  json::value read_real() {
    const double value = in_.read_real();
    return std::isfinite(value) ? json::value(value) : json::value();
  }

  json::value read_large() {
    const std::uint64_t value = in_.read_uint();
    return value <= INT64_MAX ? json::value(static_cast<std::int64_t>(value)) : json::value(value);
  }

  wire::serf::Reader& in_;
  std::size_t values_ = 0;
};

}  // namespace

json::value read_tree(wire::serf::Reader& in) { return TreeReader(in).read(0); }

void write_tree(wire::serf::Writer& out, const json::value& tree) {
  switch (tree.kind()) {
    case json::kind::null:
      return out.nil();
    case json::kind::bool_:
      return out.boolean(tree.get_bool());
    case json::kind::int64:
      return out.integer(tree.get_int64());
    case json::kind::uint64:
      return out.uint(tree.get_uint64());
    case json::kind::double_:
      return out.real(tree.get_double());
    case json::kind::string:
      return out.text(tree.get_string());
    case json::kind::array:
      out.array(tree.get_array().size());
      for (const json::value& item : tree.get_array()) write_tree(out, item);
      return;
    case json::kind::object:
      out.map(tree.get_object().size());
      for (const auto& member : tree.get_object()) {
        out.text(member.key());
        write_tree(out, member.value());
      }
  }
}

const json::value& member_of(const json::value& tree, std::string_view key) {
  return describe::LooseJson(tree, key).value();
}

std::string_view string_of(const json::value& tree, std::string_view key) {
  const json::value& found = member_of(tree, key);
  return found.is_string() ? std::string_view(found.get_string()) : std::string_view();
}

}  // namespace core::migration
