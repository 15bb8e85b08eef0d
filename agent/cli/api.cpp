#include "agent/cli/api.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "agent/cli/connections/server_list.hpp"
#include "agent/cli/output/columns.hpp"
#include "agent/cli/web_client.hpp"
#include "core/describe/json.hpp"

namespace agent::cli {
namespace {

std::expected<Json, ApiError> decoded(std::expected<std::string, ApiError> body) {
  if (!body) return std::unexpected(std::move(body.error()));
  if (trimmed(*body).empty()) return Json();
  auto value = parse_json(*body);
  if (!value) return std::unexpected(ApiError{200, "failed to decode the response: " + value.error()});
  return std::move(*value);
}

/// "Get", "Put": as Go's client names methods in errors.
std::string spoken(std::string_view method) {
  std::string out(method);
  for (std::size_t i = 1; i < out.size(); ++i) out[i] = static_cast<char>(out[i] - 'A' + 'a');
  return out;
}

}  // namespace

std::string url_escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
                       c == '_' || c == '.' || c == '~';
    if (plain) {
      out += c;
    } else {
      out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return out;
}

std::expected<Json, std::string> parse_json(std::string_view text) {
  boost::system::error_code error;
  auto value = boost::json::parse(boost::json::string_view(text.data(), text.size()), error, {}, {.max_depth = 100});
  if (error) return std::unexpected(error.message());
  return value;
}

std::expected<Json, ApiError> Api::get(std::string_view path, const Query& query) {
  return decoded(call("GET", path, query, nullptr, nullptr));
}
std::expected<Json, ApiError> Api::get_any(std::string_view path, std::initializer_list<std::uint16_t> statuses) {
  return decoded(call("GET", path, {}, nullptr, nullptr, statuses));
}
std::expected<Json, ApiError> Api::put(std::string_view path, const Query& query, const Json* body) {
  return decoded(call("PUT", path, query, body, nullptr));
}
std::expected<Json, ApiError> Api::post(std::string_view path, const Json& body) {
  return decoded(call("POST", path, {}, &body, nullptr));
}
std::expected<Json, ApiError> Api::put_bytes(std::string_view path, std::string body) {
  io_real::net::http::HttpCall raw{.body = std::move(body)};
  return decoded(call("PUT", path, {}, nullptr, nullptr, {}, &raw));
}

std::expected<Json, ApiError> Api::upload(std::string_view path, std::uint64_t size,
                                          decltype(io_real::net::http::HttpCall::read_body) read) {
  io_real::net::http::HttpCall raw{.body_size = size, .read_body = std::move(read)};
  return decoded(call("PUT", path, {}, nullptr, nullptr, {}, &raw));
}
std::expected<Json, ApiError> Api::remove(std::string_view path, const Query& query, const Json* body) {
  return decoded(call("DELETE", path, query, body, nullptr, {204}));
}
std::expected<std::string, ApiError> Api::bytes(std::string_view path, const Query& query) {
  return call("GET", path, query, nullptr, nullptr);
}

std::expected<void, ApiError> Api::stream(std::string_view path, const Query& query,
                                          std::function<bool(std::string_view)> on_chunk) {
  auto body = call("GET", path, query, nullptr, std::move(on_chunk));
  if (!body) return std::unexpected(std::move(body.error()));
  return {};
}

std::string Api::unix_socket() const {
  constexpr std::string_view scheme = "unix://";
  return options_.address.starts_with(scheme) ? options_.address.substr(scheme.size()) : "";
}

ServerList* Api::servers() const {
  return options_.servers && options_.servers->address() == options_.address ? options_.servers.get() : nullptr;
}

std::string Api::address_for(std::string_view target) const {
  std::string out = !unix_socket().empty()       ? "http://127.0.0.1"
                    : servers() == nullptr       ? options_.address
                    : target.starts_with("/v1/") ? servers()->address_for(io_, target)
                                                 : servers()->public_address(io_);
  if (out.ends_with('/')) out.pop_back();
  return out;
}

std::expected<io_real::net::http::HttpAnswer, std::string> Api::send(io_real::net::http::HttpCall& http) const {
  if (servers() == nullptr) return web_request(io_, http, options_.is_direct);
  const std::string first_url = http.url;
  bool has_passed_bytes = false;
  const auto on_chunk = http.on_chunk;
  if (on_chunk)
    http.on_chunk = [&](std::string_view bytes) {
      has_passed_bytes = true;
      return on_chunk(bytes);
    };
  auto answer = web_request(io_, http, options_.is_direct);
  http.on_chunk = on_chunk;
  servers()->note_result(io_, answer && answer->status < 500);
  // A call with a time limit has used it up.
  if (answer || http.method != "GET" || has_passed_bytes || http.timeout != core::Duration{}) return answer;
  const std::string target = first_url.substr(first_url.find('/', sizeof "https://"));
  std::string elsewhere = address_for(target) + target;
  if (elsewhere == first_url) return answer;
  http.url = std::move(elsewhere);
  return web_request(io_, http, options_.is_direct);
}

std::string Api::url_of(std::string_view path, const Query& query) const {
  Query all = query;
  if (!options_.region.empty()) all.try_emplace("region", options_.region);
  if (!options_.name_space.empty()) all.try_emplace("namespace", options_.name_space);
  std::string url(path);
  char separator = path.contains('?') ? '&' : '?';
  for (const auto& [name, value] : all) {
    url += separator + name + '=' + url_escaped(value);
    separator = '&';
  }
  return address_for(url) + url;
}

std::map<std::string, std::string> Api::credentials() const {
  std::map<std::string, std::string> headers;
  // A token that was read from a file may bring its line end along.
  const std::string token = options_.token.substr(0, options_.token.find_last_not_of("\r\n") + 1);
  if (!token.empty()) headers["X-Nomad-Token"] = token;
  if (!options_.csi_secrets.empty()) headers["X-Nomad-CSI-Secrets"] = options_.csi_secrets;
  if (!options_.basic_auth.empty())
    headers["Authorization"] = "Basic " + core::describe::to_base64(options_.basic_auth);
  return headers;
}

io_real::net::http::HttpCall Api::by_hand(std::string method, std::string url) const {
  io_real::net::http::HttpCall out{.method = std::move(method), .url = std::move(url)};
  out.unix_socket = unix_socket();
  out.headers = credentials();
  out.tls = options_.tls;
  out.timeout = options_.patience;
  if (!options_.is_direct && out.unix_socket.empty()) out.proxy = proxy_for(io_, out.url);
  return out;
}

io_real::net::http::WebSocketCall Api::websocket(std::string_view path, const Query& query) const {
  auto http = by_hand("GET", url_of(path, query));
  http.headers["User-Agent"] = user_agent();
  return {
      .url = http.url, .unix_socket = http.unix_socket, .tls = http.tls, .headers = http.headers, .proxy = http.proxy};
}

std::expected<std::string, ApiError> Api::call(std::string_view method, std::string_view path, const Query& query,
                                               const Json* body, std::function<bool(std::string_view)> on_chunk,
                                               std::initializer_list<std::uint16_t> statuses,
                                               io_real::net::http::HttpCall* raw) {
  io_real::net::http::HttpCall http = by_hand(std::string(method), url_of(path, query));
  if (body) {
    http.headers["Content-Type"] = "application/json";
    http.body = boost::json::serialize(*body);
  }
  if (raw) {
    http.headers["Content-Type"] = "application/octet-stream";
    http.body = std::move(raw->body);
    http.body_size = raw->body_size;
    http.read_body = std::move(raw->read_body);
  }
  http.on_chunk = std::move(on_chunk);
  auto answer = send(http);
  const std::string of_servers = servers() != nullptr && (!answer || answer->status == 500) ? servers()->advice() : "";
  if (!answer) {
    return std::unexpected(ApiError{
        0, fmt::format("{} \"{}\": {}{}", spoken(method), http.url, answer.error(), options_.advice + of_servers)});
  }
  if (answer->status != 200 && std::find(statuses.begin(), statuses.end(), answer->status) == statuses.end()) {
    const auto why = fmt::format("Unexpected response code: {} ({}){}", answer->status, trimmed(answer->body),
                                 answer->status == 400 ? options_.advice : of_servers);
    return std::unexpected(ApiError{answer->status, why, std::move(answer->body)});
  }
  if (query.contains("per_page")) next_token_ = answer->headers["x-nomad-nexttoken"];
  return std::move(answer->body);
}

}  // namespace agent::cli
