// The active faults of external services, and their effect on each call.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "core/base/time.hpp"
#include "io-sim/choices.hpp"
#include "io-sim/network.hpp"
#include "io-sim/outside/services.hpp"

namespace io_sim {

struct Trouble {
  Service service;
  std::vector<NodeId> callers{};  // affected nodes; empty means all
  core::Duration least_delay{};
  core::Duration most_delay{};
  double fails = 0;         // fraction of calls that fail without effect
  double loses_answer = 0;  // fraction of calls that take effect but return an error
  double hangs = 0;         // fraction of calls that block until the fault ends
};

using TroubleId = std::uint64_t;

/// The outcome and delays chosen for one call.
struct Fate {
  enum class Kind { answered, fails, loses_answer, hangs };
  Kind kind = Kind::answered;
  core::Duration before{};  // delay before the service executes the call
  core::Duration after{};   // delay between execution and response
  TroubleId trouble = 0;    // 0 if no fault applies
};

class Troubles {
 public:
  TroubleId begin(Trouble trouble);
  /// Ends a fault and resumes its blocked calls. Does nothing if it has already ended.
  void end(TroubleId id);
  void end_all();

  /// Returns the newest fault that affects the caller, or 0.
  TroubleId find(Service service, NodeId caller) const;
  Fate draw(TroubleId id, Stream& chance) const;
  void when_over(TroubleId id, std::function<void()> go_on);

 private:
  struct Lasting {
    Trouble trouble;
    std::vector<std::function<void()>> hanging;
  };
  std::map<TroubleId, Lasting> lasting_;
  TroubleId last_ = 0;
};

}  // namespace io_sim
