// Functions of core_consul that only programs of earlier releases call.
#include "core/consul/questions.hpp"

namespace core::consul {

std::optional<std::vector<world::TaskKey>> Questions::answered(Now now, const world::HttpAnswered& answer, Rng& rng,
                                                               world::Effects& effects) {
  const auto asked = answered_by(answer.token);
  auto changed = answered(now, answer, rng);
  if (!changed || !asked->second.failures.any()) return changed;
  // This caller learns of a failure from the log, and its tasks are not notified.
  if (const base::Failures& failed = asked->second.failures; failed.is_news())
    effects.emplace_back(
        world::Logged{world::LogLevel::warn, "consul", "a template's query failed", {{"error", failed.text()}}});
  return std::vector<world::TaskKey>{};
}

}  // namespace core::consul
