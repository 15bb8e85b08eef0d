// Decides which writes and which states the probes look at.
#include <set>

#include <fmt/format.h>

#include "core/server/consensus/entries.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/readers/probe.hpp"
#include "simulator/rules/readers/readers.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::readers {
namespace {

constexpr std::size_t max_sampled_rows = 500;
constexpr int routes_of_a_write = 6;

struct ProbeKind {
  const char* rule;
  double chance;  // for each write
  void (*run)(Probe&);
};
constexpr ProbeKind probe_kinds[] = {{"READS", 0.015, probe_list},
                                     {"READS", 0.03, probe_summary},
                                     {"READS", 0.01, probe_plan},
                                     {"ACCESS", 0.012, probe_rights}};

// Frequent commands are sampled less often.
double chance_of_wakeups(const core::state::Command& command) {
  using core::base::holds_alternative;
  if (holds_alternative<core::state::UpdateEvals>(command)) return 0.02;
  return holds_alternative<core::state::UpdateAllocsFromClient>(command) ? 0.04 : 0.1;
}

class Samples final : public checkers::Rule {
 public:
  explicit Samples(const State& committed) : state_(committed) {}

  // The state is still that before the command.
  Wrong committed(const checkers::Commit& commit) override {
    if (commit.command == nullptr || failure_ || state_.job_count() == 0 ||
        state_.alloc_count() + state_.eval_count() + state_.node_count() > max_sampled_rows)
      return std::nullopt;
    // A workload's `filler` would take most samples.
    if (core::base::holds_alternative<core::state::PutRows>(*commit.command)) return std::nullopt;
    core::Rng rng(state_.hash() + state_.index());
    const core::WallTime now{io_sim::world_began_unix_ns + commit.sight.at.ns};
    if (rng.chance(chance_of_wakeups(*commit.command))) sample_write(commit, now, rng);
    for (const ProbeKind& kind : probe_kinds) {
      if (!rng.chance(kind.chance)) continue;
      const Judging judging(kind.rule);
      State copy = state_;
      Probe probe(copy, now, rng, draw_subject(copy, rng));
      kind.run(probe);
      note(kind.rule, probe, commit);
    }
    return std::nullopt;
  }

  std::optional<checkers::Violation> after_all() override { return failure_; }

 private:
  void sample_write(const checkers::Commit& commit, core::WallTime now, core::Rng& rng) {
    const Judging judging("WATCH");
    State old = state_;
    if (const std::uint32_t level = core::server::level_of(commit.entry); level > 1) old.raise_level({level, ""});
    State next = old;
    const core::state::Applied applied = next.apply(commit.entry.index.value, *commit.command);
    if (applied.replaced) return;
    const Subject subject = draw_subject(rng.chance(0.5) ? old : next, rng, applied.touched);
    Probe before(old, now, rng, subject);
    Probe after(next, now, rng, subject);
    for (int i = 0; i < routes_of_a_write; ++i) probe_wakeup(before, after, applied.touched);
    note("WATCH", after, commit);
  }

  void note(const char* rule, const Probe& probe, const checkers::Commit& commit) {
    if (!failure_ && !probe.failure.empty()) failure_ = checkers::Violation{rule, commit.sight.at, probe.failure};
  }

  const State& state_;
  std::optional<checkers::Violation> failure_;
};

class SingleWrites final : public checkers::Rule {
 public:
  Wrong committed(const checkers::Commit& commit) override {
    const auto* const write = core::base::get_if<core::state::ChangeVariable>(commit.command);
    if (write == nullptr || write->change != model::VariableChange::set ||
        !write->variable.path.starts_with(single_write_prefix) || judged(paths_.insert(write->variable.path).second))
      return std::nullopt;
    return fmt::format("one request to write the variable {} was committed twice", write->variable.path);
  }

 private:
  std::set<std::string> paths_;
};

}  // namespace

std::unique_ptr<checkers::Rule> make_samples(const Scenario& scenario, const State& committed) {
  return scenario.workload && scenario.workload->steps.high > 0 ? std::make_unique<Samples>(committed) : nullptr;
}

std::unique_ptr<checkers::Rule> make_single_writes(const Scenario& scenario) {
  return scenario.workload ? std::make_unique<SingleWrites>() : nullptr;
}

}  // namespace simulator::readers
