#include "simulator/search/prove.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/search/chain.hpp"
#include "simulator/search/operation_role.hpp"

namespace simulator::search {
namespace {

using report::Proof;

// A trial that looks for the same failure ends this long after its time.
constexpr core::Duration max_failure_delay{60'000'000'000};

Operations joined(Operations one, const Operations& other) {
  one.insert(other.begin(), other.end());
  return one;
}

Operations without(Operations all, const Operations& some) {
  std::erase_if(all, [&](const Operation& one) { return some.contains(one); });
  return all;
}

const checkers::Violation* find_failure(const RunResult& result, const checkers::Violation& like) {
  const auto found = std::ranges::find_if(result.violations, [&](const checkers::Violation& one) {
    return one.invariant == like.invariant && one.expectation == like.expectation;
  });
  return result.verdict != Verdict::fell || found == result.violations.end() ? nullptr : &*found;
}

// A run that did not hold.
struct FailedTrial {
  RunResult result;
  std::uint32_t timing = 0;
};

class Prover {
 public:
  Prover(const Scenario& scenario, const RunOptions& options, const TrialBudget& budget)
      : subject_(scenario), options_(options), budget_(budget) {}

  Proof prove() && {
    if (repeat_failure() && find_baseline()) find_causes();
    if (budget_.is_spent) conclude(Proof::Result::incomplete, limit_text());
    if (proof_.result == Proof::Result::no_fault && !original_.user.requests.empty())
      proof_.remark += ", but every trial kept the saved API requests";
    proof_.kept = described_operations(subject_.scenario, log_, kept_);
    if (!causes_.empty()) proof_.chain = causes_.front().chain;
    proof_.trials = budget_.runs;
    return std::move(proof_);
  }

 private:
  bool conclude(Proof::Result result, std::string remark) {
    proof_.result = result;
    proof_.remark = std::move(remark);
    return false;
  }

  std::string limit_text() const {
    if (budget_.interrupted != nullptr && *budget_.interrupted) return "the search was interrupted";
    if (budget_.runs >= budget_.max_runs) return "that is the limit; raise it with --cause-runs";
    if (budget_.deadline) return "the time limit was reached; --cause-runs N lifts it";
    return "no process could be started";
  }

  // `all` must outlive the options. With `failure`, the run stops once that is overdue.
  RunOptions options_of(const Operations& all, std::uint32_t timing, const checkers::Violation* failure) const {
    RunOptions out = options_;
    out.only = &all;
    out.other_timing = timing_of(proof_, timing);
    const core::Duration until = options_.until.value_or(subject_.scenario.until);
    if (failure != nullptr && failure->at + max_failure_delay < TrueTime{} + until)
      out.stop_at = failure->at - TrueTime{} + max_failure_delay;
    return out;
  }

  RunResult play(RunOptions options, RunLog* log) {
    if (!budget_.take_run()) return {.verdict = Verdict::stopped};
    if (log != nullptr) options.log = &(*log = {});
    RunResult result = subject_.run(budget_.limited(std::move(options)));
    if (result.verdict == Verdict::stopped) budget_.check_time();
    return result;
  }

  RunResult trial(const Operations& some, std::uint32_t timing, RunLog* log = nullptr) {
    return play(options_of(joined(some, kept_), timing, nullptr), log);
  }

  bool fails_with(const Operations& some, std::uint32_t timing, const checkers::Violation& failure) {
    return find_failure(play(options_of(joined(some, kept_), timing, &failure), nullptr), failure) != nullptr;
  }

  // Returns nothing if the run holds in every timing.
  std::optional<FailedTrial> fails_in_any_timing(const Operations& some) {
    for (std::uint32_t timing = 0; timing < Proof::timings; ++timing)
      if (RunResult result = trial(some, timing); result.verdict != Verdict::held)
        return FailedTrial{std::move(result), timing};
    return std::nullopt;
  }

  // Leaves out operations until no single one can go.
  Operations fewest(Operations some, std::uint32_t timing, const checkers::Violation* failure) {
    Sweep sweep{.chunk = (some.size() + 1) / 2, .fixed = kept_, .accepts = [&](const RunResult& result) {
                  return failure != nullptr ? find_failure(result, *failure) != nullptr
                                            : result.verdict == Verdict::held;
                }};
    while (!some.empty() && !budget_.is_spent) {
      sweep.parts = some.size();
      const auto smaller = run_sweep(subject_, options_of(joined(some, kept_), timing, failure), sweep, budget_);
      if (!smaller && sweep.chunk == 1) break;
      if (smaller) some = without({smaller->operations.begin(), smaller->operations.end()}, kept_);
      sweep.chunk = (std::min(sweep.chunk, some.size()) + 1) / 2;
    }
    return some;
  }

  bool repeat_failure() {
    original_ = play(options_, &log_);
    if (original_.verdict != Verdict::fell) return conclude(Proof::Result::unproved, "the run did not fail again");
    failure_ = original_.violations[0];
    proof_.operations = original_.operations.size();
    for (const RunLog::Step& step : log_.steps)
      // Without its repair, a harmless fault would last to the end, and could be taken for a cause.
      if (role_of(subject_.scenario, step.operation) == OperationRole::repair) kept_.insert(step.operation);
    // The other expectations are about operations that a trial may lack. But a run waits for them at its end, so the
    // failure may depend on them.
    if (subject_.scenario.expect.size() > (failure_.expectation ? 1U : 0U)) {
      RunOptions narrowed = options_;
      narrowed.judged_expectations = failure_.expectation ? std::set{*failure_.expectation} : std::set<std::size_t>{};
      proof_.omits_expectations = find_failure(play(narrowed, nullptr), failure_) != nullptr;
      if (proof_.omits_expectations) options_ = std::move(narrowed);
    }
    return true;
  }

  bool find_baseline() {
    const RunResult bare = trial({}, 0, &baseline_log_);
    if (bare.verdict == Verdict::held) return true;
    const bool needs_nothing = find_failure(bare, failure_) != nullptr;
    const bool may_miss_its_job = failure_.invariant == "EXPECT" || failure_.invariant == "COMMAND";
    std::vector<Operation> steps;
    for (const RunLog::Step& step : log_.steps)
      if ((may_miss_its_job || !needs_nothing) && role_of(subject_.scenario, step.operation) == OperationRole::setup)
        steps.push_back(step.operation);
    // A later step may be the cause, such as one that stops the job. So the first few are tried first.
    RunResult last = bare;
    for (std::size_t count = 0; count < steps.size();) {
      count = std::min(steps.size(), count + 1 + count / 4);
      const Operations first(steps.begin(), steps.begin() + static_cast<std::ptrdiff_t>(count));
      last = trial(first, 0, &baseline_log_);
      if (last.verdict != Verdict::held) continue;
      const Operations needed = count == 1 ? first : fewest(first, 0, nullptr);
      kept_ = joined(kept_, needed);
      if (needed != first) trial({}, 0, &baseline_log_);
      return true;
    }
    if (!needs_nothing && find_failure(last, failure_) == nullptr) return true;  // a cause can still be sufficient
    const char* const remark = !needs_nothing                 ? "the run fails in the same way with only its steps"
                               : original_.operations.empty() ? "the run had no fault or step before it failed"
                                                              : "the run fails without any fault or step, too";
    return conclude(Proof::Result::no_fault, remark);
  }

  void find_causes() {
    const Operations all = without({original_.operations.begin(), original_.operations.end()}, kept_);
    if (const auto steps = described_operations(subject_.scenario, log_, all); !steps.empty())
      proof_.varied_from = steps.front().at;
    Operations rest = all;
    for (std::optional<FailedTrial> failed = FailedTrial{original_, 0}; failed; failed = fails_in_any_timing(rest)) {
      if (failed->result.verdict != Verdict::fell) {
        conclude(Proof::Result::unproved, "without the cause, the scenario is invalid: " + failed->result.error);
        return;
      }
      const checkers::Violation& failure = failed->result.violations[0];
      const auto& carried_out = failed->result.operations;
      if (!add_cause(without({carried_out.begin(), carried_out.end()}, kept_), failed->timing, failure)) {
        if (causes_.empty() && !budget_.is_spent)
          conclude(Proof::Result::no_fault, "in another timing, the run fails without any fault, too");
        else
          conclude(Proof::Result::unproved, fmt::format("{} also fails without any fault", failure.invariant));
        break;
      }
      rest = without(rest, causes_.back().operations);
      proof_.result = Proof::Result::proved;
    }
    if (proof_.result == Proof::Result::proved) drop_needless_causes(rest);
  }

  // `suspects` have made `failure` happen in `timing`. Returns false if it needs none of them, or at a limit.
  bool add_cause(Operations suspects, std::uint32_t timing, const checkers::Violation& failure) {
    std::vector<std::uint32_t> timings;
    for (bool is_smaller = true; is_smaller;) {
      suspects = fewest(std::move(suspects), timing, &failure);
      if (suspects.empty()) return false;
      timings = {timing};
      for (std::uint32_t other = 0; other < Proof::timings; ++other)
        if (other != timing && fails_with(suspects, other, failure)) timings.push_back(other);
      is_smaller = drop_bystander(suspects, failure, timing);
    }
    report::ProvedCause proved{failure.invariant, described_operations(subject_.scenario, log_, suspects), timings,
                               !budget_.is_spent};
    Cause& cause = causes_.emplace_back(Cause{std::move(suspects)});
    RunLog log;
    const RunResult alone = trial(cause.operations, timing, &log);
    if (const checkers::Violation* const again = find_failure(alone, failure))
      cause.chain = chain_to_failure(subject_.scenario, log, baseline_log_, cause.operations, *again);
    note_changed_steps(proved.steps, cause.chain);
    proof_.causes.push_back(std::move(proved));
    return !budget_.is_spent;
  }

  // Removes an operation without which the failure stayed away only by luck, and sets the timing that shows it.
  bool drop_bystander(Operations& suspects, const checkers::Violation& failure, std::uint32_t& timing) {
    for (const Operation one : Operations(suspects))
      for (std::uint32_t other = 0; other < Proof::timings; ++other) {
        if (other == timing || !fails_with(without(suspects, {one}), other, failure)) continue;
        suspects.erase(one);
        timing = other;
        return true;
      }
    return false;
  }

  // A cause that was found early may be harmless beside the operations that remain.
  void drop_needless_causes(Operations rest) {
    for (std::size_t number = 0; number + 1 < causes_.size();) {
      if (fails_in_any_timing(joined(rest, causes_[number].operations))) {
        ++number;
        continue;
      }
      rest = joined(rest, causes_[number].operations);
      causes_.erase(causes_.begin() + static_cast<std::ptrdiff_t>(number));
      proof_.causes.erase(proof_.causes.begin() + static_cast<std::ptrdiff_t>(number));
    }
  }

  struct Cause {
    Operations operations;
    std::vector<report::ProofLine> chain{};
  };

  const Subject subject_;
  RunOptions options_;
  TrialBudget budget_;
  RunResult original_;
  checkers::Violation failure_;
  RunLog log_;  // of the original run
  RunLog baseline_log_;
  Operations kept_;            // in every trial
  std::vector<Cause> causes_;  // in the order of the proof's
  Proof proof_;
};

}  // namespace

Proof prove_cause(const Scenario& scenario, const RunOptions& options, TrialBudget budget) {
  return Prover(scenario, options, budget).prove();
}

}  // namespace simulator::search
