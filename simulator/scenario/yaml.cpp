#include "simulator/scenario/yaml.hpp"

#include <memory>

#include <fmt/format.h>
#include <libfyaml.h>
#include <cmath>
#include <map>

#include "core/base/text.hpp"
#include "core/hcl/utf8.hpp"

namespace simulator::yaml {
namespace {

template <auto destroy>
struct With {
  template <class T>
  void operator()(T* what) const {
    destroy(what);
  }
};
using Document = std::unique_ptr<fy_document, With<fy_document_destroy>>;
using Parser = std::unique_ptr<fy_parser, With<fy_parser_destroy>>;
using Diagnostics = std::unique_ptr<fy_diag, With<fy_diag_destroy>>;

class Reader {
 public:
  explicit Reader(std::size_t file) : file_(file) {}

  std::expected<Value, Problem> read(fy_node* node, Place parent, int depth) {
    if (++values_ > max_values) return problem(parent, "more than 20000 values", "a smaller file");
    if (depth > max_depth) return problem(parent, "values nested more than 16 deep", "less nesting");
    if (node == nullptr) return Value{parent, std::string()};
    Value out{place_of(node, parent), {}};
    if (fy_node_is_alias(node)) {
      const auto found = anchors_.find(text_of(node));
      if (found == anchors_.end()) return problem(out.place, "an unknown alias", "the name of an earlier anchor");
      return read(found->second, out.place, depth + 1);
    }
    if (fy_anchor* const anchor = fy_node_get_anchor(node)) {
      std::size_t length = 0;
      const char* const name = fy_anchor_get_text(anchor, &length);
      anchors_[std::string(name, length)] = node;
    }
    switch (fy_node_get_type(node)) {
      case FYNT_SCALAR:
        out.content = text_of(node);
        return out;
      case FYNT_SEQUENCE: {
        List list;
        void* at = nullptr;
        while (fy_node* item = fy_node_sequence_iterate(node, &at)) {
          auto value = read(item, out.place, depth + 1);
          if (!value) return value;
          list.push_back(std::move(*value));
        }
        out.content = std::move(list);
        return out;
      }
      case FYNT_MAPPING: {
        Map map;
        void* at = nullptr;
        while (fy_node_pair* pair = fy_node_mapping_iterate(node, &at)) {
          fy_node* key = fy_node_pair_key(pair);
          if (key == nullptr || fy_node_get_type(key) != FYNT_SCALAR || fy_node_is_alias(key))
            return problem(out.place, "a key that is not a string", "a string key");
          Key named{place_of(key, out.place), text_of(key)};
          auto value = read(fy_node_pair_value(pair), named.place, depth + 1);
          if (!value) return value;
          map.emplace_back(std::move(named), std::move(*value));
        }
        out.content = merged(std::move(map));
        return out;
      }
    }
    return problem(out.place, "an unreadable value", "YAML");
  }

 private:
  static std::unexpected<Problem> problem(Place place, std::string found, std::string wanted) {
    return std::unexpected(Problem{place, std::move(found), std::move(wanted), ""});
  }
  // The key "<<" adds the entries of another mapping, or of a list of them, that this one lacks.
  static Map merged(Map map) {
    const auto find = [&](const std::string& key) {
      return std::ranges::find_if(map, [&](const auto& entry) { return entry.first.name == key; });
    };
    const auto merge = find("<<");
    if (merge == map.end()) return map;
    const List others = merge->second.list() != nullptr ? *merge->second.list() : List{merge->second};
    if (!std::ranges::all_of(others, [](const Value& one) { return one.map() != nullptr; })) return map;
    map.erase(merge);
    for (const Value& other : others)
      for (const auto& entry : *other.map())
        if (find(entry.first.name) == map.end()) map.push_back(entry);
    return map;
  }

  static std::string text_of(fy_node* node) {
    std::size_t length = 0;
    const char* text = fy_node_get_scalar(node, &length);
    return text == nullptr ? std::string() : std::string(text, length);
  }
  // A sequence or a mapping begins where its first part does.
  Place place_of(fy_node* node, Place parent) {
    fy_token* token = nullptr;
    for (fy_node* at = node; at != nullptr && token == nullptr;) {
      switch (fy_node_get_type(at)) {
        case FYNT_SCALAR:
          token = fy_node_get_scalar_token(at);
          at = nullptr;
          break;
        case FYNT_SEQUENCE:
          at = fy_node_sequence_get_by_index(at, 0);
          break;
        case FYNT_MAPPING: {
          fy_node_pair* first = fy_node_mapping_get_by_index(at, 0);
          at = first == nullptr ? nullptr : fy_node_pair_key(first);
          break;
        }
      }
    }
    const fy_mark* mark = token == nullptr ? nullptr : fy_token_start_mark(token);
    return mark == nullptr ? parent : Place{mark->line + 1, mark->column + 1, file_};
  }

