#include "core/server/leader/collection.hpp"

#include <string>
#include <utility>

#include "core/server/leader/garbage.hpp"

namespace core::server {
namespace {

constexpr std::size_t max_rows_searched_on_loop = 2'000;

}  // namespace

class Collection::Search final : public world::Work {
 public:
  Search(state::State state, WallTime now, const GarbageConfig& config)
      : state_(std::move(state)), now_(now), config_(config) {}
  void run() override {
    garbage_ = garbage_of(state_, now_, config_);
    state_ = {};  // here, because it may hold the last reference to many rows
  }
  state::DeleteEvals take() { return std::move(garbage_); }

 private:
  state::State state_;
  WallTime now_;
  GarbageConfig config_;
  state::DeleteEvals garbage_;
};

void Collection::wake(Now now, Effects& effects) {
  if (deadline() > now.instant) return;
  const GarbageConfig& config = leader_.config().garbage;
  look_at_ = now.instant + config.interval;
  const bool is_authoritative = leader_.config().replication.from.empty();
  if (state::DeleteRows tokens = ended_tokens(leader_.state(), now.wall, config.tokens, is_authoritative);
      !tokens.rows.empty())
    leader_.propose(now, std::move(tokens), {.then = [](Now, const Outcome&, Effects&) {}}, effects);
  const state::State& state = leader_.state();
  if (state.job_count() + state.eval_count() + state.alloc_count() + state.node_count() <= max_rows_searched_on_loop)
    return remove(now, garbage_of(state, now.wall, config), effects);
  search_ = std::make_shared<Search>(state, now.wall, config);
  token_ = leader_.next_computation();
  effects.world.push_back(world::Compute{token_, "find garbage", search_});
}

// As for a collection on request, apply() keeps what has come into use again since the search.
bool Collection::computed(Now now, world::ComputeToken token, Effects& effects) {
  if (search_ == nullptr || token != token_) return false;
  remove(now, std::exchange(search_, nullptr)->take(), effects);
  return true;
}

void Collection::remove(Now now, state::DeleteEvals garbage, Effects& effects) {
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
