// Those who have sent a request to one agent's HTTP API, until it has answered in full.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "core/world/process.hpp"

namespace io_sim {

struct ApiCaller {
  /// Gets the whole answer, or nothing when the agent died first.
  std::function<void(std::optional<core::world::ApiAnswered>)> done;
  /// If it is set, it gets each part of a streamed answer or message of a websocket as it comes, and `done` does not.
  std::function<void(const std::string&)> on_part{};
  /// The head of a streamed answer has come.
  std::function<void(std::uint16_t status)> on_head{};
};

class ApiCallers {
 public:
  core::world::RequestId add(ApiCaller caller);
  void on(core::world::ApiAnswered& answered);
  /// True: the caller took a part, which the agent wants to hear.
  bool on(const core::world::ApiStreamed& streamed);
  /// False: it had been answered.
  bool remove(core::world::RequestId request) { return open_.erase(request) > 0; }
  void agent_ended();

 private:
  struct Open {
    ApiCaller caller;
    core::world::ApiAnswered so_far{};
  };
  std::map<core::world::RequestId, Open> open_;
  core::world::RequestId last_;
};

}  // namespace io_sim
