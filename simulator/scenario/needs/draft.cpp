#include "simulator/scenario/needs/draft.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/serialize.hpp>

namespace simulator::trial {
namespace {

namespace json = boost::json;

constexpr std::size_t max_flow_width = 110;

bool consists_of(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(
      text, [&](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || punctuation.contains(c); });
}

// Users' text is quoted unless it is certain that YAML reads it as it is.
std::string scalar_text(std::string_view text) {
  const bool is_plain = !text.empty() && consists_of(text, "-_./= ") &&
                        !std::string_view("- ").contains(text.front()) && text.back() != ' ' && text != "null";
  return is_plain ? std::string(text) : json::serialize(json::string(text));
}

// Whether a block scalar ("|") gives exactly this text back.
bool fits_block_scalar(std::string_view text) {
  const auto is_printable = [](char c) { return c == '\n' || (c >= ' ' && c <= '~'); };
  return text.size() > 1 && text.ends_with('\n') && !text.ends_with("\n\n") && !text.contains(" \n") &&
         text.front() > ' ' && std::ranges::all_of(text, is_printable);
}

void write_block_scalar(std::string& out, std::string_view text, const std::string& indent) {
  out += " |\n";
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n') + 1);
    out.append(line.size() > 1 ? indent : "").append(line);
    text.remove_prefix(line.size());
  }
}

void write_field(std::string& out, std::string_view key, const json::value& value, const std::string& indent) {
  const std::string deeper = indent + "  ";
  out += indent + scalar_text(key) + ':';
  if (value.is_string() && fits_block_scalar(value.get_string()))
    return write_block_scalar(out, value.get_string(), deeper);
  const std::string flow = flow_text(value);
  if (value.is_primitive() || indent.size() + key.size() + flow.size() <= max_flow_width) {
    out += ' ' + flow + '\n';
    return;
  }
  out += '\n';
  if (value.is_object())
    for (const auto& field : value.get_object()) write_field(out, field.key(), field.value(), deeper);
  else
    for (const json::value& item : value.get_array()) out += fmt::format("{}- {}\n", deeper, flow_text(item));
}

std::string comment_line(std::string text, std::string_view indent) {
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '?');
  return fmt::format("{}# {}\n", indent, text);
}

}  // namespace

std::string flow_text(const json::value& value) {
  std::vector<std::string> parts;
  if (const json::object* const fields = value.if_object()) {
    for (const auto& field : *fields) parts.push_back(scalar_text(field.key()) + ": " + flow_text(field.value()));
    return fmt::format("{{{}}}", fmt::join(parts, ", "));
  }
  if (const json::array* const list = value.if_array()) {
    for (const json::value& item : *list) parts.push_back(flow_text(item));
    return fmt::format("[{}]", fmt::join(parts, ", "));
  }
  return value.is_string() ? scalar_text(value.get_string()) : json::serialize(value);
}

std::string Draft::text(core::Duration until) const {
  std::string out = "# Written by `nomad-sim try`.\n";
  for (const std::string& assumption : assumptions) out += comment_line(assumption + '.', "");
  for (const auto& field : keys)
    if (!field.value().is_object() || !field.value().get_object().empty())
      write_field(out, field.key(), field.value(), "");
  if (!timeline.empty()) out += "timeline:\n";
  for (const Entry& entry : timeline) {
    if (!entry.comment.empty()) out += comment_line(entry.comment, "  ");
    out += fmt::format("  - {{at: {}, {}\n", scenario_duration(entry.at), flow_text(entry.action).substr(1));
  }
  out += fmt::format("until: {}\n", scenario_duration(until));
  if (!files.empty()) out += "files:\n";
  for (const auto& file : files) write_field(out, file.key(), file.value(), "  ");
  return out;
}

json::object& block(json::object& parent, std::string_view key) {
  json::value& value = parent[key];
  return value.is_object() ? value.get_object() : value.emplace_object();
}

std::string scenario_duration(core::Duration duration) {
  const std::int64_t ms = std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
  return ms % 1000 == 0 ? fmt::format("{}s", ms / 1000) : fmt::format("{}ms", ms);
}

std::string command_line(const std::vector<std::string>& words) {
  std::vector<std::string> shown;
  for (const std::string& word : words) {
    std::string inner;
    for (const char c : word) inner += c == '\'' ? std::string(R"('"'"')") : std::string(1, c);
    shown.push_back(!word.empty() && consists_of(word, "-_./=") ? word : '\'' + inner + '\'');
  }
  return fmt::format("{}", fmt::join(shown, " "));
}

}  // namespace simulator::trial
