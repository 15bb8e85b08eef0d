#include "simulator/search/minimise.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <string_view>

#include "simulator/search/operation_role.hpp"
#include "simulator/search/purposes.hpp"
#include "simulator/search/sweep.hpp"

namespace simulator::search {
namespace {

// How much later than the smallest known run a smaller one may fail.
constexpr core::Duration later_by{5'000'000'000};

class Minimiser {
 public:
  Minimiser(const Subject& subject, std::string invariant, const TrialBudget& budget)
      : subject_(subject), invariant_(std::move(invariant)), budget_(budget) {}

  // Has no time limit, because a saved run must have been seen to fail.
  bool whole_fails(const Case& whole) {
    ++budget_.runs;
    return adopt(subject_.run(options_of(whole)));
  }

  // Trying every number again costs more than all the rest, so it is done only after a round that gained much.
  void run() {
    // Most failures need no particular timing. One trial then does the work of all sweeps over choices.
    if (!drop_purposes(purposes)) drop_purposes(timing_purposes);
    drop_events_and_nodes();
    for (bool is_worth_more = true; is_worth_more && !budget_.is_spent;) {
      const Case before = case_;
      drop(Sweep::Part::purpose);
      drop(Sweep::Part::stream);
      const std::size_t numbers = count({.part = Sweep::Part::number});
      drop(Sweep::Part::number);
      if (case_ == before) return;
      is_worth_more = drop_events_and_nodes() || 2 * count({.part = Sweep::Part::number}) < numbers;
    }
  }

  Minimised result() && { return {std::move(case_), std::move(*best_), budget_.runs, 0, budget_.is_spent}; }

 private:
  RunOptions options_of(const Case& candidate) const {
    RunOptions options = options_for(candidate);
    options.record = true;
    // What fails while faults last does so at about the same time in a smaller run. What fails at the end needs one.
    if (best_ && best_->violations[0].at < TrueTime{} + candidate.until.value_or(subject_.scenario.until))
      options.stop_at = best_->violations[0].at - TrueTime{} + later_by;
    return options;
  }

  bool fails(const RunResult& result) const {
    return result.verdict == Verdict::fell && result.violations[0].invariant == invariant_ && !result.choices_too_long;
  }

  // A run that fails in the same way is the best so far, without what it did not use.
  bool adopt(RunResult result) {
    if (!fails(result)) return false;
    case_ = case_of(result);
    best_ = std::move(result);
    return true;
  }

  // What is expected of a job, or asked about it, fails by itself where the job is not run, or has nowhere to run.
  bool needs_its_jobs() const { return invariant_ == "EXPECT" || invariant_ == "COMMAND"; }

  std::size_t count(const Sweep& sweep) const {
    if (sweep.part == Sweep::Part::operation)
      return std::ranges::count_if(*case_.only, [&](const Operation& one) { return !sweep.fixed.contains(one); });
    if (sweep.part == Sweep::Part::stream) return case_.choices.size();
    std::set<std::string_view> used;
    std::size_t numbers = 0;
    for (const auto& [name, values] : case_.choices) {
      used.insert(purpose_of(name));
      numbers += values.size() - std::ranges::count(values, 0U);
    }
    return sweep.part == Sweep::Part::purpose ? used.size() : numbers;
  }

  bool drop_purposes(std::span<const std::string_view> names) {
    Case candidate = case_;
    const auto dropped = std::erase_if(candidate.choices, [&](const auto& stream) {
      return std::ranges::find(names, purpose_of(stream.first)) != names.end();
    });
    return dropped > 0 && budget_.take_run() && tries(candidate);
  }

  bool tries(const Case& candidate) {
    if (adopt(subject_.run(budget_.limited(options_of(candidate))))) return true;
    budget_.check_time();
    return false;
  }

  // Sweeps with ever smaller chunks. Chunks of two or three would cost nearly as much as single parts.
  void drop(Sweep::Part part) {
    constexpr std::size_t ratio = 4;
    Sweep sweep{.part = part, .accepts = [this](const RunResult& result) { return fails(result); }};
    for (const Operation& operation : *case_.only)
      if (needs_its_jobs() && role_of(subject_.scenario, operation) == OperationRole::setup)
        sweep.fixed.insert(operation);
    sweep.parts = count(sweep);
    sweep.chunk = part == Sweep::Part::purpose ? 1 : sweep.parts;
    while (sweep.parts > 0 && !budget_.is_spent) {
      if (auto smaller = run_sweep(subject_, options_of(case_), sweep, budget_)) adopt(std::move(*smaller));
      if (sweep.chunk == 1) return;
      sweep.parts = count(sweep);
      sweep.chunk = (std::min(sweep.chunk, sweep.parts) + ratio - 1) / ratio;
      if (sweep.chunk < ratio) sweep.chunk = 1;
    }
  }

  // Returns whether any could be dropped.
  bool drop_events_and_nodes() {
    const Case before = case_;
    drop(Sweep::Part::operation);
    if (!needs_its_jobs()) {
      drop_some(&NodeLimit::clients, 0);
      drop_some(&NodeLimit::servers, 1);
    }
    return !(case_ == before);
  }

  // The least number that will do, found from below: few nodes make quick runs.
  void drop_some(std::optional<std::size_t> NodeLimit::* of, std::size_t least) {
    const std::size_t most = (case_.limit.*of).value_or(0);
    for (std::size_t nodes = least; nodes < most && budget_.take_run(); nodes = nodes < 4 ? nodes + 1 : nodes * 2) {
      Case candidate = case_;
      candidate.limit.*of = nodes;
      if (tries(candidate)) return;
    }
  }

  const Subject& subject_;
  std::string invariant_;
  TrialBudget budget_;
  Case case_;
  std::optional<RunResult> best_;
};

}  // namespace

std::optional<Minimised> minimise(const Subject& subject, const Case& failing, const std::string& invariant,
                                  std::chrono::nanoseconds time, const std::atomic<bool>* interrupted) {
  const auto began = std::chrono::steady_clock::now();
  Minimiser minimiser(subject, invariant, {.deadline = began + time, .interrupted = interrupted});
  if (!minimiser.whole_fails(failing)) return std::nullopt;
  minimiser.run();
  Minimised out = std::move(minimiser).result();
  out.wall_seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  return out;
}

}  // namespace simulator::search
