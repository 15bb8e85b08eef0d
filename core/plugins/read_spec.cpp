#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/hcl/hcl.hpp"
#include "core/plugins/schema.hpp"
#include "core/plugins/spec.hpp"
#include "core/plugins/untrusted_text.hpp"
#include "core/wire/plugin/base.hpp"
#include "core/wire/plugin/hclspec.hpp"

namespace core::plugins {
namespace {

constexpr std::uint64_t max_literal_steps = 1 << 20;  // for all literals of a schema
constexpr std::size_t max_spec_name_bytes = 256;

hcl::CallResult has_index(hcl::Arguments arguments, hcl::Budget&) {
  const hcl::Value& key = arguments[1];
  if (arguments[0].is_object())
    return hcl::Value(key.is_string() && arguments[0].as_object().contains(key.as_string()));
  if (!arguments[0].is_list()) return hcl::call_error("a list or a map is required", 0);
  const std::optional<std::int64_t> index = key.is_number() ? key.as_int() : std::nullopt;
  return hcl::Value(index && *index >= 0 && std::cmp_less(*index, arguments[0].as_list().size()));
}

hcl::CallResult integer_part(hcl::Arguments arguments, hcl::Budget&) {
  const hcl::Number& number = arguments[0].as_number();
  return hcl::Value(number < hcl::Number(0) ? number.ceiling() : number.floor());
}

hcl::Functions literal_functions() {
  hcl::Functions all = hcl::standard_functions();
  hcl::Functions out;
  for (const char* const name : {"abs", "coalesce", "concat", "jsondecode", "jsonencode", "length", "lower", "max",
                                 "min", "strlen", "substr", "upper"})
    out.insert(all.extract(name));
  out["reverse"] = all.at("strrev");
  out["hasindex"] = {
      {{"collection", hcl::ParameterKind::not_null}, {"key", hcl::ParameterKind::not_null}}, {}, has_index};
  out["int"] = {{{"number", hcl::ParameterKind::number}}, {}, integer_part};
  return out;
}

// The protocol has no optional attributes, and they would let a small configuration grow without limit.
bool has_optional_attributes(const hcl::Type& type) {
  return !type.optional.empty() || std::ranges::any_of(type.elements, has_optional_attributes) ||
         std::ranges::any_of(type.attributes, [](const auto& entry) { return has_optional_attributes(entry.second); });
}

void add_known_names(const Spec& spec, std::vector<std::string>& names) {
  if (!spec.name.empty()) return names.push_back(spec.name);
  for (const Spec& child : spec.children) add_known_names(child, names);
}

// Keeps the first error. Once there is one, the rest of the schema is not read.
class SpecReader {
 public:
  Spec read_body(std::string_view bytes) {
    Spec spec = read(bytes, "");
    std::vector<std::string> names;
    add_known_names(spec, names);
    std::ranges::sort(names);
    spec.known_names = std::move(names);
    return spec;
  }
  const std::string& error() const { return error_; }

 private:
  Spec read(std::string_view bytes, const std::string& key) {
    if (++nodes_ > max_schema_nodes) fail(fmt::format("the schema has more than {} entries", max_schema_nodes));
    if (depth_ == max_schema_depth) fail(fmt::format("the schema has more than {} levels", max_schema_depth));
    if (!error_.empty()) return {};
    const auto message = wire::plugin::read<wire::plugin::HclSpec>(bytes);
    if (!message) return fail(message.error()), Spec{};
    const std::size_t outer_path = path_.size();
    if (!key.empty() && !path_.ends_with('.' + key)) path_ += '.' + shortened(key, max_spec_name_bytes);
    ++depth_;
    Spec spec = of_message(*message, key);
    --depth_;
    path_.resize(outer_path);
    return spec;
  }

