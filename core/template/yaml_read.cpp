#include <algorithm>
#include <array>
#include <cmath>
#include <memory>

#include <fmt/format.h>
#include <libfyaml.h>

#include "core/base/utf8.hpp"
#include "core/template/base64.hpp"
#include "core/template/containers.hpp"
#include "core/template/literal.hpp"
#include "core/template/yaml.hpp"

namespace core::templates {
namespace {

template <auto destroy>
struct With {
  template <class T>
  void operator()(T* what) const {
    destroy(what);
  }
};
using Document = std::unique_ptr<fy_document, With<fy_document_destroy>>;
using YamlParser = std::unique_ptr<fy_parser, With<fy_parser_destroy>>;
using Diagnostics = std::unique_ptr<fy_diag, With<fy_diag_destroy>>;

bool is_digit_text(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

std::optional<Value> resolve_number(std::string_view scalar) {
  std::string plain;
  std::ranges::copy_if(scalar, std::back_inserter(plain), [](char c) { return c != '_'; });
  if (const auto whole = read_integer(plain, 0)) return Value(*whole);
  if (const auto natural = read_natural(plain, 0)) return Value(*natural);
  const bool decimal = plain.find_first_not_of("0123456789.eE+-") == std::string::npos;
  if (const auto real = decimal ? read_real(plain) : std::unexpected(Unreadable::syntax)) return Value(*real);
  return std::nullopt;
}

class YamlReader {
 public:
  explicit YamlReader(Context& context) : context_(context) {}

  std::expected<Value, std::string> run(fy_node* root) {
    auto out = read(root, 0);
    if (!error_.empty()) return std::unexpected(error_);
    return out;
  }

 private:
  Value fail(std::string words) {
    if (error_.empty()) error_ = std::move(words);
    return {};
  }

  Value read(fy_node* node, std::size_t depth) {
    if (!node || !error_.empty()) return {};
    if (depth > max_value_depth || !context_.spend(1)) return fail(Context::too_much().error());
    if (fy_node_is_alias(node)) {
      node = fy_node_resolve_alias(node);
      if (!node) return fail("yaml: unknown anchor referenced");
    }
    switch (fy_node_get_type(node)) {
      case FYNT_SCALAR:
        return read_scalar(node);
      case FYNT_SEQUENCE:
        return read_sequence(node, depth);
      case FYNT_MAPPING: {
        Map out;
        read_mapping(node, out, depth);
        return {types::any_map, std::move(out)};
      }
    }
    return {};
  }

  Value read_sequence(fy_node* node, std::size_t depth) {
    std::vector<Value> out;
    void* at = nullptr;
    while (fy_node* item = fy_node_sequence_iterate(node, &at)) out.push_back(read(item, depth + 1));
    return {types::list, std::move(out)};
  }

  void read_mapping(fy_node* node, Map& out, std::size_t depth) {
    void* at = nullptr;
    while (fy_node_pair* pair = fy_node_mapping_iterate(node, &at)) {
      fy_node* key_node = fy_node_pair_key(pair);
      if (is_merge(key_node)) {
        merge_in(fy_node_pair_value(pair), out, depth + 1);
        continue;
      }
      const auto key = read(key_node, depth + 1);
      if (key.is_list() || key.is_map()) {
        fail("yaml: invalid map key");
        return;
      }
      auto value = read(fy_node_pair_value(pair), depth + 1);
      out.entries.insert_or_assign(key, std::move(value));
    }
  }

  static std::string_view text_of(fy_node* node) {
    std::size_t size = 0;
    const char* text = fy_node_get_scalar(node, &size);
    return text ? std::string_view(text, size) : std::string_view();
  }
  static std::string_view tag_of(fy_node* node) {
    std::size_t size = 0;
    const char* tag = fy_node_get_tag(node, &size);
    return tag ? std::string_view(tag, size) : std::string_view();
  }
  static bool is_plain(fy_node* node) { return fy_node_get_style(node) == FYNS_PLAIN; }

  static bool is_merge(fy_node* key) {
    return key && fy_node_get_type(key) == FYNT_SCALAR && !fy_node_is_alias(key) && is_plain(key) &&
           text_of(key) == "<<";
  }

  /// Handles a merge key: `<<: *defaults`, or a list of aliases.
  void merge_in(fy_node* from, Map& out, std::size_t depth) {
    if (from && fy_node_is_alias(from)) from = fy_node_resolve_alias(from);
    if (!from || depth > max_value_depth || !context_.spend(1)) {
      fail("yaml: map merge requires map or sequence of maps as the value");
    } else if (fy_node_get_type(from) == FYNT_MAPPING) {
      read_mapping(from, out, depth);
    } else if (fy_node_get_type(from) == FYNT_SEQUENCE) {
      // Earlier entries take precedence.
      for (int i = fy_node_sequence_item_count(from); i > 0; --i) {
        merge_in(fy_node_sequence_get_by_index(from, i - 1), out, depth + 1);
      }
    } else {
      fail("yaml: map merge requires map or sequence of maps as the value");
    }
  }

  Value read_scalar(fy_node* node) {
    const auto text = text_of(node);
    const auto tag = tag_of(node);
    constexpr std::string_view known = "tag:yaml.org,2002:";
    const auto name = tag.starts_with(known) ? tag.substr(known.size()) : tag;
    if (name.empty() && !is_plain(node)) return Value(text);
    if (name == "binary") {
      auto bytes = decode_base64(text, Alphabet::standard);
      return bytes ? Value(std::move(*bytes)) : fail("yaml: !!binary value contains invalid base64 data");
    }
    const bool resolves = name.empty() || name == "int" || name == "float" || name == "bool" || name == "null";
    const auto value = resolves ? resolve_yaml(text) : std::nullopt;
    if (name == "float" && value && value->kind() == Type::Kind::integer) {
      return Value(static_cast<double>(value->integer()));
    }
    return value.value_or(Value(text));
  }

  Context& context_;
  std::string error_;
};

}  // namespace

bool is_yaml_time(std::string_view scalar) {
  if (scalar.size() < 8 || !is_digit_text(scalar.substr(0, 4)) || scalar[4] != '-') return false;
  const auto dash = scalar.find('-', 5);
  if (dash > 7) return false;
  const auto end = std::min(scalar.find_first_not_of("0123456789", dash + 1), scalar.size());
  const auto month = read_natural(scalar.substr(5, dash - 5), 10).value_or(0);
  const auto day = read_natural(scalar.substr(dash + 1, end - dash - 1), 10).value_or(0);
  const bool is_date = month >= 1 && month <= 12 && day >= 1 && day <= 31 && end - dash <= 3;
  return is_date && (end == scalar.size() ||
                     (scalar.size() > end + 4 && std::string_view("Tt ").find(scalar[end]) != std::string_view::npos));
}

std::optional<Value> resolve_yaml(std::string_view scalar) {
  constexpr std::array<std::string_view, 11> yes{"y",    "Y",    "yes", "Yes", "YES", "true",
                                                 "True", "TRUE", "on",  "On",  "ON"};
  constexpr std::array<std::string_view, 11> no{"n",     "N",     "no",  "No",  "NO", "false",
                                                "False", "FALSE", "off", "Off", "OFF"};
  constexpr std::array<std::string_view, 5> nothing{"", "~", "null", "Null", "NULL"};
  const auto is_among = [&](const auto& all) { return std::ranges::find(all, scalar) != all.end(); };
  if (is_among(nothing)) return Value();
  if (is_among(yes)) return Value(true);
  if (is_among(no)) return Value(false);
  const char first = scalar[0];
  if (first != '.' && first != '+' && first != '-' && (first < '0' || first > '9')) return std::nullopt;
  const auto word = scalar.substr(first == '+' || first == '-' ? 1 : 0);
  if (word == ".inf" || word == ".Inf" || word == ".INF") return Value(first == '-' ? -HUGE_VAL : HUGE_VAL);
  if (scalar == ".nan" || scalar == ".NaN" || scalar == ".NAN") return Value(std::nan(""));
  if (is_yaml_time(scalar)) return std::nullopt;
  if (first == '.' && scalar.find_first_not_of("0123456789.eE+-") != std::string_view::npos) return std::nullopt;
  return resolve_number(scalar);
}

std::expected<Value, std::string> parse_yaml(std::string_view text, Context& context) {
  const auto control = std::ranges::find_if(text, [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte < 0x20 && c != '\n' && c != '\r' && c != '\t';
  });
  if (control != text.end()) return std::unexpected("yaml: control characters are not allowed");
  if (!base::is_utf8(text)) return std::unexpected("yaml: invalid UTF-8");
  fy_diag_cfg diagnosis;
  fy_diag_cfg_default(&diagnosis);
  diagnosis.fp = nullptr;
  const Diagnostics diagnostics(fy_diag_create(&diagnosis));
  fy_diag_set_collect_errors(diagnostics.get(), true);
  fy_parse_cfg config{};
  config.flags = static_cast<fy_parse_cfg_flags>(FYPCF_QUIET | FYPCF_COLLECT_DIAG | FYPCF_DEFAULT_VERSION_1_1 |
                                                 FYPCF_ALLOW_DUPLICATE_KEYS);
  config.diag = diagnostics.get();
  const YamlParser parser(fy_parser_create(&config));
  if (!parser || fy_parser_set_string(parser.get(), text.data(), text.size()) != 0) {
    return std::unexpected("yaml: failed to initialize the parser");
  }
  const Document document(fy_parse_load_document(parser.get()));
  void* at = nullptr;
  if (const fy_diag_error* error = fy_diag_errors_iterate(diagnostics.get(), &at)) {
    return std::unexpected(fmt::format("yaml: line {}: {}", error->line, error->msg));
  }
  if (!document) return Value();
  return YamlReader(context).run(fy_document_root(document.get()));
}

}  // namespace core::templates
