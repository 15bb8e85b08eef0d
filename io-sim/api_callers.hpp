// Tracks the open requests to one agent's HTTP API.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "core/world/process.hpp"
#include "core/world/world.hpp"

namespace io_sim {

struct ApiCaller {
  /// Receives the complete response, or nullopt if it was cut off or the agent died first.
  std::function<void(std::optional<core::world::ApiAnswered>)> done;
  /// If set, receives each streamed chunk or WebSocket message as it arrives, and `done` does not get that data.
  std::function<void(const std::string&)> on_part{};
  /// Called when the headers of a streamed response arrive.
  std::function<void(std::uint16_t status)> on_head{};
};

class ApiCallers {
 public:
  core::world::RequestId add(ApiCaller caller);
  /// Takes a large archive out of an added request, and offers it in parts, as the HTTP server does.
  void offer_body(core::world::ApiRequested& request);
  /// Returns what such a request sends after status 100 or an acknowledgement, if anything.
  std::optional<core::world::Event> continue_body(core::world::RequestId request, bool in_parts);
  void on(core::world::ApiAnswered& answered);
  /// Returns true if the caller consumed a chunk, which must be acknowledged to the agent.
  bool on(const core::world::ApiStreamed& streamed);
  /// Stops tracking the request. Returns false if it is no longer open.
  bool remove(core::world::RequestId request) { return open_.erase(request) > 0; }
  void agent_ended();

 private:
  struct Open {
    ApiCaller caller;
    core::world::ApiAnswered so_far{};
    std::optional<core::world::ApiRequested> unsent{};
  };
  std::map<core::world::RequestId, Open> open_;
  core::world::RequestId last_;
};

}  // namespace io_sim
