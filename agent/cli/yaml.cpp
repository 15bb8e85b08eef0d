#include "agent/cli/yaml.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include <fmt/format.h>
#include <libfyaml.h>

#include "core/hcl/utf8.hpp"

namespace agent::cli::yaml {
namespace {

std::string text_of_token(fy_token* token) {
  std::size_t size = 0;
  const char* const text = token != nullptr ? fy_token_get_text(token, &size) : nullptr;
  return text != nullptr ? std::string(text, size) : std::string();
}

// Uses events, because libfyaml's documents compare each key with all others, and expand aliases without a limit.
class TreeBuilder {
 public:
  TreeBuilder(const std::string& text, std::size_t file, const Limits& limits) : limits_(limits), place_{file} {
    fy_diag_cfg quiet;
    fy_diag_cfg_default(&quiet);
    quiet.fp = nullptr;
    diagnostics_.reset(fy_diag_create(&quiet));
    fy_diag_set_collect_errors(diagnostics_.get(), true);
    fy_parse_cfg config{};
    config.diag = diagnostics_.get();
    // Files in the wild close a bracket at the indentation of its key, which Go's parser accepts.
    config.flags = static_cast<fy_parse_cfg_flags>(FYPCF_QUIET | FYPCF_COLLECT_DIAG | FYPCF_DEFAULT_VERSION_AUTO |
                                                   FYPCF_SLOPPY_FLOW_INDENTATION);
    parser_.reset(fy_parser_create(&config));
    fy_parser_set_string(parser_.get(), text.data(), text.size());
  }

  std::expected<std::vector<Node>, Error> documents() {
    std::vector<Node> out;
    for (Event event = next(); !error_ && event.type != FYET_STREAM_END; event = next())
      if (event.type == FYET_DOCUMENT_START) out.push_back(read(next(), 0));
    if (error_) return std::unexpected(*error_);
    return out;
  }

 private:
  struct Event {
    fy_event_type type = FYET_NONE;
    Node node;  // without children; the text of an alias is its anchor's name
    std::string anchor;
  };

  void fail(Place place, std::string found, std::string wanted) {
    if (!error_) error_ = Error{place, std::move(found), std::move(wanted)};
  }

  Event next() {
    fy_event* const event = error_ ? nullptr : fy_parser_parse(parser_.get());
    if (event == nullptr) {
      void* at = nullptr;
      const fy_diag_error* const error = fy_diag_errors_iterate(diagnostics_.get(), &at);
      fail(error != nullptr ? Place{place_.file, error->line, error->column} : place_,
           error != nullptr ? error->msg : "an unreadable value", "well-formed YAML");
      return {};
    }
    if (const fy_mark* const mark = fy_event_start_mark(event))
      place_ = {place_.file, mark->line + 1, mark->column + 1};
    Event out{event->type, {.place = place_}, text_of_token(fy_event_get_anchor_token(event))};
    out.node.tag = text_of_token(fy_event_get_tag_token(event));
    if (event->type == FYET_ALIAS) out.node.text = text_of_token(event->alias.anchor);
    if (event->type == FYET_SCALAR) {
      const std::string& text = out.node.text = text_of_token(event->scalar.value);
      out.node.is_plain =
          !out.node.tag.ends_with(":str") &&
          (event->scalar.value == nullptr || fy_scalar_token_get_style(event->scalar.value) == FYSS_PLAIN);
      const bool is_null = text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL";
      out.node.kind = out.node.is_plain && is_null ? Node::Kind::null : Node::Kind::scalar;
    }
    fy_parser_event_free(parser_.get(), event);
    return out;
  }

