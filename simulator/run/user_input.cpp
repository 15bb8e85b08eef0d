#include "simulator/run/user_input.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/text.hpp"

namespace simulator {
namespace {

std::string percent_encoded(std::string_view bytes, std::string_view reserved = "") {
  std::string out;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte > ' ' && byte < 0x7f && c != '%' && !reserved.contains(c))
      out += c;
    else
      out += fmt::format("%{:02X}", byte);
  }
  return out;
}

bool decode_percent(std::string_view word, std::string& out) {
  for (std::size_t at = 0; at < word.size(); ++at) {
    if (word[at] != '%') {
      out += word[at];
      continue;
    }
    const auto byte = core::base::parse_number<unsigned char>(word.substr(at + 1, 2), 16);
    if (!byte || at + 2 >= word.size()) return false;
    out += static_cast<char>(*byte);
    at += 2;
  }
  return true;
}

std::string_view take_until(char separator, std::string_view& text) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

}  // namespace

std::string request_line(const UserRequest& request) {
  std::string out = fmt::format("{} {} {} {}", request.at.ns, percent_encoded(request.agent),
                                percent_encoded(request.method), percent_encoded(request.target));
  for (const auto& [name, value] : request.headers)
    out += fmt::format(" {}:{}", percent_encoded(name, ":="), percent_encoded(value));
  return out + " =" + percent_encoded(request.body);
}

std::optional<UserRequest> parse_user_request(std::string_view line) {
  UserRequest out;
  const auto time = core::base::parse_number<std::int64_t>(take_until(' ', line));
  if (!time) return std::nullopt;
  out.at.ns = *time;
  for (std::string* const word : {&out.agent, &out.method, &out.target})
    if (!decode_percent(take_until(' ', line), *word) || word->empty()) return std::nullopt;
  while (!line.starts_with('=')) {
    std::string_view header = take_until(' ', line);
    std::string name;
    if (!header.contains(':') || !decode_percent(take_until(':', header), name) || out.headers.contains(name) ||
        !decode_percent(header, out.headers[name]))
      return std::nullopt;
  }
  if (!decode_percent(line.substr(1), out.body)) return std::nullopt;
  return out;
}

std::string request_lines(const std::vector<UserRequest>& requests) {
  std::string out;
  for (const UserRequest& request : requests) out += request_line(request) + '\n';
  return out;
}

std::vector<UserRequest> parse_user_requests(std::string_view lines) {
  std::vector<UserRequest> out;
  while (auto request = parse_user_request(take_until('\n', lines))) out.push_back(std::move(*request));
  return out;
}

}  // namespace simulator
