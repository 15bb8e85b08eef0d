#include "simulator/worlds/cluster/terminal.hpp"

#include <utility>

#include "core/base/text.hpp"

namespace simulator {
namespace {

namespace web = io_real::net::http;

constexpr std::uint16_t switching_protocols = 101;

core::world::ApiRequested request_of(std::string method, const std::string& url,
                                     const std::map<std::string, std::string>& headers, std::string body) {
  const auto scheme = url.find("://");
  const auto path = url.find('/', scheme == std::string::npos ? 0 : scheme + 3);
  core::world::ApiRequested out{
      {}, std::move(method), path == std::string::npos ? "/" : url.substr(path), {}, std::move(body)};
  for (const auto& [name, value] : headers) out.headers[core::base::lower_case(name)] = value;
  return out;
}

}  // namespace

void Terminal::sleep(Fiber& fiber, core::Duration time) {
  world_.at(world_.now() + time, go_on_);
  fiber.wait();
}

Terminal::Shared Terminal::open(core::world::ApiRequested request) {
  auto exchange = std::make_shared<Exchange>();
  if (!world_.is_up(node_)) {
    exchange->end = std::unexpected("dial tcp " + world_.address(node_, io_sim::World::http_port).text() +
                                    ": connect: connection refused");
    return exchange;
  }
  // The callbacks below may run after the terminal is destroyed, so they do not capture `this`.
  const auto tell = [exchange, &world = world_, go_on = go_on_] {
    if (std::exchange(exchange->is_awaited, false)) world.at(world.now(), go_on);
  };
  world_.at(world_.now() + timeout_, [exchange, tell] {
    if (exchange->status != 0 || exchange->end) return;
    exchange->end = std::unexpected("context deadline exceeded (Client.Timeout exceeded while awaiting headers)");
    tell();
  });
  if (streams_end_ && *streams_end_ > world_.now())
    world_.at(*streams_end_, [exchange, tell] {
      if (exchange->status == 0 || exchange->end) return;
      exchange->end = core::world::ApiAnswered{};
      (*exchange->end)->status = exchange->status;
      tell();
    });
  io_sim::ApiCaller caller;
  caller.on_head = [exchange, tell](std::uint16_t status) {
    exchange->status = status;
    tell();
  };
  caller.on_part = [exchange, tell](const std::string& part) {
    exchange->parts.push_back(part);
    tell();
  };
  caller.done = [exchange, tell](std::optional<core::world::ApiAnswered> answer) {
    if (exchange->end) return;
    if (answer)
      exchange->end = std::move(*answer);
    else
      exchange->end = std::unexpected("EOF");
    tell();
  };
  exchange->life = world_.life(node_);
  exchange->request = world_.open(node_, std::move(request), std::move(caller));
  return exchange;
}

void Terminal::wait_for_news(Fiber& fiber, const Shared& exchange) {
  if (exchange->end || !exchange->parts.empty()) return;
  exchange->is_awaited = true;
  fiber.wait();
}

void Terminal::hang_up(const Exchange& exchange) {
  if (exchange.life == world_.life(node_)) world_.hang_up(node_, exchange.request);
}

std::expected<web::HttpAnswer, std::string> Terminal::http(Fiber& fiber, const web::HttpCall& call) {
  const Shared exchange = open(request_of(call.method, call.url, call.headers, call.body));
  web::HttpAnswer out;
  const auto take = [&](const std::string& part) {
    if (call.on_chunk && out.status == 200) return part.empty() || call.on_chunk(part);
    out.body += part;
    return true;
  };
  bool wants_more = true;
  while (wants_more && !(exchange->end && exchange->parts.empty())) {
    wait_for_news(fiber, exchange);
    out.status = exchange->status;
    for (const std::string& part : std::exchange(exchange->parts, {})) wants_more = wants_more && take(part);
  }
  hang_up(*exchange);
  if (!wants_more || !exchange->end) return out;
  const auto& end = *exchange->end;
  if (!end) return std::unexpected(end.error());
  out.status = end->status;
  take(end->body);
  return out;
}

std::expected<web::WebSocketClosed, std::string> Terminal::talk(Fiber& fiber, const web::WebSocketCall& call) {
  core::world::ApiRequested request = request_of("GET", call.url, call.headers, "");
  request.headers.insert({{"connection", "Upgrade"}, {"upgrade", "websocket"}, {"sec-websocket-key", "simulated"}});
  const Shared exchange = open(std::move(request));
  bool is_open = false;
  while (!(exchange->end && exchange->parts.empty())) {
    wait_for_news(fiber, exchange);
    if (exchange->status == switching_protocols && !std::exchange(is_open, true))
      call.opened([this, exchange](std::string message) {
        if (!exchange->end) world_.say(node_, exchange->request, std::move(message));
      });
    for (const std::string& message : std::exchange(exchange->parts, {})) call.on_message(message);
  }
  hang_up(*exchange);
  const auto end = exchange->end.value_or(std::unexpected("EOF"));
  if (!end) return std::unexpected(end.error());
  if (end->status != switching_protocols) return std::unexpected(std::to_string(end->status) + " (" + end->body + ")");
  if (end->body.size() < 2) return web::WebSocketClosed{};
  // A close frame holds a big-endian status code followed by the reason.
  const auto byte = [&](std::size_t at) { return static_cast<unsigned>(static_cast<unsigned char>(end->body[at])); };
  return web::WebSocketClosed{static_cast<std::uint16_t>(byte(0) << 8U | byte(1)), end->body.substr(2)};
}

}  // namespace simulator
