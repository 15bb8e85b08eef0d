#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "core/hcl/body.hpp"
#include "core/plugins/schema.hpp"
#include "core/plugins/spec.hpp"
#include "core/plugins/untrusted_text.hpp"

namespace core::plugins {
namespace {

using hcl::Value;

constexpr std::size_t max_shown_key_bytes = 256;
constexpr std::size_t weight_of_entry = 16;

bool is_keyed(const hcl::Type& type) {
  return type.kind == hcl::Type::Kind::map || type.kind == hcl::Type::Kind::object;
}

// `labels { }` arrives as a list of one object and `labels = { }` as an object, or the other way round, depending on
// which parser wrote the configuration. The type decides which was meant.
Value reshaped(const Value& value, const hcl::Type& type) {
  const bool is_sequence = type.kind == hcl::Type::Kind::list || type.kind == hcl::Type::Kind::set;
  if (is_sequence && value.is_object() && is_keyed(type.elements.front())) return reshaped(Value::List{value}, type);
  if (is_keyed(type) && value.is_list() && value.as_list().size() == 1 && value.as_list().front().is_object())
    return reshaped(value.as_list().front(), type);
  if (is_sequence && value.is_list()) {
    Value::List items;
    for (const Value& item : value.as_list()) items.push_back(reshaped(item, type.elements.front()));
    return items;
  }
  if (!is_keyed(type) || !value.is_object()) return value;
  Value::Object entries = value.as_object();
  for (auto& [key, item] : entries) {
    if (type.kind == hcl::Type::Kind::map)
      item = reshaped(item, type.elements.front());
    else if (const auto wanted = type.attributes.find(key); wanted != type.attributes.end())
      item = reshaped(item, wanted->second);
  }
  return entries;
}

std::string path_of(const std::string& outer, const std::string& key) {
  return (outer.empty() ? "" : outer + '.') + shortened(key, max_shown_key_bytes);
}

// Keeps the first error, after which every value is null. The messages begin with the words of Nomad's.
class SpecApplier {
 public:
  Value of_body(const Spec& spec, const Value& body, const std::string& path) {
    for (const auto& [key, value] : body.as_object()) {
      if (!error_.empty()) return {};
      if (std::ranges::binary_search(spec.known_names, key)) continue;
      const std::string near = key.size() > max_shown_key_bytes ? "" : hcl::suggest(key, spec.known_names);
      return fail(fmt::format("Invalid label: No argument or block type is named \"{}\".{}", path_of(path, key),
                              near.empty() ? "" : " Did you mean \"" + near + "\"?"));
    }
    return value_of(spec, body.as_object(), path);
  }
  const std::string& error() const { return error_; }

 private:
  Value value_of(const Spec& spec, const Value::Object& body, const std::string& path) {
    if (!charge(weight_of_entry)) return {};
    switch (spec.kind) {
      case Spec::Kind::object: {
        Value::Object entries;
        for (std::size_t i = 0; i < spec.keys.size() && charge(spec.keys[i].size()); ++i)
          entries.emplace(spec.keys[i], value_of(spec.children[i], body, path));
        return entries;
      }
      case Spec::Kind::array: {
        Value::List items;
        for (const Spec& child : spec.children) items.push_back(value_of(child, body, path));
        return items;
      }
      case Spec::Kind::with_default: {
        Value primary = value_of(spec.children[0], body, path);
        return primary.is_null() ? value_of(spec.children[1], body, path) : primary;
      }
      case Spec::Kind::literal:
        return charge(spec.value.weight()) ? spec.value : Value();
      default:
        return of_entry(spec, body, path_of(path, spec.name));
    }
  }

  Value of_entry(const Spec& spec, const Value::Object& body, const std::string& path) {
    const auto found = body.find(spec.name);
    const Value written = found == body.end() ? Value() : found->second;
    if (spec.kind == Spec::Kind::attribute) {
      if (found == body.end() && spec.required)
        return fail(fmt::format(
            "Missing required argument: The argument \"{}\" is required, but no definition was found.", path));
      return converted(written, spec.type, path);
    }
    const Value::List blocks = blocks_in(written, path);
    if (spec.kind == Spec::Kind::block_map) return of_labelled(spec, blocks, 0, path);
    if (spec.kind == Spec::Kind::block_list || spec.kind == Spec::Kind::block_set)
      return of_repeated(spec, blocks, path);
    if (blocks.empty())
      return spec.required ? fail(fmt::format("Missing block: A \"{}\" block is required.", path)) : Value();
    if (blocks.size() > 1) return duplicate(path);
    if (spec.kind == Spec::Kind::block) return of_body(spec.children.front(), blocks.front(), path);
    Value::Object entries = blocks.front().as_object();
    for (auto& [key, item] : entries)
      if (charge(weight_of_entry + key.size())) item = converted(item, spec.type, path_of(path, key));
    return entries;
  }

