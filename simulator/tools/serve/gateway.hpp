// Passes HTTP requests to the agents of a run in the debugger, and moves the run's time.
//
// A read goes to a forked copy of the run, so it changes nothing. A write goes to the run itself. Blocking queries and
// event streams are reads that are repeated whenever time has moved.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "io-real/net/http/http_server.hpp"
#include "simulator/tools/debug/session.hpp"
#include "simulator/tools/serve/routes.hpp"

namespace simulator::serve {

class Gateway {
 public:
  using Wall = std::chrono::steady_clock;
  struct Config {
    std::vector<std::string> agents;
    std::string default_agent;  // empty: the leader
    bool has_acls = false;
    std::uint64_t speed = 1;  // virtual seconds in a real second
  };

  Gateway(debug::Session& session, io_real::net::http::HttpServer& server, Config config)
      : session_(session), server_(server), config_(std::move(config)) {}

  void handle(const core::world::Event& event);
  /// Moves time if it is running, and answers what is due. Call it at least once in each `tick_interval`.
  void tick();
  /// Carries out a command of the debugger, or `play` or `pause`.
  debug::Session::Outcome carry_out(const std::string& line);

  static constexpr std::chrono::milliseconds tick_interval{100};
  /// After a write, time runs until there has been no request for this long. Commands poll every 2 seconds at most.
  static constexpr std::chrono::seconds idle_timeout{3};

 private:
  enum class Clock { paused, follows_requests, playing };
  struct Open {
    RequestKind kind = RequestKind::read;
    UserRequest request;
    std::uint64_t index = 0;  // a blocking query waits for a higher one; a stream has sent this one
    Wall::time_point timeout = Wall::time_point::max();  // of a blocking query
    std::optional<std::int64_t> retry_until_ns{};
    bool has_sent_head = false;
  };

  void begin(const core::world::ApiRequested& request);
  // These return true if the request is finished.
  bool read(core::world::RequestId id, Open& open);
  bool send_events(core::world::RequestId id, Open& open, debug::ApiResponse response);
  void respond(core::world::RequestId id, debug::ApiResponse response);
  void respond_to_writes();
  void advance(Wall::duration elapsed);
  void end_open_requests();
  bool is_running() const;
  void announce_clock();

  debug::Session& session_;
  io_real::net::http::HttpServer& server_;
  Config config_;
  std::map<core::world::RequestId, Open> open_;  // limited by the server's limit on connections
  Clock clock_ = Clock::paused;
  bool was_running_ = false;
  Wall::time_point last_tick_ = Wall::now();
  Wall::time_point last_request_;
};

}  // namespace simulator::serve
