#include "io-real/outgoing/calls.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "core/base/release.hpp"
#include "io-real/outgoing/redirects.hpp"

namespace io_real::outgoing {

namespace world = core::world;

Calls::Calls(boost::asio::io_context& loop, Deliver deliver, Proxies proxies)
    : loop_(loop),
      deliver_(std::move(deliver)),
      proxies_(std::move(proxies)),
      direct_(loop, [this](world::Event event) {
        auto* const answer = core::base::get_if<world::HttpAnswered>(&event);
        if (answer != nullptr && service_calls_.contains(answer->token)) return answered(std::move(*answer));
        deliver_(std::move(event));
      }) {}

void Calls::carry_out(const world::CallHttp& effect) {
  if (!effect.to_service) return direct_.carry_out(effect);
  world::CallHttp request = effect;
  // Some web firewalls reject requests without a User-Agent.
  request.headers.try_emplace("User-Agent", std::vector<std::string>{"Nomad/" NOMAD_VERSION});
  service_calls_[effect.token] = {request, std::chrono::steady_clock::now(), 0};
  send(request);
}

void Calls::carry_out(const world::EndWork& effect) {
  direct_.carry_out(effect);
  if (service_calls_.erase(effect.token) > 0 && curl_ && curl_->has_value()) curl_->value()->end(effect.token);
}

void Calls::send(const world::CallHttp& request) {
  if (!request.unix_socket.empty() || is_on_this_machine(request.url)) return direct_.carry_out(request);
  if (!curl_) curl_ = CurlCalls::open([this](world::HttpAnswered answer) { post(std::move(answer)); });
  std::string proxy = proxies_.of(request.url);
  if (curl_->has_value()) return curl_->value()->begin(request, std::move(proxy));
  if (proxy.empty()) return direct_.carry_out(request);
  post({.token = request.token,
        .error = "proxyconnect tcp: " + curl_->error(),
        .code = world::ErrorCode::not_connected});
}

void Calls::post(world::HttpAnswered answer) {
  boost::asio::post(loop_, [this, answer = std::move(answer)]() mutable { answered(std::move(answer)); });
}

void Calls::answered(world::HttpAnswered answer) {
  const auto found = service_calls_.find(answer.token);
  if (found == service_calls_.end()) return;
  ServiceCall& call = found->second;
  auto next = call.redirects < max_redirects ? redirected(call.request, answer) : std::nullopt;
  if (!next) {
    service_calls_.erase(found);
    return deliver_(std::move(answer));
  }
  const auto now = std::chrono::steady_clock::now();
  // Subtract the elapsed time, but keep at least 1 ms, because a timeout of zero means no limit.
  if (next->timeout > core::Duration{})
    next->timeout = std::max<core::Duration>(next->timeout - (now - call.sent), std::chrono::milliseconds(1));
  call = {std::move(*next), now, call.redirects + 1};
  send(call.request);
}

}  // namespace io_real::outgoing
