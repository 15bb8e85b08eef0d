#include "simulator/drive/generated/job_text.hpp"

#include <cstdint>

#include <boost/json/serialize.hpp>

namespace simulator::generated {
namespace {

bool is_left_out(std::string_view key, const boost::json::value& value) {
  return key == "ID" || key == "Name" || key == "Config" || (key == "CPU" && value == 20) || key == "Checks" ||
         key == "Connect" || key == "PortLabel" ||
         (key == "Services" && !value.at(0).as_object().contains("OnlyServing")) ||
         (key == "Driver" && value == "raw_exec") || (value.is_object() && value.get_object().empty() && key == "Env");
}

void append_word(std::string& to, const std::string& word) {
  if (!to.empty()) to += ' ';
  to += word;
}

}  // namespace

std::string text_of(const boost::json::value& value) {
  constexpr std::int64_t second = 1'000'000'000;
  if (value.is_string()) return std::string(value.get_string());
  if (value.is_int64() && value.get_int64() >= second) return std::to_string(value.get_int64() / second) + "s";
  std::string out;
  if (value.is_array()) {
    for (const boost::json::value& one : value.get_array()) append_word(out, text_of(one));
    return out;
  }
  if (!value.is_object()) return boost::json::serialize(value);
  for (const auto& [key, member] : value.get_object())
    if (!is_left_out(key, member)) append_word(out, text_of(key, member));
  const boost::json::value* const name = value.get_object().if_contains("Name");
  return (name != nullptr ? text_of(*name) : "") + '{' + out + '}';
}

std::string text_of(std::string_view key, const boost::json::value& value) {
  std::string text = text_of(value);
  if (key == "TaskGroups" || key == "Tasks") return text;
  return std::string(key) + (text.starts_with('{') ? "" : "=") + text;
}

}  // namespace simulator::generated
