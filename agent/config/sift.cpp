#include "agent/config/sift.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "agent/config/config.hpp"
#include "agent/config/idle_settings.hpp"
#include "core/template/text.hpp"
#include "core/template/unicode.hpp"

namespace agent::config {
namespace {

namespace hcl = core::hcl;
using core::describe::Field;
using core::describe::Kind;
using core::describe::Type;

// In these blocks and their children, Nomad ignores unknown keys and accepts a string in place of a one-element list.
constexpr std::string_view lenient_blocks[] = {"consul.",
                                               "vault.",
                                               "keyring.",
                                               "limits.",
                                               "plugin.",
                                               "client.artifact.",
                                               "client.drain_on_shutdown.",
                                               "client.host_network.",
                                               "client.host_volume.",
                                               "client.template.",
                                               "server.default_scheduler_config."};

bool is_lenient(const std::string& path) {
  return std::ranges::any_of(lenient_blocks, [&](std::string_view block) { return path.starts_with(block); });
}

std::string place_of(const hcl::Range& range) {
  return fmt::format("{}:{}:{}", range.source->name(), range.start.line, range.start.column);
}

std::string_view unquoted(const hcl::Expression& value) {
  return core::templates::trim_any(value.range.text(), "\"", true, true);
}

// Returns the struct type of a block field, or null if the field is not a block or has free-form keys.
const Type* struct_of(const Field& field) {
  const Type* type = &field.type();
  while (type->kind == Kind::optional || type->kind == Kind::list || type->kind == Kind::map) type = &type->element();
  return type->kind == Kind::structure ? type : nullptr;
}

bool holds_text(const Field* field) {
  if (field == nullptr) return false;
  const Type* type = &field->type();
  while (type->kind == Kind::optional || type->kind == Kind::map) type = &type->element();
  return type->kind == Kind::text;
}

// When a string is expected, keep a number's original digits, so that 1.10 does not become 1.1.
void keep_digits(hcl::Attribute& attribute) {
  const std::string_view written = attribute.value->range.text();
  const std::string_view digits = written.substr(written.starts_with('-') ? 1 : 0);
  if (digits.empty() || digits[0] < '0' || digits[0] > '9' || digits.find_first_of(" \t") != std::string_view::npos)
    return;
  attribute.value = hcl::make_expression(attribute.value->range, hcl::Literal{std::string(written)});
}

class Sifter {
 public:
  explicit Sifter(FileNotes& notes) : notes_(notes) {}

  /// Returns the normalized copy of `body`. `type` is null for free-form blocks such as `meta` or a plugin's `config`.
  /// `path` is the block's key prefix, such as "" or "server.". `of_texts` means that all free-form values are strings.
  std::shared_ptr<const hcl::Body> sift(const hcl::Body& body, const Type* type, const std::string& path,
                                        bool of_texts = false) {
    std::vector<hcl::Attribute> attributes;
    std::vector<hcl::Block> blocks;
    for (hcl::Attribute attribute : body.attributes()) {
      if (type != nullptr && !admit(*type, path, attribute.name, attribute.name_range, unquoted(*attribute.value)))
        continue;
      const Field* const field = field_of(type, attribute.name);
      if (of_texts || holds_text(field)) keep_digits(attribute);
      const bool is_text = hcl::constant_string(*attribute.value) != nullptr;
      if (is_text && field != nullptr && field->type().kind == Kind::list && is_lenient(path))
        attribute.value = hcl::make_expression(attribute.value->range, hcl::TupleCons{{attribute.value}});
      if (!add_as_blocks(attribute, field, blocks)) add_attribute(std::move(attribute), path, attributes);
    }
    for (hcl::Block block : body.blocks()) {
      if (type != nullptr && !admit(*type, path, block.type, block.type_range, "")) continue;
      const Field* const field = field_of(type, block.type);
      nest_labels(block, field);
      add_block(block, field, blocks);
    }
    std::ranges::stable_sort(blocks, {}, [](const hcl::Block& block) { return block.type_range.start.byte; });

    auto out = std::make_shared<hcl::Body>();
    out->set_end(body.end());
    for (hcl::Attribute& attribute : attributes) out->add(std::move(attribute));
    for (hcl::Block& block : blocks) {
      if (path.empty() && is_further_consul(block)) continue;
      if (path.empty() && block.type == "keyring") label_with_provider_id(block);
      const Field* const field = field_of(type, block.type);
      block.body =
          sift(*block.body, field != nullptr ? struct_of(*field) : nullptr, path + block.type + '.', holds_text(field));
      out->add(std::move(block));
    }
    return out;
  }

  void tell_warnings() {
    std::ranges::sort(warnings_);
    for (auto& [byte, text] : warnings_) notes_.warnings.push_back(std::move(text));
  }

 private:
  static const Field* field_of(const Type* type, const std::string& name) {
    if (type == nullptr) return nullptr;
    const Field* const plain = type->field(name);
    return plain != nullptr ? plain : type->field(name + '_');
  }

  void warn(const hcl::Range& range, const std::string& text) {
    warnings_.emplace_back(range.start.byte, warning_at(range, text));
  }

