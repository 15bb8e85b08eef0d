// Simulates the engine's exec API, which runs commands inside containers.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "io-sim/engine/http.hpp"
#include "io-sim/host/command.hpp"

namespace io_sim::engine {

class Execs {
 public:
  Reply create(const Request& request, bool task_is_healthy);
  /// Returns the response chunks for a request to /exec/ID. `what` is the rest of the path, such as "/resize".
  std::vector<Reply> answer(const Request& request, const std::string& id, const std::string& what);
  /// Passes input to an attached command and returns the command's output.
  std::vector<Reply> take(const core::world::SendToEngine& input);

  void cancel(core::world::EngineCallId call) { attached_.erase(call); }
  /// Cancels and returns the calls that are still waiting for input.
  std::vector<core::world::EngineCallId> cancel_all();

 private:
  struct Exec {
    CommandResult command;
    bool tty = false;
    std::string framed(const std::string& output) const;
  };
  std::map<std::string, Exec> execs_;
  std::map<core::world::EngineCallId, Exec> attached_;
  std::uint64_t last_id_ = 0;
};

}  // namespace io_sim::engine
