#include "core/client/task/steps/artifacts.hpp"

#include <algorithm>
#include <iterator>
#include <optional>

#include <fmt/format.h>

#include "core/artifact/url.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/hash.hpp"

namespace core::client {
namespace {

constexpr std::size_t at_once = 3;

// Names an artifact by all that its block says.
std::string name_of(const model::Artifact& artifact) { return fmt::format("{:016x}", describe::hash_of(artifact)); }

// Whoever may look at an allocation reads it: passwords and tokens stay out.
std::string failure_text(const model::Artifact& failed, std::string_view why) {
  return fmt::format("failed to download artifact \"{}\": {}", artifact::redacted(failed.getter_source), why);
}

class Artifacts final : public Step {
 public:
  explicit Artifacts(StoredStep stored) : fetched_(std::move(stored)) {}

  void begin(StepTurn& turn) override {
    calls_.cancel_all();
    open_ = 0;
    failure_.reset();
    next_ = 0;
    const auto& all = turn.place.task.artifacts;
    if (std::ranges::any_of(all, [&](const model::Artifact& one) { return !fetched_.contains(name_of(one)); }))
      turn.news.emplace_back(StepNoted{task_event::downloading_artifacts()});
    go_on(turn);
  }

  void stop(StepTurn&) override { calls_.cancel_all(); }

  // What lies in memory is gone when the machine was started anew.
  StoredStep stored() const override {
    std::set<std::string> out;
    std::ranges::set_difference(fetched_, passing_, std::inserter(out, out.end()));
    return out;
  }

 private:
  void fetched(StepTurn& turn, std::size_t index, const world::ArtifactFetched& answer) {
    const model::Artifact& artifact = turn.place.task.artifacts[index];
    if (answer.error.empty()) {
      fetched_.insert(name_of(artifact));
      if (lies_in_memory(turn, artifact)) passing_.insert(name_of(artifact));
    } else if (!failure_) {
      failure_ = StepFailed{task_event::failed_artifact(failure_text(artifact, answer.error)), answer.recoverable};
    }
    --open_;
    go_on(turn);
  }

  // After a failure those under way are waited for: what they bring need not be fetched again.
  void go_on(StepTurn& turn) {
    const auto& all = turn.place.task.artifacts;
    while (!failure_ && open_ < at_once && next_ < all.size()) {
      const std::size_t index = next_++;
      if (!fetched_.contains(name_of(all[index]))) fetch(turn, index);
    }
    if (open_ > 0) return;
    if (failure_)
      turn.news.emplace_back(*std::exchange(failure_, std::nullopt));
    else
      turn.news.emplace_back(StepDone{});
  }

  void fetch(StepTurn& turn, std::size_t index) {
    const model::Artifact& artifact = turn.place.task.artifacts[index];
    const TaskEnv& env = turn.prepared.env;
    const auto destination = path_in_alloc(turn.place, artifact.relative_dest, false);
    if (!destination) {
      const std::string why = fmt::format("destination \"{}\" lies outside the allocation", artifact.relative_dest);
      failure_ = StepFailed{task_event::failed_artifact(failure_text(artifact, why)), false};
      return;
    }
    world::FetchArtifact fetch;
    fetch.key = turn.key();
    fetch.source = env.interpolate(artifact.getter_source);
    for (const auto& [name, value] : artifact.getter_options) fetch.options[name] = env.interpolate(value);
    for (const auto& [name, value] : artifact.getter_headers) fetch.headers[name] = env.interpolate(value);
    fetch.mode = artifact.getter_mode.empty() ? "any" : artifact.getter_mode;
    fetch.destination = *destination;
    fetch.insecure = artifact.getter_insecure;
    if (artifact.chown) fetch.owner = turn.place.task.user;
    fetch.limits = turn.config.artifacts;
    ++open_;
    calls_.send<world::ArtifactFetched>(
        turn, std::move(fetch), "an artifact",
        [this, index](StepTurn& next, const world::ArtifactFetched& answer) { fetched(next, index, answer); });
  }

  static bool lies_in_memory(const StepTurn& turn, const model::Artifact& artifact) {
    const auto path = path_in_alloc(turn.place, artifact.relative_dest, false);
    return path && (*path + '/').starts_with(turn.place.task.name + "/secrets/");
  }

  std::set<std::string> fetched_;
  std::set<std::string> passing_;  // those of them that are fetched again by a later life of the agent
  StepCalls calls_;
  std::size_t open_ = 0;
  std::size_t next_ = 0;
  std::optional<StepFailed> failure_;
};

}  // namespace

std::unique_ptr<Step> make_artifacts_step(const StoredStep& stored) { return std::make_unique<Artifacts>(stored); }

}  // namespace core::client