  // Converts `name` to lower case, records the key's position, and warns if the key has no effect. Returns true if the
  // key should be passed to the decoder.
  bool admit(const Type& type, const std::string& path, std::string& name, const hcl::Range& range,
             std::string_view value) {
    name = core::templates::lower(name);
    const std::string key = path + name;
    const Field* const field = field_of(&type, name);
    notes_.places[key] = place_of(range);
    if (const IdleSetting idle = find_idle_setting(key); !idle.why.empty()) {
      if (value.empty() || value != idle.true_value) warn(range, fmt::format("{} has no effect: {}", key, idle.why));
      return field != nullptr && field->type().kind != Kind::json;
    }
    if (field != nullptr || !is_lenient(path)) return true;
    std::vector<std::string> known;
    for (const Field& one : type.fields) known.emplace_back(core::templates::trim_any(one.name, "_", false, true));
    warn(range, fmt::format("{} has no effect: there is no such key{}", key, did_you_mean(name, known)));
    return false;
  }

  // Converts an attribute such as `meta = { ... }`, or a JSON object, to blocks and appends them to `blocks`. Returns
  // false if the attribute does not represent a block.
  static bool add_as_blocks(const hcl::Attribute& attribute, const Field* field, std::vector<hcl::Block>& blocks) {
    if (field == nullptr) return false;
    const bool is_map = field->type().kind == Kind::map;
    if (!is_map && struct_of(*field) == nullptr) return false;
    if (attribute.value->range.text() == "null") return true;
    hcl::Body alone;
    alone.add(attribute);
    hcl::Diagnostics mistakes;
    const auto found =
        hcl::find_blocks(alone, attribute.name, is_map && struct_of(*field) != nullptr ? 1 : 0, mistakes);
    if (mistakes.empty()) blocks.insert(blocks.end(), found.begin(), found.end());
    return mistakes.empty();
  }

  // `client options { ... }` is another way to write `client { options { ... } }`.
  static void nest_labels(hcl::Block& block, const Field* field) {
    if (field == nullptr || field->type().kind == Kind::map || block.labels.empty()) return;
    const hcl::Label first = block.labels.front();
    if (field_of(struct_of(*field), first.text) == nullptr) return;
    auto body = std::make_shared<hcl::Body>();
    body->set_end(block.body->end());
    body->add(
        hcl::Block{first.text, {block.labels.begin() + 1, block.labels.end()}, block.body, first.range, block.header});
    block.labels.clear();
    block.body = std::move(body);
  }

  // `host_volume { "a" { ... } }` is another way to write `host_volume "a" { ... }`.
  static void add_block(const hcl::Block& block, const Field* field, std::vector<hcl::Block>& blocks) {
    const bool wants_label = field != nullptr && field->type().kind == Kind::map && struct_of(*field) != nullptr;
    if (!wants_label || !block.labels.empty()) return blocks.push_back(block);
    hcl::Diagnostics mistakes;
    std::vector<hcl::Block> named = block.body->blocks();
    for (const hcl::Attribute& one : block.body->attributes())
      named.push_back({one.name, {}, hcl::object_as_body(*one.value, mistakes), one.name_range, one.name_range});
    if (!mistakes.empty()) return blocks.push_back(block);
    for (hcl::Block& one : named) {
      one.labels.insert(one.labels.begin(), {std::exchange(one.type, block.type), one.type_range});
      blocks.push_back(std::move(one));
    }
  }

  void add_attribute(hcl::Attribute attribute, const std::string& path, std::vector<hcl::Attribute>& all) {
    const auto earlier = std::ranges::find(all, attribute.name, &hcl::Attribute::name);
    if (earlier == all.end()) return all.push_back(std::move(attribute));
    const auto* const first = core::base::get_if<hcl::TupleCons>(&earlier->value->node);
    const auto* const second = core::base::get_if<hcl::TupleCons>(&attribute.value->node);
    if (first != nullptr && second != nullptr) {  // concatenate the lists
      hcl::TupleCons both = *first;
      both.items.insert(both.items.end(), second->items.begin(), second->items.end());
      attribute.value = hcl::make_expression(attribute.value->range, std::move(both));
    } else {
      warn(earlier->name_range, fmt::format("{}{} has no effect: it is set again on line {}", path, attribute.name,
                                            attribute.name_range.start.line));
    }
    *earlier = std::move(attribute);
  }

  // Blocks of one provider differ by their `name`, and must not be merged.
  void label_with_provider_id(hcl::Block& block) {
    if (block.labels.size() != 1) return;
    const hcl::Attribute* const name = block.body->find("name");
    if (name != nullptr && !unquoted(*name->value).empty())
      block.labels.front().text += fmt::format(".{}", unquoted(*name->value));
    notes_.places["keyring." + block.labels.front().text] = place_of(block.type_range);
  }

  bool is_further_consul(const hcl::Block& block) {
    const hcl::Attribute* const name = block.type == "consul" ? block.body->find("name") : nullptr;
    if (name == nullptr || unquoted(*name->value).empty() || unquoted(*name->value) == "default") return false;
    warn(block.type_range,
         fmt::format("consul \"{}\" has no effect: only the Consul cluster named \"default\" is supported",
                     unquoted(*name->value)));
    return true;
  }

  FileNotes& notes_;
  std::vector<std::pair<std::size_t, std::string>> warnings_;  // each warning with its byte offset in the file
};

}  // namespace

std::string warning_at(const hcl::Range& range, const std::string& text) {
  return fmt::format("WARNING: {}: {}", place_of(range), text);
}

std::string did_you_mean(std::string_view name, const std::vector<std::string>& known) {
  const std::string near = hcl::suggest(name, known);
  return near.empty() ? "" : "; did you mean \"" + near + "\"?";
}

std::shared_ptr<const hcl::Body> sift(const hcl::Body& file, FileNotes& notes) {
  Sifter sifter(notes);
  auto body = sifter.sift(file, &core::describe::type_of<AgentConfig>(), "");
  sifter.tell_warnings();
  return body;
}

}  // namespace agent::config