  Spec of_message(const wire::plugin::HclSpec& from, const std::string& key) {
    using enum Spec::Kind;
    if (from.object) return of_object(*from.object);
    if (from.array) return with_children(array, from.array->values, "");
    if (from.attribute) return of_attribute(attribute, *from.attribute, key);
    if (from.block_attributes) return of_attribute(block_attributes, *from.block_attributes, key);
    if (from.block_list) return of_blocks(block_list, *from.block_list, key);
    if (from.block_set) return of_blocks(block_set, *from.block_set, key);
    if (from.with_default)
      return with_children(with_default, {from.with_default->primary, from.with_default->fallback}, key);
    if (from.literal) return {.value = evaluate(from.literal->value)};
    if (from.block) {
      Spec spec = of_blocks(block, {.name = from.block->name, .nested = from.block->nested}, key);
      spec.required = from.block->required;
      return spec;
    }
    if (from.block_map) {
      const auto& labels = from.block_map->labels;
      if (labels.empty() || labels.size() > max_schema_depth)
        fail(fmt::format("a block map needs between 1 and {} labels", max_schema_depth));
      Spec spec = of_blocks(block_map, {.name = from.block_map->name, .nested = from.block_map->nested}, key);
      spec.keys = labels;
      return spec;
    }
    fail("an entry is missing or of an unknown kind");
    return {};
  }

  Spec of_object(const wire::plugin::SpecObject& from) {
    Spec spec{.kind = Spec::Kind::object};
    for (const auto& [key, bytes] : from.attributes) {
      if (!error_.empty()) break;
      spec.keys.push_back(key);
      spec.children.push_back(read(bytes, key));
    }
    return spec;
  }

  Spec with_children(Spec::Kind kind, const std::vector<std::string>& children, const std::string& key) {
    Spec spec{.kind = kind};
    for (const std::string& bytes : children)
      if (error_.empty()) spec.children.push_back(read(bytes, key));
    return spec;
  }

  Spec of_attribute(Spec::Kind kind, const wire::plugin::SpecAttribute& from, const std::string& key) {
    Spec spec{.kind = kind, .name = name_of(from.name, key), .required = from.required};
    if (from.type.empty()) return spec;
    hcl::ParseResult parsed = hcl::parse_expression("type", from.type);
    const hcl::Attribute* const written = parsed.ok() ? parsed.file.body->find("value") : nullptr;
    auto type = written != nullptr ? hcl::read_type(*written->value, parsed.diagnostics) : std::nullopt;
    if (type && !has_optional_attributes(*type))
      spec.type = std::move(*type);
    else
      fail(fmt::format("{} is not a valid type", hcl::quote(shortened(from.type, max_spec_name_bytes))));
    return spec;
  }

  Spec of_blocks(Spec::Kind kind, const wire::plugin::SpecBlockList& from, const std::string& key) {
    Spec spec{.kind = kind, .name = name_of(from.name, key), .min_items = from.min_items, .max_items = from.max_items};
    spec.children.push_back(read_body(from.nested));
    return spec;
  }

  std::string name_of(const std::string& own, const std::string& key) {
    const std::string& name = own.empty() ? key : own;
    if (name.empty()) fail("an attribute or block has no name");
    if (name.size() > max_spec_name_bytes) fail(fmt::format("a name is longer than {} bytes", max_spec_name_bytes));
    return name;
  }

  hcl::Value evaluate(const std::string& text) {
    if (functions_.empty() && text.contains('(')) functions_ = literal_functions();
    hcl::ParseResult parsed = hcl::parse_expression("literal", text);
    const hcl::Attribute* const written = parsed.ok() ? parsed.file.body->find("value") : nullptr;
    const hcl::EvalContext context{.functions = &functions_, .budget = &budget_};
    auto value = written != nullptr ? hcl::evaluate(*written->value, context, parsed.diagnostics) : std::nullopt;
    if (value) return std::move(*value);
    fail(parsed.diagnostics.empty() ? "a literal is empty" : shortened(hcl::one_line(parsed.diagnostics)));
    return {};
  }

  void fail(const std::string& error) {
    if (error_.empty()) error_ = path_.empty() ? error : path_.substr(1) + ": " + error;
  }

  hcl::Functions functions_;
  hcl::Budget budget_{max_literal_steps};
  std::size_t nodes_ = 0;
  std::size_t depth_ = 0;
  std::string path_;  // ".auth.helper"
  std::string error_;
};

}  // namespace

std::expected<Spec, std::string> read_spec(std::string_view bytes) {
  if (bytes.size() > max_schema_bytes)
    return std::unexpected(fmt::format("the schema is larger than {} bytes", max_schema_bytes));
  SpecReader reader;
  Spec spec = reader.read_body(bytes);
  if (!reader.error().empty()) return std::unexpected(reader.error());
  return spec;
}

}  // namespace core::plugins
