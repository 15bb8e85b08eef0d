#include "core/server/leader/scheduling/eval_results.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "tests/core/server/duty_bench.hpp"

namespace tests {
namespace {

using core::server::EvalResults;

// A duty that only stores results, and notes their outcomes.
struct ResultWriter : core::server::Duty {
  explicit ResultWriter(core::server::Leader& leader) : results(leader) {}
  void begin(core::Now, core::server::Effects& given) override { effects = &given; }

  void store(const std::string& id, bool has_failed_placements = false) {
    model::Evaluation eval;
    eval.id = eval.job_id = id;
    eval.namespace_ = "default";
    eval.status = model::EvalStatus::complete;
    if (has_failed_placements) eval.failed_tg_allocs["web"];
    const auto note = [this, id](core::Now, const core::server::Outcome& outcome, core::server::Effects&) {
      outcomes.push_back(id + outcome.error);
    };
    results.store(now, {eval}, note, *effects);
  }

  core::Now now;
  EvalResults results;
  core::server::Effects* effects = nullptr;
  std::vector<std::string> outcomes;
};

struct StoredResults : testing::Test {
  using Texts = std::vector<std::string>;
  StoredResults() { bench.begin(); }

  /// The IDs in each entry that is proposed and not yet committed.
  Texts entries() const {
    Texts out;
    for (const auto& [command, proposal] : bench.proposed) {
      out.emplace_back();
      for (const model::Evaluation& eval : core::base::get<state::UpdateEvals>(command).evals) out.back() += eval.id;
    }
    return out;
  }

  DutyBench<ResultWriter> bench;
  ResultWriter& writer = bench.duty;
};

TEST_F(StoredResults, ShareAnEntryWhileAnotherIsBeingCommitted) {
  for (const char* id : {"a", "b", "c"}) writer.store(id);
  EXPECT_EQ(entries(), Texts{"a"});
  bench.commit();
  EXPECT_EQ(writer.outcomes, Texts{"a"});
  EXPECT_EQ(entries(), Texts{"bc"});
  bench.commit();
  EXPECT_EQ(writer.outcomes, (Texts{"a", "b", "c"}));
  writer.store("d");
  EXPECT_EQ(entries(), Texts{"d"});
}

TEST_F(StoredResults, KeepTheirOrderWhenALargeOneCannotWait) {
  writer.store("a");
  writer.store("b");
  writer.store("c", true);
  writer.store("d");
  EXPECT_EQ(entries(), (Texts{"a", "bc"}));
}

TEST_F(StoredResults, GatherOnlyInABurst) {
  // Returns the number of entries for 1,000 results, with a disk that is faster than they arrive.
  const auto entries_at = [&](core::Duration pace) {
    int count = 0;
    writer.outcomes.clear();
    for (int step = 0; step < 1'100; ++step) {
      writer.now.instant = writer.now.instant + pace;
      if (step < 1'000) writer.store(std::to_string(step));
      if (writer.results.deadline() <= writer.now.instant) writer.results.wake(writer.now, *writer.effects);
      for (; !bench.proposed.empty(); ++count) bench.commit();
    }
    EXPECT_EQ(writer.outcomes.size(), 1'000U);
    return count;
  };
  EXPECT_LE(entries_at(std::chrono::microseconds(300)), 45);
  EXPECT_EQ(entries_at(std::chrono::milliseconds(3)), 1'000);
}

TEST_F(StoredResults, AllLearnOfARefusal) {
  for (const char* id : {"a ", "b ", "c "}) writer.store(id);
  bench.refuse();
  bench.refuse();
  EXPECT_EQ(writer.outcomes, (Texts{"a refused", "b refused", "c refused"}));
}

TEST_F(StoredResults, AreFullUntilSomeAreCommitted) {
  for (std::size_t i = 0; i < EvalResults::max_open; ++i) {
    EXPECT_FALSE(writer.results.is_full());
    writer.store(std::to_string(i));
  }
  EXPECT_TRUE(writer.results.is_full());
  bench.commit();
  EXPECT_FALSE(writer.results.is_full());
}

}  // namespace
}  // namespace tests