  Node read(Event event, int depth) {
    Node node = std::move(event.node);
    const auto anchored = event.type == FYET_ALIAS ? anchors_.find(node.text) : anchors_.end();
    if (event.type == FYET_ALIAS && anchored == anchors_.end())
      fail(node.place, "an unknown alias", "the name of an earlier anchor");
    weight_ += anchored != anchors_.end() ? anchored->second.weight() : node.weight();
    if (weight_ > limits_.max_weight)
      fail(node.place, fmt::format("more than {} values", limits_.max_weight), "a smaller file");
    if (depth > limits_.max_depth)
      fail(node.place, fmt::format("values nested more than {} deep", limits_.max_depth), "less nesting");
    if (error_) return {};
    if (anchored != anchors_.end()) return anchored->second;
    if (event.type == FYET_MAPPING_START) read_entries(node, depth);
    if (event.type == FYET_SEQUENCE_START) {
      node.kind = Node::Kind::list;
      for (Event item = next(); !error_ && item.type != FYET_SEQUENCE_END; item = next())
        node.children.push_back(read(std::move(item), depth + 1));
    }
    if (!event.anchor.empty()) anchors_.insert_or_assign(event.anchor, node);
    return node;
  }

  void read_entries(Node& map, int depth) {
    map.kind = Node::Kind::map;
    std::set<std::string> keys;
    std::vector<Node> merged;
    for (Event event = next(); !error_ && event.type != FYET_MAPPING_END; event = next()) {
      const Node key = read(std::move(event), depth + 1);
      if (key.kind > Node::Kind::scalar) fail(key.place, "a key that is not a string", "a string key");
      if (!keys.insert(key.text).second)
        fail(key.place, fmt::format("the duplicate key \"{}\"", key.text), "each key once");
      Node value = read(next(), depth + 1);
      if (!value) value.place = key.place;
      if (key.is_plain && key.text == "<<") {
        merged = value.kind == Node::Kind::list ? std::move(value.children) : std::vector{std::move(value)};
        continue;
      }
      value.key = key.text;
      value.key_place = key.place;
      map.children.push_back(std::move(value));
    }
    // The key "<<" adds the entries of another mapping, or of a list of them, that this one lacks.
    for (Node& other : merged) {
      if (other.kind != Node::Kind::map) fail(other.place, "a value of \"<<\" that is not a mapping", "mappings");
      for (Node& entry : other.children)
        if (keys.insert(entry.key).second) map.children.push_back(std::move(entry));
    }
  }

  Limits limits_;
  Place place_;  // of the last event
  std::unique_ptr<fy_diag, void (*)(fy_diag*)> diagnostics_{nullptr, fy_diag_destroy};
  std::unique_ptr<fy_parser, void (*)(fy_parser*)> parser_{nullptr, fy_parser_destroy};
  std::map<std::string, Node> anchors_;
  std::size_t weight_ = 0;
  std::optional<Error> error_;
};

}  // namespace

const Node& Node::operator[](std::string_view name) const {
  static const Node none;
  const auto found = kind == Kind::map ? std::ranges::find(children, name, &Node::key) : children.end();
  return found != children.end() ? *found : none;
}

Node* Node::find(std::string_view name) {
  const auto found = kind == Kind::map ? std::ranges::find(children, name, &Node::key) : children.end();
  return found != children.end() ? &*found : nullptr;
}

Node& Node::set(Node entry) {
  kind = Kind::map;
  Node* const found = find(entry.key);
  return found != nullptr ? *found = std::move(entry) : children.emplace_back(std::move(entry));
}

std::size_t Node::weight() const {
  std::size_t sum = 1 + (key.size() + text.size()) / 64;
  for (const Node& child : children) sum += child.weight();
  return sum;
}

std::expected<std::vector<Node>, Error> parse(std::string bytes, std::size_t file, const Limits& limits) {
  const auto text = core::hcl::decode_file(std::move(bytes));
  if (!text) {
    const auto& [place, found] = text.error();
    return std::unexpected(Error{{file, place.line, place.column}, found, "text in UTF-8"});
  }
  // The parser would take some control characters for the end of the file.
  const auto odd =
      std::ranges::find_if(*text, [](unsigned char c) { return c < ' ' && c != '\n' && c != '\r' && c != '\t'; });
  if (odd == text->end()) return TreeBuilder(*text, file, limits).documents();
  const auto [line, column] = core::hcl::place_in(*text, static_cast<std::size_t>(odd - text->begin()));
  return std::unexpected(Error{{file, line, column}, fmt::format("the byte 0x{:02x}", int{*odd}), "text in UTF-8"});
}

}  // namespace agent::cli::yaml
