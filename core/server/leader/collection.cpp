#include "core/server/leader/collection.hpp"

#include <string>
#include <utility>

#include "core/server/leader/garbage.hpp"

namespace core::server {

void Collection::wake(Now now, Effects& effects) {
  if (look_at_ > now.instant) return;
  const GarbageConfig& config = leader_.config().garbage;
  look_at_ = now.instant + config.interval;
  const bool is_authoritative = leader_.config().replication.from.empty();
  if (state::DeleteRows tokens = ended_tokens(leader_.state(), now.wall, config.tokens, is_authoritative);
      !tokens.rows.empty())
    leader_.propose(now, std::move(tokens), {.then = [](Now, const Outcome&, Effects&) {}}, effects);
  state::DeleteEvals garbage = garbage_of(leader_.state(), now.wall, config);
  const std::size_t size = size_of(garbage);
  if (size == 0) return;
  log(effects, world::LogLevel::debug, "nomad", "collecting garbage",
      {{"evals", std::to_string(garbage.eval_ids.size())},
       {"allocs", std::to_string(garbage.alloc_ids.size())},
       {"jobs", std::to_string(garbage.jobs.size())},
       {"deployments", std::to_string(garbage.deployment_ids.size())},
       {"nodes", std::to_string(garbage.node_ids.size())}});
  const auto then = [this, size](Now at, const Outcome& outcome, Effects&) {
    // There may be more garbage than fits in one log entry.
    if (outcome.is_applied() && size >= max_garbage_an_entry) look_at_ = at.instant;
  };
  leader_.propose(now, std::move(garbage), {.then = then}, effects);
}

}  // namespace core::server
