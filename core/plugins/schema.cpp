#include "core/plugins/schema.hpp"

#include <optional>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/plugins/spec.hpp"
#include "core/wire/serf/msgpack.hpp"

namespace core::plugins {
namespace {

constexpr std::size_t max_config_depth = 100;

// Returns nullopt if the value is nested too deeply or has a number that is not finite.
std::optional<hcl::Value> value_of_json(const boost::json::value& json, std::size_t depth) {
  if (depth > max_config_depth) return std::nullopt;
  if (const auto* const text = json.if_string()) return hcl::Value(std::string_view(*text));
  if (const auto* const flag = json.if_bool()) return hcl::Value(*flag);
  if (const auto* const number = json.if_int64()) return hcl::Value(*number);
  if (const auto* const number = json.if_uint64()) return hcl::Value(*number);
  // The digits that the user wrote count, as in Nomad, and not the nearest binary fraction.
  if (const auto* const number = json.if_double()) return hcl::parse_number(fmt::format("{}", *number));
  if (const auto* const array = json.if_array()) {
    hcl::Value::List items;
    for (const boost::json::value& item : *array) {
      auto value = value_of_json(item, depth + 1);
      if (!value) return std::nullopt;
      items.push_back(std::move(*value));
    }
    return hcl::Value(std::move(items));
  }
  if (json.is_null()) return hcl::Value();
  hcl::Value::Object entries;
  for (const auto& [key, item] : json.get_object()) {
    auto value = value_of_json(item, depth + 1);
    if (!value) return std::nullopt;
    entries.emplace(std::string_view(key), std::move(*value));
  }
  return hcl::Value(std::move(entries));
}

// As go-cty writes it: a number that neither an integer nor a double holds exactly travels as its decimal digits.
void write_number(wire::serf::Writer& out, const hcl::Number& number) {
  if (const auto whole = number.as_int()) return out.integer(*whole);
  const double nearest = number.as_double();
  if (!number.is_whole() && hcl::Number::from_double(nearest) == number) return out.real(nearest);
  out.text(number.text());
}

void write_value(wire::serf::Writer& out, const hcl::Value& value) {
  switch (value.kind()) {
    case hcl::Value::Kind::null:
      return out.nil();
    case hcl::Value::Kind::boolean:
      return out.boolean(value.as_bool());
    case hcl::Value::Kind::number:
      return write_number(out, value.as_number());
    case hcl::Value::Kind::string:
      return out.text(value.as_string());
    case hcl::Value::Kind::list:
      out.array(value.as_list().size());
      for (const hcl::Value& item : value.as_list()) write_value(out, item);
      return;
    case hcl::Value::Kind::object:
      out.map(value.as_object().size());
      for (const auto& [key, item] : value.as_object()) {
        out.text(key);
        write_value(out, item);
      }
      return;
  }
}

}  // namespace

std::expected<Schema, std::string> Schema::read(std::string_view spec) {
  Schema schema;
  if (spec.empty()) return schema;
  auto root = read_spec(spec);
  if (!root) return std::unexpected(std::move(root.error()));
  schema.root_ = std::make_shared<const Spec>(std::move(*root));
  return schema;
}

std::expected<std::string, std::string> Schema::encode(const boost::json::value& config) const {
  const std::optional<hcl::Value> body = config.is_null() ? hcl::Value(hcl::Value::Object{}) : value_of_json(config, 0);
  if (!body) return std::unexpected("the configuration is nested too deeply or has an invalid number");
  if (!body->is_object()) return std::unexpected("the configuration must be an object");
  const auto value = root_ ? apply_spec(*root_, *body) : apply_spec({}, *body);
  if (!value) return std::unexpected(value.error());
  wire::serf::Writer out;
  if (root_) write_value(out, *value);
  return out.take();
}

}  // namespace core::plugins
