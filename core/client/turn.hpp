// What every part is given with an event: the time, chance, and where its effects and notices go. It holds no state of
// any part.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/client/client.hpp"
#include "core/client/notices.hpp"

namespace core::client {

struct Turn {
  Now now;
  Rng& rng;
  Effects& effects;
  world::Effects& out = effects.world;
  std::vector<Notice> notices{};  // that the parts have not heard yet

  void tell(Notice notice);
  void log(world::LogLevel level, std::string message, std::vector<world::LogField> fields = {},
           std::string module = "client");
};

/// The deadline of a part that has work left from this turn.
inline constexpr Instant at_once{};

}  // namespace core::client
