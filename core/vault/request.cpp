#include "core/vault/request.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/url.hpp"
#include "core/describe/loose_json.hpp"

namespace core::vault {
namespace {

namespace json = boost::json;

constexpr Duration patience = 30s;  // request timeout
constexpr std::uint64_t largest_answer = 16 << 20;
constexpr std::size_t longest_reason = 300;

world::CallHttp request(const Config& config, const Access& access, const char* method, std::string_view path) {
  world::CallHttp call;
  call.method = method;
  call.url = fmt::format("{}/v1/{}", config.url, path);
  // Vault Agent and Vault Proxy can require this header as a protection against forged requests.
  call.headers["X-Vault-Request"] = {"true"};
  if (!access.token.empty()) call.headers["X-Vault-Token"] = {access.token};
  if (!access.name_space.empty()) call.headers["X-Vault-Namespace"] = {access.name_space};
  call.unix_socket = config.unix_socket;
  call.tls = config.tls;
  call.timeout = patience;
  call.answer_limit = largest_answer;
  call.to_service = true;
  return call;
}

// Flattens Vault's multi-line errors: "2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n".
std::string in_one_line(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool is_space = c == '\n' || c == '\t' || c == '\r' || c == ' ';
    if (!is_space)
      out += static_cast<unsigned char>(c) < 0x20 ? '?' : c;
    else if (!out.empty() && out.back() != ' ')
      out += ' ';
  }
  while (out.ends_with(' ')) out.pop_back();
  if (out.size() > longest_reason) {
    std::size_t end = longest_reason;
    while (end > 0 && (static_cast<unsigned char>(out[end]) & 0xC0U) == 0x80U) --end;  // do not split a UTF-8 character
    out.resize(end);
  }
  return out;
}

}  // namespace

world::CallHttp get(const Config& config, const Access& access, std::string_view path) {
  return request(config, access, "GET", path);
}

world::CallHttp put(const Config& config, const Access& access, std::string_view path, const json::object& body) {
  world::CallHttp call = request(config, access, "PUT", path);
  call.headers["Content-Type"] = {"application/json"};
  call.body = json::serialize(body);
  return call;
}

std::string cleaned_path(std::string_view path) {
  std::string out;
  for (std::size_t from = 0; from <= path.size();) {
    const std::size_t slash = std::min(path.find('/', from), path.size());
    const std::string_view part = path.substr(from, slash - from);
    if (part == "..")
      out.resize(out.contains('/') ? out.rfind('/') : 0);
    else if (!part.empty() && part != ".")
      out.append(out.empty() ? "" : "/").append(part);
    from = slash + 1;
  }
  return out;
}

std::string escaped_path(std::string_view path) {
  std::string out;
  for (std::size_t from = 0; from <= path.size();) {
    const std::size_t slash = std::min(path.find('/', from), path.size());
    if (from > 0) out += '/';
    out += base::url_escaped(path.substr(from, slash - from));
    from = slash + 1;
  }
  return out;
}

std::optional<Failure> failure_of(const world::HttpAnswered& answer) {
  if (!answer.error.empty()) return Failure{in_one_line(answer.error)};
  json::error_code ignored;
  if (answer.status >= 200 && answer.status < 300) {
    if (answer.body.empty() || json::parse(answer.body, ignored).is_object()) return std::nullopt;
    return Failure{fmt::format("the response is not a JSON object or exceeds {} bytes", largest_answer)};
  }
  std::string reasons;
  const json::object body = object_of(answer);
  if (const json::value* const errors = body.if_contains("errors"); errors != nullptr && errors->is_array())
    for (const json::value& one : errors->get_array())
      if (one.is_string()) reasons += (reasons.empty() ? "" : "; ") + std::string(one.get_string());
  constexpr std::uint16_t too_many = 429;
  constexpr std::uint16_t behind = 412;  // a Vault standby has not replicated the token yet
  const bool is_refusal =
      answer.status >= 400 && answer.status < 500 && answer.status != too_many && answer.status != behind;
  return Failure{fmt::format("Code: {}. Errors: {}", answer.status, in_one_line(reasons.empty() ? "none" : reasons)),
                 is_refusal, answer.status};
}

json::object object_of(const world::HttpAnswered& answer) {
  return describe::LooseJson(describe::parse_or_null(answer.body)).object();
}

std::string text_in(const json::object& object, std::string_view name) {
  return describe::LooseJson(object, name).text();
}

std::int64_t number_in(const json::object& object, std::string_view name) {
  return describe::LooseJson(object, name).number();
}

bool truth_in(const json::object& object, std::string_view name) { return describe::LooseJson(object, name).is_true(); }

const json::object& object_in(const json::object& object, std::string_view name) {
  return describe::LooseJson(object, name).object();
}

Duration seconds_of(std::int64_t seconds) {
  constexpr std::int64_t century = std::int64_t{100} * 365 * 24 * 3600;
  return Duration(std::chrono::seconds(std::clamp<std::int64_t>(seconds, 0, century)));
}

}  // namespace core::vault
