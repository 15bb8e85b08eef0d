#include "core/plugins/log_line.hpp"

#include <algorithm>
#include <array>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/utf8.hpp"
#include "core/plugins/untrusted_text.hpp"

namespace core::plugins {
namespace {

constexpr std::size_t max_log_fields = 32;
constexpr std::size_t max_log_key_bytes = 64;

struct LevelName {
  std::string_view in_json;
  std::string_view as_prefix;
  world::LogLevel level;
};
constexpr std::array level_names{
    LevelName{"trace", "[TRACE]", world::LogLevel::trace}, LevelName{"debug", "[DEBUG]", world::LogLevel::debug},
    LevelName{"info", "[INFO]", world::LogLevel::info}, LevelName{"warn", "[WARN]", world::LogLevel::warn},
    LevelName{"error", "[ERROR]", world::LogLevel::error}};

// A plugin must not be able to begin a line of the log, or to control the operator's terminal.
std::string on_one_line(std::string_view text, std::size_t max_bytes) {
  std::string out = base::valid_utf8(shortened(text, max_bytes));
  std::ranges::replace_if(out, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return out;
}

bool read_json_line(std::string_view line, world::Logged& out) {
  if (!line.starts_with('{')) return false;
  boost::json::error_code error;
  const boost::json::value parsed = boost::json::parse(line, error);
  const boost::json::value* const message = error ? nullptr : parsed.get_object().if_contains("@message");
  if (message == nullptr || !message->is_string()) return false;
  out.message = on_one_line(message->get_string(), max_text_bytes);
  for (const auto& [key, value] : parsed.get_object()) {
    const std::string text = value.is_string() ? std::string(value.get_string()) : boost::json::serialize(value);
    if (key == "@level") {
      const auto* const found = std::ranges::find(level_names, text, &LevelName::in_json);
      if (found != level_names.end()) out.level = found->level;
    } else if (key != "@message" && key != "@timestamp" && out.fields.size() < max_log_fields) {
      // The first field says which plugin wrote the line, and no other may contradict it.
      out.fields.push_back({key == "plugin" ? "@plugin" : on_one_line(key, max_log_key_bytes), shortened(text)});
    }
  }
  return true;
}

}  // namespace

LogLine read_log_line(const std::string& label, std::string_view line) {
  LogLine out{{world::LogLevel::debug, "client.plugin", "", {{"plugin", label}}}, true};
  if (read_json_line(line, out.logged)) return out;
  const auto* const found =
      std::ranges::find_if(level_names, [&](const LevelName& name) { return line.starts_with(name.as_prefix); });
  out.has_level = found != level_names.end();
  if (out.has_level) {
    out.logged.level = found->level;
    line.remove_prefix(std::min(line.find_first_not_of(' ', found->as_prefix.size()), line.size()));
  }
  out.logged.message = on_one_line(line, max_text_bytes);
  return out;
}

}  // namespace core::plugins
