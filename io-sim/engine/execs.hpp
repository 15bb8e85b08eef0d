// Commands inside of simulated containers.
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
  /// The pieces of the answer to /exec/ID/WHAT.
  std::vector<Reply> answer(const Request& request, const std::string& id, const std::string& what);
  /// What comes back for input.
  std::vector<Reply> take(const core::world::SendToEngine& input);

  void cancel(core::world::EngineCallId call) { attached_.erase(call); }
  /// The calls that wait for the end of their input.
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
