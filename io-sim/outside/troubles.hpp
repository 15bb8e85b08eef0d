// What is wrong with outside services at the moment, and what that means for one call.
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
  std::vector<NodeId> callers{};  // who is affected; empty: all
  core::Duration least_delay{};
  core::Duration most_delay{};
  double fails = 0;         // the share of calls that are refused, with nothing done
  double loses_answer = 0;  // ... that are carried out, and the caller gets an error
  double hangs = 0;         // ... that are carried out only when the trouble ends
};

using TroubleId = std::uint64_t;

/// What happens to one call.
struct Fate {
  enum class Kind { answered, fails, loses_answer, hangs };
  Kind kind = Kind::answered;
  core::Duration before{};  // until the service carries it out
  core::Duration after{};   // from then until the answer leaves
  TroubleId trouble = 0;    // 0: there is none
};

class Troubles {
 public:
  TroubleId begin(Trouble trouble);
  /// The calls that hang go on. One that has ended is left alone.
  void end(TroubleId id);
  void end_all();

  /// The newest one that affects the caller; 0: none.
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
