// Implements sleeps, HTTP requests and WebSocket sessions for one operator command, which runs on its own fiber.
#pragma once

#include <deque>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agent/cli/streams.hpp"
#include "io-sim/world.hpp"
#include "simulator/worlds/cluster/fiber.hpp"

namespace simulator {

class Terminal {
 public:
  /// `go_on` resumes the command's fiber, unless the command has ended meanwhile. At `streams_end`, responses that have
  /// begun end as if they were complete.
  Terminal(io_sim::World& world, io_sim::NodeId node, core::Duration patience, std::function<void()> go_on,
           std::optional<io_sim::TrueTime> streams_end = {})
      : world_(world), node_(node), timeout_(patience), streams_end_(streams_end), go_on_(std::move(go_on)) {}

  // These methods run on the command's fiber and block it until the simulation delivers the result.
  void sleep(Fiber& fiber, core::Duration time);
  std::expected<io_real::net::http::HttpAnswer, std::string> http(Fiber& fiber,
                                                                  const io_real::net::http::HttpCall& call);
  std::expected<io_real::net::http::WebSocketClosed, std::string> talk(Fiber& fiber,
                                                                       const io_real::net::http::WebSocketCall& call);

 private:
  struct Exchange {
    core::world::RequestId request;
    std::uint64_t life = 0;  // identifies the agent process that received the request; changes on restart
    std::uint16_t status = 0;
    std::deque<std::string> parts;
    std::optional<std::expected<core::world::ApiAnswered, std::string>> end;
    bool is_awaited = false;  // the command is blocked on this exchange
  };
  using Shared = std::shared_ptr<Exchange>;

  Shared open(core::world::ApiRequested request);
  void wait_for_news(Fiber& fiber, const Shared& exchange);
  void hang_up(const Exchange& exchange);

  io_sim::World& world_;
  io_sim::NodeId node_;
  core::Duration timeout_;  // how long to wait for the start of a response
  std::optional<io_sim::TrueTime> streams_end_;
  std::function<void()> go_on_;
};

}  // namespace simulator
