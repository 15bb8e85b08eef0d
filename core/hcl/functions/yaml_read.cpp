// Converts libfyaml events to values, resolving plain scalars to the same types as Nomad.
#include <algorithm>
#include <charconv>
#include <map>
#include <memory>
#include <optional>

#include <fmt/format.h>
#include <libfyaml.h>
#include <re2/re2.h>

#include "core/hcl/functions/yaml.hpp"
#include "core/hcl/utf8.hpp"

namespace core::hcl {
namespace {

struct FyParserDeleter {
  void operator()(fy_parser* parser) const { fy_parser_destroy(parser); }
};

std::string token_text(fy_token* token) {
  std::size_t size = 0;
  const char* const text = token != nullptr ? fy_token_get_text(token, &size) : nullptr;
  return text != nullptr ? std::string(text, size) : std::string();
}

// Returns the tag, such as "!!str" or "!mine", or "" if there is none.
std::string token_tag(fy_token* token) {
  if (token == nullptr) return {};
  std::size_t handle_size = 0;
  std::size_t suffix_size = 0;
  const char* const handle = fy_tag_token_handle(token, &handle_size);
  const char* const suffix = fy_tag_token_suffix(token, &suffix_size);
  std::string out(handle != nullptr ? handle : "", handle_size);
  if (suffix != nullptr) out.append(suffix, suffix_size);
  constexpr std::string_view core_schema = "tag:yaml.org,2002:";
  return out.starts_with(core_schema) ? "!!" + out.substr(core_schema.size()) : out;
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

// Parses decimal digits. Returns 0 for an empty string.
int number_of(const std::string& digits) {
  int out = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), out);
  return out;
}

int days_of(int year, int month) {
  if (month == 2) return (year % 4 == 0 && year % 100 != 0) || year % 400 == 0 ? 29 : 28;
  return month == 4 || month == 6 || month == 9 || month == 11 ? 30 : 31;
}

// Converts a date with an optional time to an RFC 3339 string. Returns nullopt if `word` is not a valid timestamp.
std::optional<std::string> plain_time(const std::string& word) {
  static const RE2 date(R"((\d{4})-(\d{1,2})-(\d{1,2})(.*))");
  static const RE2 with_zone(R"([Tt](\d{1,2}):(\d{1,2}):(\d{1,2})(?:\.\d+)?(Z|[+-]\d\d:\d\d))");
  static const RE2 without_zone(R"( (\d{1,2}):(\d{1,2}):(\d{1,2})(?:\.\d+)?)");
  std::string year, month, day, rest, hour, minute, second;
  std::string zone = "Z";
  if (!RE2::FullMatch(word, date, &year, &month, &day, &rest)) return std::nullopt;
  if (!rest.empty() && !RE2::FullMatch(rest, with_zone, &hour, &minute, &second, &zone) &&
      !RE2::FullMatch(rest, without_zone, &hour, &minute, &second))
    return std::nullopt;
  const int m = number_of(month);
  const int d = number_of(day);
  if (m < 1 || m > 12 || d < 1 || d > days_of(number_of(year), m)) return std::nullopt;
  if (number_of(hour) > 23 || number_of(minute) > 59 || number_of(second) > 59) return std::nullopt;
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}{}", number_of(year), m, d, number_of(hour), number_of(minute),
                     number_of(second), zone);
}

std::optional<Value> plain_number(const std::string& word) {
  static const RE2 decimal(R"([-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?)");
  static const RE2 octal("0o[0-7]+");
  static const RE2 hexadecimal("0x[0-9a-fA-F]+");
  const int base = RE2::FullMatch(word, octal) ? 8 : RE2::FullMatch(word, hexadecimal) ? 16 : 10;
  if (base != 10) {
    std::uint64_t out = 0;
    const auto read = std::from_chars(word.data() + 2, word.data() + word.size(), out, base);
    return read.ec == std::errc{} ? std::optional<Value>(out) : std::nullopt;
  }
  if (!RE2::FullMatch(word, decimal)) return std::nullopt;
  std::string digits = word.starts_with('+') ? word.substr(1) : word;
  if (digits.ends_with('.')) digits.pop_back();
  if (const auto dot = digits.starts_with('-') ? 1U : 0U; digits[dot] == '.') digits.insert(dot, "0");
  return parse_number(digits);
}

// Resolves the type of a plain scalar. Anything unrecognized is a string.
CallResult resolve_plain_scalar(const std::string& word) {
  if (is_one_of(word, {"", "~", "null", "Null", "NULL"})) return Value();
  if (is_one_of(word, {"y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"})) return Value(true);
  if (is_one_of(word, {"n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"}))
    return Value(false);
  if (is_one_of(word, {".nan", ".NaN", ".NAN"})) return call_error("floating point NaN is not supported", 0);
  static const RE2 infinite(R"([-+]?\.(inf|Inf|INF))");
  if (RE2::FullMatch(word, infinite)) return call_error("an infinite number is not supported", 0);
  if (auto moment = plain_time(word)) return Value(std::move(*moment));
  if (auto found = plain_number(word)) return std::move(*found);
  return Value(word);
}

class YamlReader {
 public:
  YamlReader(const std::string& text, Budget& budget)
      : budget_(budget), is_text_(!text.contains('\0') && !find_invalid_utf8(text)) {
    fy_parse_cfg config{};
    config.flags = static_cast<fy_parse_cfg_flags>(FYPCF_QUIET | FYPCF_COLLECT_DIAG | FYPCF_DEFAULT_VERSION_AUTO);
    parser_.reset(fy_parser_create(&config));
    if (parser_) fy_parser_set_string(parser_.get(), text.data(), text.size());
  }

