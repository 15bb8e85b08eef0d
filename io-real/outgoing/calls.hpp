// Executes core's HTTP and TCP calls (core/world/calls.hpp). A call with `to_service` follows redirects and uses the
// proxy from the environment. README.md describes how the transport is chosen.
#pragma once

#include <chrono>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "io-real/net/http/calls.hpp"
#include "io-real/outgoing/curl_calls.hpp"
#include "io-real/outgoing/proxies.hpp"

namespace io_real::outgoing {

class Calls {
 public:
  /// Called on the loop's thread, never from within carry_out.
  using Deliver = net::http::Calls::Deliver;

  /// `loop` must outlive this object and must not run after it is destroyed. All calls must be made on the loop's
  /// thread.
  Calls(boost::asio::io_context& loop, Deliver deliver, Proxies proxies = Proxies::from_environment());

  void carry_out(const core::world::CallHttp& effect);
  void carry_out(const core::world::ConnectTcp& effect) { direct_.carry_out(effect); }
  /// Cancels the call. Unknown tokens are ignored.
  void carry_out(const core::world::EndWork& effect);

 private:
  struct ServiceCall {
    core::world::CallHttp request;  // replaced each time a redirect is followed
    std::chrono::steady_clock::time_point sent;
    int redirects = 0;
  };
  void send(const core::world::CallHttp& request);
  /// Passes the answer to the loop's thread, which drops it if the call has already ended. Thread-safe.
  void post(core::world::HttpAnswered answer);
  void answered(core::world::HttpAnswered answer);

  boost::asio::io_context& loop_;
  Deliver deliver_;
  Proxies proxies_;
  std::map<core::world::WorkToken, ServiceCall> service_calls_;
  net::http::Calls direct_;
  std::optional<std::expected<std::unique_ptr<CurlCalls>, std::string>> curl_;  // created on first use
};

}  // namespace io_real::outgoing
