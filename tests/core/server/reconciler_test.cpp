// Tests the loop that duties share, with a duty whose keys are node IDs and whose decisions the test supplies.
#include "core/server/leader/reconciler.hpp"

#include <map>

#include <gtest/gtest.h>

#include "tests/core/server/duty_bench.hpp"

namespace tests::reconciler {
namespace {

using core::Instant;
using core::server::Decision;

class NodeDuty : public core::server::Reconciler {
 public:
  explicit NodeDuty(core::server::Leader& leader) : Reconciler(leader, {.retry = {1s, 4s}, .keys_a_wake = 3}) {}

  Decision next;                       // for every key
  std::map<std::string, int> decided;  // how often
  int remembered = 0;                  // the decisions that the last key's memory has counted

 private:
  void all_keys(VisitKey visit) override {
    state().nodes("", [&](const auto& node) {
      visit(node->id);
      return true;
    });
  }
  void keys_of(const state::Touched& row, VisitKey visit) override {
    if (row.table == state::Table::nodes) visit(row.key);
  }
  Decision decide(core::Now /*now*/, const std::string& key, Memory& memory) override {
    ++decided[key];
    remembered = ++memory.as<int>();
    return next;
  }
};

struct Loop : testing::Test {
  DutyBench<NodeDuty> bench;
  NodeDuty& duty = bench.duty;

  void write() { bench.apply(state::RegisterNode{make_node("n0"), {}, bench.world.now}); }
  int decisions_after(core::Duration time) {
    bench.wait(time);
    return duty.decided["n0"];
  }
  void decide_once(const Decision& decision) {
    duty.next = decision;
    write();
    bench.wait(250ms);
    duty.decided.clear();
  }
};

TEST_F(Loop, WritesInOneWindowShareADecision) {
  write();
  EXPECT_EQ(decisions_after(200ms), 0);
  write();
  EXPECT_EQ(decisions_after(50ms), 1);
  EXPECT_EQ(duty.deadline(), Instant::never());
}

TEST_F(Loop, ANewLeaderDecidesAllKeysInBoundedWakes) {
  bench.world.add_nodes(5);
  bench.begin();
  bench.wait({});
  EXPECT_EQ(duty.decided.size(), 3U);
  bench.wait({});
  EXPECT_EQ(duty.decided.size(), 5U);
}

TEST_F(Loop, AKeyWaitsForAllItsCommandsAndIsThenDecidedAgain) {
  decide_once({.commands = {state::UpdateEvals{}, state::UpdateEvals{}}});
  auto second = bench.proposed.back();
  bench.proposed.pop_back();
  bench.commit();
  write();
  EXPECT_EQ(decisions_after(1h), 0);
  bench.proposed = {second};
  bench.commit();
  EXPECT_EQ(decisions_after(250ms), 1);
}

TEST_F(Loop, FailuresBackOffUntilOneAttemptSucceeds) {
  decide_once({.commands = {state::UpdateEvals{}, state::UpdateEvals{}}});
  for (const core::Duration backoff : {1s, 2s, 4s, 4s}) {
    bench.refuse();
    EXPECT_EQ(duty.deadline(), bench.now().instant + backoff);
    bench.wait(backoff);
  }
  bench.commit();
  bench.wait(250ms);
  bench.refuse();
  EXPECT_EQ(duty.deadline(), bench.now().instant + 1s);
}

TEST_F(Loop, AWriteEndsABackoff) {
  decide_once({.error = "no plugin"});
  write();
  EXPECT_EQ(decisions_after(250ms), 1);
}

TEST_F(Loop, ACallHoldsItsKeyUntilWhatFollowsIsCommitted) {
  Decision::Resume resume;
  decide_once({.call = [&](core::Now, const Decision::Resume& given, core::server::Effects&) { resume = given; }});
  write();
  EXPECT_EQ(decisions_after(1h), 0);
  resume(bench.now(), {.commands = {state::UpdateEvals{}}}, bench.effects());
  EXPECT_EQ(decisions_after(1h), 0);
  bench.commit();
  EXPECT_EQ(decisions_after(250ms), 1);
}

TEST_F(Loop, ACallThatLeadsToNothingDoesNotEndItsKey) {
  decide_once({.call = [](core::Now now, const Decision::Resume& resume, auto& effects) { resume(now, {}, effects); }});
  EXPECT_EQ(decisions_after(250ms), 1);
}

TEST_F(Loop, AnAlarmFollowsTheWallClockWithinAMinute) {
  decide_once({.alarm = bench.world.now + 1h});
  EXPECT_EQ(decisions_after(10min), 0);
  bench.world.now = bench.world.now + -1h;
  EXPECT_EQ(decisions_after(1h), 0);
  bench.world.now = bench.world.now + 1h;
  duty.next = {};
  EXPECT_EQ(decisions_after(1min), 1);
  EXPECT_EQ(duty.deadline(), Instant::never());
}

TEST_F(Loop, MemoryLastsUntilADecisionIsEmpty) {
  decide_once({.waits = true});
  decide_once({});
  EXPECT_EQ(duty.remembered, 2);
  decide_once({});
  EXPECT_EQ(duty.remembered, 1);
}

}  // namespace
}  // namespace tests::reconciler
