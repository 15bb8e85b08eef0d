// The agent's HTTP API as the commands use it: one call, JSON in and out, errors in Nomad's words.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "agent/cli/json.hpp"
#include "agent/cli/streams.hpp"
#include "core/base/time.hpp"

namespace agent::cli {

class ServerList;

/// Whom to ask, and as whom.
struct ApiOptions {
  std::string address = "http://127.0.0.1:4646";
  std::string region;
  std::string name_space;
  std::string token;
  std::string basic_auth;      // "user:password"
  core::world::ClientTls tls;  // where the address begins with https://
  core::Duration patience{};   // with each call; zero: for ever
  std::string csi_secrets{};   // "key=value,key=value"
  /// Of a named connection: the servers that may answer in place of its address.
  std::shared_ptr<ServerList> servers{};
  std::string advice{};  // added to the error if the agent cannot be reached or rejects the protocol
  /// Ignores HTTP_PROXY and HTTPS_PROXY. Members of a cluster must reach each other without a proxy.
  bool is_direct = false;
};

struct ApiError {
  std::uint16_t status = 0;  // 0: no answer came
  std::string text;          // "Unexpected response code: 404 (job not found)"
  std::string body{};        // that came with the status
};

using Query = std::map<std::string, std::string>;

class Api {
 public:
  Api(Streams& io, ApiOptions options) : io_(io), options_(std::move(options)) {}

  std::expected<Json, ApiError> get(std::string_view path, const Query& query = {});
  /// The same where the body counts with these statuses too.
  std::expected<Json, ApiError> get_any(std::string_view path, std::initializer_list<std::uint16_t> statuses);
  std::expected<Json, ApiError> put(std::string_view path, const Query& query = {}, const Json* body = nullptr);
  /// For the routes at which HashiCorp's Nomad refuses PUT.
  std::expected<Json, ApiError> post(std::string_view path, const Json& body);
  /// Sends bytes that are no JSON.
  std::expected<Json, ApiError> put_bytes(std::string_view path, std::string body);
  /// The same for bytes that are not in memory.
  std::expected<Json, ApiError> upload(std::string_view path, std::uint64_t size,
                                       decltype(io_real::net::http::HttpCall::read_body) read);
  std::expected<Json, ApiError> remove(std::string_view path, const Query& query = {}, const Json* body = nullptr);
  /// The body as bytes.
  std::expected<std::string, ApiError> bytes(std::string_view path, const Query& query);
  /// The body as it comes, until it ends or `on_chunk` says false.
  std::expected<void, ApiError> stream(std::string_view path, const Query& query,
                                       std::function<bool(std::string_view)> on_chunk);

  /// A call that is made by hand: with the credentials, and no body yet.
  io_real::net::http::HttpCall by_hand(std::string method, std::string url) const;
  /// A websocket to be talked over: to whom, and as whom.
  io_real::net::http::WebSocketCall websocket(std::string_view path, const Query& query) const;

  /// Sends a call that by_hand() has made. Only a GET is ever repeated, on another server of the connection.
  std::expected<io_real::net::http::HttpAnswer, std::string> send(io_real::net::http::HttpCall& http) const;

  /// The address for a request to `target`, a path with its query. With a connection, this may look for a server.
  std::string address_for(std::string_view target) const;
  /// With the region and the namespace.
  std::string url_of(std::string_view path, const Query& query) const;
  /// Where the last list that was asked for in pages goes on; empty: it is complete.
  const std::string& next_token() const { return next_token_; }

  ApiOptions& options() { return options_; }

 private:
  std::expected<std::string, ApiError> call(std::string_view method, std::string_view path, const Query& query,
                                            const Json* body, std::function<bool(std::string_view)> on_chunk,
                                            std::initializer_list<std::uint16_t> statuses = {},
                                            io_real::net::http::HttpCall* raw = nullptr);
  /// Of an address such as "unix:///secrets/api.sock", which tasks have; "" for others.
  std::string unix_socket() const;
  std::map<std::string, std::string> credentials() const;
  /// Null without a connection, and after `address` was changed to name one agent.
  ServerList* servers() const;
  Streams& io_;
  ApiOptions options_;
  std::string next_token_;
};

/// Everything but letters, digits and -_.~ as %XX: one segment of a path, or a query value.
std::string url_escaped(std::string_view text);

/// JSON of bounded depth, or nothing.
std::expected<Json, std::string> parse_json(std::string_view text);

}  // namespace agent::cli