  std::size_t file_;
  std::size_t values_ = 0;
  std::map<std::string, fy_node*> anchors_;
};

// Where a second document of the text begins, if there is one.
std::optional<Place> second_document(const fy_parse_cfg& config, std::string_view text, std::size_t file) {
  const Parser parser(fy_parser_create(&config));
  if (!parser || fy_parser_set_string(parser.get(), text.data(), text.size()) != 0) return std::nullopt;
  const Document first(fy_parse_load_document(parser.get()));
  const Document second(fy_parse_load_document(parser.get()));
  if (!second) return std::nullopt;
  const auto root = Reader(file).read(fy_document_root(second.get()), {1, 1, file}, 0);
  return root ? root->place : root.error().place;
}

// The parser would take some of them for the end of the file.
std::optional<Problem> control_character(std::string_view text, std::size_t file) {
  const auto found = std::ranges::find_if(
      text, [](char c) { return static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\r' && c != '\t'; });
  if (found == text.end()) return std::nullopt;
  const auto [line, column] = core::hcl::place_in(text, static_cast<std::size_t>(found - text.begin()));
  return Problem{{line, column, file}, fmt::format("the byte 0x{:02x}", static_cast<int>(*found)), "text in UTF-8", ""};
}

}  // namespace

std::string Value::describe() const {
  constexpr std::size_t longest = 60;
  if (list() != nullptr) return "a list";
  if (map() != nullptr) return "a mapping";
  if (scalar()->empty()) return "nothing";
  if (scalar()->size() > longest) return fmt::format("\"{}...\"", scalar()->substr(0, longest));
  return fmt::format("\"{}\"", *scalar());
}

std::expected<Value, Problem> parse(std::string_view bytes, std::size_t file) {
  if (bytes.size() > max_bytes)
    return std::unexpected(Problem{{1, 1, file}, "a file of more than 128 KiB", "a scenario of at most 128 KiB", ""});
  const auto decoded = core::hcl::decode_file(std::string(bytes));
  if (!decoded) {
    const auto& [place, found] = decoded.error();
    return std::unexpected(Problem{{place.line, place.column, file}, found, "text in UTF-8", ""});
  }
  const std::string_view text = *decoded;
  if (auto problem = control_character(text, file)) return std::unexpected(std::move(*problem));
  fy_diag_cfg diag_config;
  fy_diag_cfg_default(&diag_config);
  diag_config.fp = nullptr;
  const Diagnostics diagnostics(fy_diag_create(&diag_config));
  fy_diag_set_collect_errors(diagnostics.get(), true);
  fy_parse_cfg config{};
  config.flags = static_cast<fy_parse_cfg_flags>(FYPCF_QUIET | FYPCF_COLLECT_DIAG | FYPCF_DEFAULT_VERSION_AUTO);
  config.diag = diagnostics.get();
  const Document document(fy_document_build_from_string(&config, text.data(), text.size()));
  if (!document) {
    void* at = nullptr;
    const fy_diag_error* error = fy_diag_errors_iterate(diagnostics.get(), &at);
    if (error == nullptr) return std::unexpected(Problem{{1, 1, file}, "nothing", "a scenario", ""});
    return std::unexpected(Problem{{error->line, error->column, file}, error->msg, "well-formed YAML", ""});
  }
  if (const auto second = second_document(config, text, file))
    return std::unexpected(Problem{*second, "a second document", "one scenario per file", ""});
  return Reader(file).read(fy_document_root(document.get()), {1, 1, file}, 0);
}

std::optional<bool> boolean(std::string_view text) {
  if (text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "false" || text == "False" || text == "FALSE") return false;
  return std::nullopt;
}

std::optional<std::int64_t> integer(std::string_view text) {
  const int base = text.starts_with("0x") ? 16 : text.starts_with("0o") ? 8 : 10;
  const std::size_t prefix = base != 10 ? 2 : text.starts_with('+') ? 1 : 0;
  const auto number = core::base::parse_number<std::int64_t>(text.substr(prefix), base);
  return number && (prefix == 0 || *number >= 0) ? number : std::nullopt;
}

std::optional<double> floating(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  const auto number = core::base::parse_number<double>(text);
  return number && std::isfinite(*number) ? number : std::nullopt;
}

}  // namespace simulator::yaml
