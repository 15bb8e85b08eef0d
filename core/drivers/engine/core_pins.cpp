#include "core/drivers/engine/core_pins.hpp"

#include <algorithm>
#include <utility>

namespace core::drivers::engine {

void CorePins::pin(Turn& turn, const world::TaskKey& key, const std::string& container, const std::string& had,
                   std::string wanted) {
  const auto found = pins_.find(key);
  const bool is_known = found != pins_.end() && found->second.container == container;
  if (!is_known && had == wanted) return;
  Pin& pin = is_known ? found->second : pins_[key] = {container, had};
  pin.wanted = std::move(wanted);
  // Send one request at a time, so that updates cannot be applied out of order.
  if (pin.call.value == 0 && pin.wanted != pin.asked) ask(turn, pin);
}

void CorePins::ask(Turn& turn, Pin& pin) {
  pin.asked = pin.wanted;
  pin.retry_at = Instant::never();
  pin.call = api_.send(dialect_.set_cores(api_, pin.container, pin.wanted), turn);
}

bool CorePins::handle(Turn& turn, const Answer& answer) {
  const auto found = std::ranges::find(pins_, answer.call, [](const auto& each) { return each.second.call; });
  if (found == pins_.end()) return false;
  Pin& pin = found->second;
  pin.call = {};
  if (!succeeded(answer) && passes(answer)) {
    pin.retry_at = turn.now.instant + backoff(++pin.attempts);
    return true;
  }
  pin.attempts = 0;
  const bool has_ended = answer.status == 404 || answer.status == 409;
  if (!succeeded(answer) && !has_ended)
    turn.out.news.emplace_back(
        Said{found->first, "The task's CPU core pinning is not enforced: " + reason(answer), {}});
  if (pin.wanted != pin.asked) ask(turn, pin);
  return true;
}

void CorePins::wake(Turn& turn) {
  for (auto& [key, pin] : pins_)
    if (pin.retry_at <= turn.now.instant) ask(turn, pin);
}

Instant CorePins::deadline() const {
  Instant next = Instant::never();
  for (const auto& [key, pin] : pins_) next = std::min(next, pin.retry_at);
  return next;
}

}  // namespace core::drivers::engine
