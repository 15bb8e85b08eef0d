// Runs script checks and template change scripts inside a task's container.
#pragma once

#include <map>

#include "core/drivers/engine/api.hpp"

namespace core::drivers::engine {

class Execs {
 public:
  explicit Execs(Api& api) : api_(api) {}

  /// Runs `program` in the container and reports the result as a ProgramRan event.
  void run(Turn& turn, const std::string& container, world::RunProgram program);
  bool handle(Turn& turn, const Answer& answer);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  using Step = void (Execs::*)(Turn&, world::EngineCallId, const Answer&);
  struct Exec {
    world::RunProgram program;
    Step then = nullptr;
    Instant gives_up;
    std::string id;
    world::ProgramRan ran;
  };
  void ask(Turn& turn, Exec exec, world::CallEngine call, Step then);
  void on_made(Turn& turn, world::EngineCallId call, const Answer& answer);
  void on_ran(Turn& turn, world::EngineCallId call, const Answer& answer);
  void on_inspected(Turn& turn, world::EngineCallId call, const Answer& answer);
  void finish(Turn& turn, world::EngineCallId call, std::string error, world::ErrorCode code = {});

  Api& api_;
  std::map<world::EngineCallId, Exec> execs_;  // keyed by the ID of each exec's pending call
};

/// The stdout and stderr of a demultiplexed Docker stream.
struct Outputs {
  std::string output;
  std::string errors;
};
Outputs outputs_of(std::string_view frames);

}  // namespace core::drivers::engine
