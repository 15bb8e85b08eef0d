#include "core/consul/connection.hpp"

#include <fmt/format.h>

#include "core/base/url.hpp"
#include "core/describe/json.hpp"

namespace core::consul {
namespace {

constexpr std::uint64_t largest_answer = 64 << 20;
constexpr std::size_t longest_reason = 300;

}  // namespace

world::CallHttp request(const Config& config, const char* method, const std::string& path, std::string body,
                        const std::string& secret) {
  world::CallHttp call;
  call.method = method;
  call.url = config.url + path;
  if (!config.name_space.empty())
    call.url += (path.find('?') == std::string::npos ? "?ns=" : "&ns=") + escaped(config.name_space);
  call.unix_socket = config.unix_socket;
  if (const std::string& shown = secret.empty() ? config.token : secret; !shown.empty())
    call.headers["X-Consul-Token"] = {shown};
  if (!config.auth.empty()) call.headers["Authorization"] = {"Basic " + describe::to_base64(config.auth)};
  if (!body.empty()) call.headers["Content-Type"] = {"application/json"};
  call.body = std::move(body);
  call.tls = config.tls;
  call.timeout = config.timeout;
  call.answer_limit = largest_answer;
  call.to_service = true;
  return call;
}

world::WorkToken Connection::send(const char* method, const std::string& path, std::string body, Duration timeout,
                                  world::Effects& effects, const std::string& secret) {
  world::CallHttp call = request(config_, method, path, std::move(body), secret);
  call.timeout = timeout;
  const world::WorkToken token = call.token = next_token();
  effects.push_back(std::move(call));
  return token;
}

std::string http_address(const Config& config) {
  if (!config.unix_socket.empty()) return "unix://" + config.unix_socket;
  return config.url.substr(config.url.find("://") + 3);
}

bool speaks_tls(const Config& config) { return config.url.starts_with("https://"); }

std::string_view without_http_scheme(std::string_view address) {
  const bool has_scheme = address.starts_with("http://") || address.starts_with("https://");
  return has_scheme ? address.substr(address.find("://") + 3) : address;
}

std::string escaped(std::string_view text) { return base::url_escaped(text); }

std::string failure_of(const world::HttpAnswered& answer) {
  if (!answer.error.empty()) return answer.error;
  if (answer.status >= 200 && answer.status < 300) return {};
  return fmt::format("Unexpected response code: {} ({})", answer.status, answer.body.substr(0, longest_reason));
}

}  // namespace core::consul