  Value of_repeated(const Spec& spec, const Value::List& blocks, const std::string& path) {
    if (blocks.size() < spec.min_items)
      return fail(fmt::format("Insufficient blocks: The minimum number of \"{}\" blocks is {}.", path, spec.min_items));
    if (spec.max_items > 0 && blocks.size() > spec.max_items)
      return fail(fmt::format("Too many blocks: The maximum number of \"{}\" blocks is {}.", path, spec.max_items));
    Value::List items;
    for (std::size_t i = 0; i < blocks.size() && error_.empty(); ++i)
      items.push_back(of_body(spec.children.front(), blocks[i], fmt::format("{}[{}]", path, i)));
    if (spec.kind == Spec::Kind::block_set) {
      std::sort(items.begin(), items.end());
      items.erase(std::unique(items.begin(), items.end()), items.end());
    }
    return items;
  }

  // Each label is one level of objects, and blocks with the same first label may be written apart.
  Value of_labelled(const Spec& spec, const Value::List& blocks, std::size_t label, const std::string& path) {
    if (label == spec.keys.size())
      return blocks.size() == 1 ? of_body(spec.children.front(), blocks.front(), path) : duplicate(path);
    std::map<std::string, Value::List> by_label;
    for (const Value& block : blocks) {
      for (const auto& [key, inner] : block.as_object()) {
        if (!charge(weight_of_entry + key.size())) return {};
        if (!inner.is_object() && !inner.is_list() && !inner.is_null())
          return fail(fmt::format("Missing block label: A \"{}\" block needs a label for its {}.", path,
                                  shortened(spec.keys[label], max_shown_key_bytes)));
        for (Value& one : blocks_in(inner, path_of(path, key))) by_label[key].push_back(std::move(one));
      }
    }
    Value::Object entries;
    for (const auto& [key, inner] : by_label)
      entries.emplace(key, of_labelled(spec, inner, label + 1, path_of(path, key)));
    return entries;
  }

  // Returns objects only.
  Value::List blocks_in(const Value& written, const std::string& path) {
    if (written.is_null() || !charge(written.is_list() ? written.as_list().size() : 1)) return {};
    if (written.is_object()) return {written};
    if (written.is_list() && std::ranges::all_of(written.as_list(), &Value::is_object)) return written.as_list();
    fail(fmt::format("Incorrect value type: {}: a block is required", path));
    return {};
  }

  Value converted(const Value& written, const hcl::Type& type, const std::string& path) {
    if (written.is_null() || !charge(written.weight())) return {};
    auto value = hcl::convert(reshaped(written, type), type);
    if (!value) return fail(fmt::format("Incorrect attribute value type: {}: {}", path, shortened(value.error())));
    // A short string can become a number with many digits.
    return charge(value->weight() - std::min(value->weight(), written.weight())) ? std::move(*value) : Value();
  }

  Value duplicate(const std::string& path) {
    return fail(fmt::format("Duplicate block: Only one \"{}\" block is allowed.", path));
  }

  // Bounds the work as well as the result. Returns false after any error.
  bool charge(std::size_t weight) {
    if (weight > left_)
      fail(fmt::format("the configuration with its defaults is larger than {} bytes", max_config_bytes));
    else
      left_ -= weight;
    return error_.empty();
  }

  Value fail(std::string error) {
    if (error_.empty()) error_ = std::move(error);
    return {};
  }

  std::size_t left_ = max_config_bytes;
  std::string error_;
};

}  // namespace

std::expected<hcl::Value, std::string> apply_spec(const Spec& spec, const hcl::Value& body) {
  SpecApplier applier;
  Value value = applier.of_body(spec, body, "");
  if (!applier.error().empty()) return std::unexpected(applier.error());
  return value;
}

}  // namespace core::plugins