  CallResult document() {
    // The parser would treat a zero byte or invalid UTF-8 as the end of the input.
    if (!is_text_) return call_error("the YAML contains a zero byte or is not valid UTF-8", 0);
    if (!parser_) return call_error("failed to allocate the YAML parser");
    if (next().type != FYET_STREAM_START) return failed("missing start of document");
    if (next().type != FYET_DOCUMENT_START) return failed("missing start of document");
    CallResult value = read(next());
    if (!value) return value;
    if (next().type != FYET_DOCUMENT_END) return failed("unexpected extra content after value");
    if (next().type != FYET_STREAM_END) return failed("only a single document is allowed");
    return value;
  }

 private:
  struct Event {
    fy_event_type type = FYET_NONE;
    std::string text;  // scalar value or alias name
    std::string tag;
    std::string anchor;
    bool is_plain = false;
  };

  Event next() {
    Event out;
    fy_event* const event = fy_parser_parse(parser_.get());
    if (event == nullptr) return out;
    out.type = event->type;
    if (event->type == FYET_SCALAR) {
      out.text = token_text(event->scalar.value);
      out.is_plain = event->scalar.value == nullptr || fy_scalar_token_get_style(event->scalar.value) == FYSS_PLAIN;
    } else if (event->type == FYET_ALIAS) {
      out.text = token_text(event->alias.anchor);
    }
    out.tag = token_tag(fy_event_get_tag_token(event));
    out.anchor = token_text(fy_event_get_anchor_token(event));
    fy_parser_event_free(parser_.get(), event);
    return out;
  }

  // Returns a call error with the parser's message. Uses the message `otherwise` if the parser reported no error.
  CallResult failed(const std::string& otherwise) {
    fy_diag* const diag = fy_parser_get_diag(parser_.get());
    void* at = nullptr;
    const fy_diag_error* const error = diag != nullptr ? fy_diag_errors_iterate(diag, &at) : nullptr;
    const std::string reason =
        error != nullptr ? fmt::format("on line {}, column {}: {}", error->line, error->column, error->msg) : otherwise;
    if (diag != nullptr) fy_diag_unref(diag);
    return call_error(reason, 0);
  }

  CallResult read(const Event& event) {
    CallResult value = read_value(event);
    if (value && !event.anchor.empty()) anchors_.insert_or_assign(event.anchor, *value);
    return value;
  }

  CallResult read_value(const Event& event) {
    switch (event.type) {
      case FYET_SCALAR:
        return scalar(event);
      case FYET_ALIAS: {
        const auto found = anchors_.find(event.text);
        if (found == anchors_.end())
          return call_error(fmt::format("reference to undefined anchor \"{}\"", event.text), 0);
        if (!budget_.spend(found->second.weight())) return too_much();
        return found->second;
      }
      case FYET_SEQUENCE_START:
        if (!is_one_of(event.tag, {"", "!!seq"})) return call_error("can't interpret sequence as " + event.tag, 0);
        return sequence();
      case FYET_MAPPING_START:
        if (!is_one_of(event.tag, {"", "!!map"})) return call_error("can't interpret mapping as " + event.tag, 0);
        return mapping();
      default:
        return failed("a value is missing");
    }
  }

  static CallResult scalar(const Event& event) {
    if (event.tag == "!!str" || event.tag == "!!binary" || event.tag == "!") return Value(event.text);
    if (!is_one_of(event.tag, {"", "!!bool", "!!int", "!!float", "!!null", "!!timestamp"}))
      return call_error(fmt::format("unsupported tag \"{}\"", event.tag), 0);
    if (event.is_plain) return resolve_plain_scalar(event.text);
    return Value(event.text);
  }

  CallResult sequence() {
    Value::List items;
    for (Event event = next(); event.type != FYET_SEQUENCE_END; event = next()) {
      CallResult item = read(event);
      if (!item) return item;
      items.push_back(std::move(*item));
    }
    return Value(std::move(items));
  }

  CallResult mapping() {
    Value::Object items;
    for (Event event = next(); event.type != FYET_MAPPING_END; event = next()) {
      if (event.type != FYET_SCALAR) {
        if (event.type == FYET_NONE) return failed("a key is missing");
        return call_error("only strings are allowed as mapping keys", 0);
      }
      const bool merges = event.tag == "!!merge" || (event.tag.empty() && event.is_plain && event.text == "<<");
      const CallResult key = merges ? CallResult(Value()) : scalar(event);
      if (!key) return key;
      CallResult value = read(next());
      if (!value) return value;
      if (merges) {
        if (!merge(*value, items)) return call_error("only mappings can be merged into a mapping", 0);
        continue;
      }
      const auto name = to_string(*key);
      if (!name) return call_error("mapping key cannot be null", 0);
      items.insert_or_assign(*name, std::move(*value));
    }
    return Value(std::move(items));
  }

  static bool merge(const Value& from, Value::Object& into) {
    if (from.is_list())
      return std::ranges::all_of(from.as_list(),
                                 [&](const Value& item) { return item.is_object() && merge(item, into); });
    if (!from.is_object()) return false;
    for (const auto& [name, value] : from.as_object()) into.insert_or_assign(name, value);
    return true;
  }

  Budget& budget_;
  bool is_text_;
  std::unique_ptr<fy_parser, FyParserDeleter> parser_;
  std::map<std::string, Value> anchors_;
};

}  // namespace

CallResult from_yaml(const std::string& text, Budget& budget) {
  // Parsing allocates a few hundred bytes per input byte.
  if (!budget.spend(text.size() * 16)) return too_much();
  return YamlReader(text, budget).document();
}

}  // namespace core::hcl
