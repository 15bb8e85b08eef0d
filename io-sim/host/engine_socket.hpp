// The connection from an agent to its host's container engine. The engine may be missing, down, slow to start or
// frozen. Registry faults apply to image pulls, and engine faults apply to all other calls.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "core/world/engine.hpp"
#include "io-sim/engine.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/tasks.hpp"

namespace io_sim {

class EngineSocket {
 public:
  EngineSocket(AgentLink& link, Tasks& tasks) : link_(link), tasks_(tasks) {}

  void on(const core::world::CallEngine& call);
  void on(const core::world::SendToEngine& input);
  void on(const core::world::EndEngineCall& end);
  void on(const core::world::CollectContainerLogs& collect);
  void agent_ended();

  Engine& install(Engine::Traits traits);
  /// Null if the machine has no engine.
  Engine* engine() const { return engine_.get(); }
  void stop(Engine::Ending how);
  void start();
  /// A frozen engine accepts connections but does not respond. Its containers keep running.
  void freeze();
  void thaw();
  /// Call when the machine boots. The engine starts after `starts_in`.
  void boot();
  void replace();
  void kill_for_memory(const std::string& container);

 private:
  struct Open {
    core::Duration patience{};
    Fate fate{};
    bool heard = false;  // part of the response has been delivered
  };

  void arrive(core::world::CallEngine call, std::uint64_t life);
  void time_out(core::world::EngineCallId call, core::Duration patience, std::function<bool(const Open&)> is_silent);
  void advance();
  void pass_on(core::world::EngineAnswered answered);
  void deliver(core::world::EngineAnswered answered);

  AgentLink& link_;
  Tasks& tasks_;
  std::unique_ptr<Engine> engine_;
  std::map<core::world::EngineCallId, Open> open_;  // calls of the current agent process
  TrueTime wakes_at_ = TrueTime::never();
  std::uint64_t stops_ = 0;
  bool frozen_ = false;
  std::vector<std::function<void()>> while_frozen_;  // requests and answers queued while frozen, in order
};

}  // namespace io_sim
