#include "io-real/net/http/shop.hpp"

#include <chrono>
#include <string_view>

namespace io_real::net::http {

std::string HttpShop::too_many(const Peer& peer, const HttpRequest& request) {
  const std::string_view path = std::string_view(request.target).substr(0, request.target.find('?'));
  if (peer.is_here && path == limits.health_path) return {};
  const core::Instant now{std::chrono::steady_clock::now().time_since_epoch().count()};
  if (!peer.health_only && (!peer.address.is_set() || rate.take(peer.address.ip, now))) return {};
  // The agent hears of it, but not of each: a flood would reach it after all.
  if (now - told_of_limits >= std::chrono::seconds(1)) {
    told_of_limits = now;
    report(core::world::ConnectionRefused{
        core::world::Listener::http, peer.address,
        peer.health_only ? "too many connections from this address (limits.http_max_conns_per_client)"
                         : "too many requests per second (limits.http_max_requests_per_second)"});
  }
  return peer.health_only ? too_many_connections
                          : "Your IP is issuing too many requests, please rate limit your calls "
                            "(limits.http_max_requests_per_second)\n";
}

// What waits for its answer is kept by the agent, so it counts until then.
// Small bodies are never refused for the large ones: their number is bounded by that of the connections.
bool HttpShop::hold(BodyShare& share, std::size_t bytes) {
  (share.is_large ? large_body_bytes : body_bytes) -= share.bytes;
  share.is_large = bytes > limits.body_bytes;
  share.bytes = bytes;
  std::size_t& all = share.is_large ? large_body_bytes : body_bytes;
  all += bytes;
  return bytes <= limits.unannounced_body_bytes ||
         all <= (share.is_large ? limits.large_body.bytes : limits.bodies_bytes);
}

}  // namespace io_real::net::http
