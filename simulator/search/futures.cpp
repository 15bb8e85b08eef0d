#include "simulator/search/futures.hpp"

#include <array>

#include "simulator/search/child.hpp"
#include "simulator/search/codec.hpp"

namespace simulator::search {
namespace {

// Chooses one of the states at which a run first reached a point, each with a weight inverse to the number of earlier
// runs that reached it.
class RareState {
 public:
  RareState(const Scenario& scenario, const Points& runs_with_point)
      : needs_placement_(scenario.workload.has_value()), runs_with_point_(runs_with_point) {}

  void consider(const io_sim::World& world, const coverage::Coverage& coverage) {
    constexpr std::uint64_t full_weight = 1'000'000'000;
    for (std::size_t place = 0; place < coverage::point_count; ++place) {
      if (coverage.count_at(place) == 0 || std::exchange(is_reached_[place], true)) continue;
      // Short futures of a cluster that is still starting would test no job.
      if (coverage.count("a leader was elected") == 0) continue;
      if (needs_placement_ && coverage.count("an allocation was placed") == 0) continue;
      const auto runs = runs_with_point_.find(std::string(coverage::points[place]));
      const std::uint64_t weight = 1 + full_weight / (1 + (runs == runs_with_point_.end() ? 0 : runs->second));
      total_weight_ += weight;
      if (io_sim::mixed(world.trace_hash(), place) % total_weight_ < weight) event_ = world.events();
    }
  }
  std::optional<std::uint64_t> event() const { return event_; }

 private:
  bool needs_placement_;
  const Points& runs_with_point_;
  std::array<bool, coverage::point_count> is_reached_{};
  std::uint64_t total_weight_ = 0;
  std::optional<std::uint64_t> event_;
};

// Forks the futures of a run one after the other, and collects their results.
class Futures {
 public:
  Futures(const RunOptions& options, const Branching& branching)
      : lineage_(lineage_of(options)), branching_(branching) {}

  // In each child, returns the future that it has to play. In the parent, returns nothing once they have all ended.
  std::optional<Future> fork(Future future, io_sim::TrueTime now) {
    for (future.number = 1; future.number <= branching_.futures; ++future.number) {
      auto child = Child::fork();
      if (child && child->is_this_process()) {
        self_.emplace(std::move(*child));
        branched_at_ = now - io_sim::TrueTime{};
        forked_at_ = std::chrono::steady_clock::now();
        return future;
      }
      results_.push_back(child ? result_of(*child, future, now)
                               : RunResult{.verdict = Verdict::scenario_wrong, .error = child.error()});
      const Verdict verdict = results_.back().verdict;
      if (verdict != Verdict::held && (verdict != Verdict::fell || !branching_.keep_going)) break;
    }
    return std::nullopt;
  }
  bool are_played() const { return !results_.empty(); }

  // Call with what run_once() returned. A future reports only its own times, so that a campaign's speed is true.
  void exit_if_child(RunResult result) const {
    if (!self_) return;
    if (result.verdict == Verdict::held) result.virtual_time -= branched_at_;
    result.wall_seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - forked_at_).count();
    self_->exit_with(encoded(std::move(result)));
  }

  std::vector<RunResult> results_after(RunResult run) && {
    results_.insert(results_.begin(), std::move(run));
    return std::move(results_);
  }

 private:
  RunResult result_of(const Child& child, const Future& future, io_sim::TrueTime now) const {
    const auto output = child.wait();
    if (output) return decoded<RunResult>(*output).value();
    return {.verdict = Verdict::fell,
            .violations = {{.invariant = "CHECK", .at = now, .what = output.error()}},
            .seed = lineage_[0],
            .lineage = lineage_,
            .future = future};
  }

  io_sim::Lineage lineage_;
  Branching branching_;
  std::optional<Child> self_;  // this and the next two are set in a child
  core::Duration branched_at_{};
  std::chrono::steady_clock::time_point forked_at_;
  std::vector<RunResult> results_;
};

std::vector<RunResult> branch_at_time(const Scenario& scenario, RunOptions options, const Branching& branching) {
  Futures futures(options, branching);
  options.branch = [&](const io_sim::World& world, const coverage::Coverage&) -> std::optional<Future> {
    if (futures.are_played() || world.now() - io_sim::TrueTime{} < branching.at) return std::nullopt;
    return futures.fork({.event = world.events()}, world.now());
  };
  RunResult run = run_once(scenario, options);
  futures.exit_if_child(run);
  return std::move(futures).results_after(std::move(run));
}

}  // namespace

std::vector<RunResult> run_with_futures(const Scenario& scenario, RunOptions options, const Branching& branching,
                                        const Points& runs_with_point) {
  if (branching.at) return branch_at_time(scenario, std::move(options), branching);
  RareState rare(scenario, runs_with_point);
  options.branch = [&](const io_sim::World& world, const coverage::Coverage& coverage) {
    rare.consider(world, coverage);
    return std::nullopt;
  };
  RunResult run = run_once(scenario, options);
  if (run.verdict != Verdict::held || !rare.event()) return {std::move(run)};

  // The rarest state is known only at the end, so the run is repeated up to there, once for all futures.
  Futures futures(options, branching);
  const std::atomic<bool> is_done = true;
  options.branch = [&](const io_sim::World& world, const coverage::Coverage&) -> std::optional<Future> {
    if (world.events() != rare.event()) return std::nullopt;
    Future future{.event = world.events()};
    if (scenario.timeline.empty() && scenario.expect.empty())
      future.until = std::chrono::ceil<std::chrono::seconds>(world.now() - io_sim::TrueTime{} + future_length);
    const auto own = futures.fork(future, world.now());
    if (!own) options.give_up = &is_done;  // the parent has no use for the rest of the run
    return own;
  };
  futures.exit_if_child(run_once(scenario, options));
  return std::move(futures).results_after(std::move(run));
}

}  // namespace simulator::search
