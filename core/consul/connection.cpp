#include "core/consul/connection.hpp"

#include <fmt/format.h>

#include "core/base/url.hpp"
#include "core/describe/json.hpp"

namespace core::consul {
namespace {

constexpr std::uint64_t largest_answer = 64 << 20;
constexpr std::size_t longest_reason = 300;

}  // namespace

world::WorkToken Connection::send(const char* method, const std::string& path, std::string body, Duration timeout,
                                  world::Effects& effects) {
  world::CallHttp call;
  call.token = next_token();
  call.method = method;
  call.url = config_.url + path;
  if (!config_.name_space.empty())
    call.url += (path.find('?') == std::string::npos ? "?ns=" : "&ns=") + escaped(config_.name_space);
  call.unix_socket = config_.unix_socket;
  if (!config_.token.empty()) call.headers["X-Consul-Token"] = {config_.token};
  if (!config_.auth.empty()) call.headers["Authorization"] = {"Basic " + describe::to_base64(config_.auth)};
  if (!body.empty()) call.headers["Content-Type"] = {"application/json"};
  call.body = std::move(body);
  call.tls = config_.tls;
  call.timeout = timeout;
  call.answer_limit = largest_answer;
  call.to_service = true;
  const world::WorkToken token = call.token;
  effects.push_back(std::move(call));
  return token;
}

std::string escaped(std::string_view text) { return base::url_escaped(text); }

std::string failure_of(const world::HttpAnswered& answer) {
  if (!answer.error.empty()) return answer.error;
  if (answer.status >= 200 && answer.status < 300) return {};
  return fmt::format("Unexpected response code: {} ({})", answer.status, answer.body.substr(0, longest_reason));
}

}  // namespace core::consul
