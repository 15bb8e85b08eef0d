// The context that each client part receives along with an event: the time, the random generator, and the outputs for
// effects and notices. It does not hold any part's state.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/client/client.hpp"
#include "core/client/notices.hpp"
#include "core/parts/hooks.hpp"

namespace core::client {

struct Turn {
  Now now;
  Rng& rng;
  Effects& effects;
  world::Effects& out = effects.world;
  std::vector<Notice> notices{};  // not yet delivered to the parts

  void tell(Notice notice);
  void log(world::LogLevel level, std::string message, std::vector<world::LogField> fields = {},
           std::string module = "client");
};

/// A deadline in the past. A part returns it to be woken immediately when it still has work to do.
inline constexpr Instant at_once{};

}  // namespace core::client
