#include "simulator/search/sweep.hpp"

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "simulator/search/child.hpp"
#include "simulator/search/purposes.hpp"

namespace simulator::search {
namespace {

constexpr std::size_t min_forked_trials = 6;

bool is_only_thread() {
  std::error_code error;
  return std::ranges::distance(std::filesystem::directory_iterator("/proc/self/task", error)) == 1;
}

// One run of a sweep. It follows the given decisions, one for each chunk. After those it keeps all parts, or with
// `forks` lets a child try each chunk.
class SweepRun final : public Visitor {
 public:
  SweepRun(const Sweep& sweep, TrialBudget& budget, const RunOptions& options, std::vector<bool> dropped, bool forks)
      : sweep_(sweep), budget_(budget), options_(budget.limited(options)), dropped_(std::move(dropped)), forks_(forks) {
    options_.visitor = this;
    if (sweep.part == Sweep::Part::operation)
      options_.keeps_operation = [this](Operation one) { return sweep_.fixed.contains(one) || keeps_next(); };
    else
      options_.keeps_choice = [this](std::string_view stream) { return keeps_choice(stream); };
  }

  RunResult play(const Subject& subject) {
    try {
      RunResult result = subject.run(options_);
      over(result);
      return result;
    } catch (...) {
      if (child_) child_->exit_with(rejected);  // a child must never return into its parent's code
      throw;
    }
  }
  std::size_t parts() const { return parts_; }
  bool has_dropped() const { return has_dropped_; }

 private:
  static constexpr std::string_view accepted = "y";
  static constexpr std::string_view rejected = "n";

  void enter(const Inside&) override {}
  bool passed() override { return true; }
  // A child exits here, so that it need not take the cluster apart.
  void over(const RunResult& result) override {
    if (child_) child_->exit_with(sweep_.accepts(result) ? accepted : rejected);
  }

  bool keeps_choice(std::string_view stream) {
    if (sweep_.part == Sweep::Part::number) return keeps_next();
    const auto name = sweep_.part == Sweep::Part::purpose ? purpose_of(stream) : stream;
    const auto known = kept_.find(name);
    return known != kept_.end() ? known->second : kept_.emplace(name, keeps_next()).first->second;
  }

  bool keeps_next() {
    if (parts_++ % sweep_.chunk == 0) {
      drops_ = chunks_ < dropped_.size() ? dropped_[chunks_] : forks_ && !child_ && try_in_child();
      ++chunks_;
    }
    return !drops_;
  }

  // Returns true in the child. In the parent it returns whether the child's result was accepted.
  bool try_in_child() {
    if (!budget_.take_run()) return false;
    auto child = Child::fork();
    if (!child) {
      budget_.is_spent = true;
      return false;
    }
    if (child->is_this_process()) {
      child_.emplace(std::move(*child));
      options_.deadline = budget_.deadline;
      options_.give_up = budget_.interrupted;
      return true;
    }
    if (child->wait().value_or("") != accepted) {
      budget_.check_time();
      return false;
    }
    // This run now has a result to deliver, so it must reach its end.
    options_.deadline.reset();
    options_.give_up = nullptr;
    has_dropped_ = true;
    return true;
  }

  const Sweep& sweep_;
  TrialBudget& budget_;
  RunOptions options_;  // the run reads its limits from here
  std::vector<bool> dropped_;
  bool forks_;
  std::optional<Child> child_;                     // set in a child
  std::map<std::string, bool, std::less<>> kept_;  // by stream or purpose
  std::size_t parts_ = 0;
  std::size_t chunks_ = 0;
  bool drops_ = false;  // the current chunk
  bool has_dropped_ = false;
};

std::optional<RunResult> sweep_without_forks(const Subject& subject, const RunOptions& options, const Sweep& sweep,
                                             TrialBudget& budget) {
  std::optional<RunResult> best;
  std::vector<bool> dropped;
  for (std::size_t parts = sweep.parts; dropped.size() * sweep.chunk < parts && budget.take_run();) {
    dropped.push_back(true);
    SweepRun run(sweep, budget, options, dropped, false);
    RunResult result = run.play(subject);
    dropped.back() = sweep.accepts(result);
    if (dropped.back()) {
      best = std::move(result);
      parts = run.parts();
    } else {
      budget.check_time();
    }
  }
  return best;
}

}  // namespace

bool TrialBudget::take_run() {
  check_time();
  is_spent = is_spent || runs >= max_runs;
  if (!is_spent) ++runs;
  return !is_spent;
}

void TrialBudget::check_time() {
  is_spent = is_spent || (deadline && std::chrono::steady_clock::now() >= *deadline) ||
             (interrupted != nullptr && *interrupted);
}

RunOptions TrialBudget::limited(RunOptions options) const {
  options.deadline = deadline;
  options.give_up = interrupted;
  return options;
}

std::optional<RunResult> run_sweep(const Subject& subject, const RunOptions& options, const Sweep& sweep,
                                   TrialBudget& budget) {
  if (budget.is_spent) return std::nullopt;
  // The parent's own run must pay off, and a run of a small world takes less time than a fork.
  const bool is_worth_forks = sweep.parts >= min_forked_trials * sweep.chunk && subject.world == nullptr;
  if (!sweep.may_fork || !is_worth_forks || !is_only_thread())
    return sweep_without_forks(subject, options, sweep, budget);
  SweepRun run(sweep, budget, options, {}, true);
  RunResult result = run.play(subject);
  if (result.verdict == Verdict::stopped) budget.check_time();
  if (!run.has_dropped() || !sweep.accepts(result)) return std::nullopt;
  return result;
}

}  // namespace simulator::search
