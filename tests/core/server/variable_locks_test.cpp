// Tests when the leader expires and releases a variable's lock.
#include "core/server/leader/variable_locks.hpp"

#include <utility>

#include <gtest/gtest.h>

#include "tests/core/server/duty_bench.hpp"

namespace {
using namespace tests;
using model::VariableChange;

struct LockWatch : testing::Test {
  DutyBench<core::server::VariableLocks> bench;

  state::ChangeVariable command(VariableChange what) const {
    model::Variable variable;
    variable.namespace_ = "default";
    variable.path = "lock";
    variable.lock = {.id = "holder", .ttl = 20s, .lock_delay = 10s, .free_at = {}};
    return {what, variable, bench.world.now};
  }
  std::string change(VariableChange what) { return bench.apply(command(what)); }
  bool is_held_after(core::Duration time) {
    bench.wait(time);
    bench.commit();
    return !bench.state().row<state::Variables>(state::pair_key("default", "lock"))->lock.id.empty();
  }
};

TEST_F(LockWatch, FreesALockAfterItsTtlAndItsDelay) {
  ASSERT_EQ(change(VariableChange::acquire_lock), "");
  EXPECT_TRUE(is_held_after(20s));
  EXPECT_TRUE(is_held_after(9s));
  EXPECT_FALSE(is_held_after(1s));
}

TEST_F(LockWatch, HonoursARenewalThatIsCommittedJustBeforeTheExpiry) {
  ASSERT_EQ(change(VariableChange::acquire_lock), "");
  bench.wait(20s);
  ASSERT_EQ(bench.proposed.size(), 1U);
  ASSERT_EQ(change(VariableChange::renew_lock), "");
  bench.commit();
  EXPECT_TRUE(is_held_after(29s));
  EXPECT_FALSE(is_held_after(1s));
}

TEST_F(LockWatch, HonoursARenewalThatIsCommittedTogetherWithTheExpiry) {
  ASSERT_EQ(change(VariableChange::acquire_lock), "");
  bench.wait(20s);
  ASSERT_EQ(bench.proposed.size(), 1U);
  const state::Command renewal = command(VariableChange::renew_lock);
  bench.apply_together({renewal, std::exchange(bench.proposed, {}).front().first});
  EXPECT_TRUE(is_held_after(29s));
  EXPECT_FALSE(is_held_after(1s));
}

}  // namespace
