#include "core/server/leader/collection.hpp"

#include <memory>
#include <string>
#include <utility>

#include "core/server/leader/garbage.hpp"

namespace core::server {
namespace {

constexpr std::size_t max_rows_searched_on_loop = 2'000;

class GarbageSearch final : public world::Work {
 public:
  GarbageSearch(state::State state, WallTime now, const GarbageConfig& config)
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

struct CollectionNotes {
  std::optional<Instant> next;
  std::shared_ptr<GarbageSearch> search;
};

}  // namespace

// As for a collection on request, apply() keeps what has come into use again since the search.
Decision Collection::decide(Now now, const std::string& key, Memory& memory) {
  const GarbageConfig& config = leader().config().garbage;
  auto& [next, search] = memory.as<CollectionNotes>();
  if (!next || !failure_of(key).error.empty()) next = now.instant + config.interval;
  if (now.instant < *next) return {.again = *next};
  const std::size_t rows = state().job_count() + state().eval_count() + state().alloc_count() + state().node_count();
  if (search == nullptr && rows > max_rows_searched_on_loop) {
    search = std::make_shared<GarbageSearch>(state(), now.wall, config);
    return {.computation = world::Compute{.label = "find garbage", .work = search}};
  }
  auto garbage = search != nullptr ? std::exchange(search, nullptr)->take() : garbage_of(state(), now.wall, config);
  // There may be more garbage than fits in one log entry.
  if (size_of(garbage) < max_garbage_an_entry) next = now.instant + config.interval;
  Decision out{.again = *next};
  auto tokens = ended_tokens(state(), now.wall, config.tokens, leader().config().replication.from.empty());
  if (!tokens.rows.empty()) out.commands.emplace_back(std::move(tokens));
  if (size_of(garbage) == 0) return out;
  out.notes = {{world::LogLevel::debug,
                "nomad",
                "collecting garbage",
                {{"evals", std::to_string(garbage.eval_ids.size())},
                 {"allocs", std::to_string(garbage.alloc_ids.size())},
                 {"jobs", std::to_string(garbage.jobs.size())},
                 {"deployments", std::to_string(garbage.deployment_ids.size())},
                 {"nodes", std::to_string(garbage.node_ids.size())}}}};
  out.commands.emplace_back(std::move(garbage));
  return out;
}

}  // namespace core::server
