// Tests the leader's handling of root keys and variable locks, with a state that commits immediately.
#include "core/server/leader/keyring.hpp"

#include <gtest/gtest.h>

#include "core/keyring/items.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/server/leader/variable_locks.hpp"
#include "tests/core/server/decision_table.hpp"

namespace core::server {
namespace {

using model::RootKeyState;
using model::VariableChange;

/// A fake leader that queues a duty's proposals and applies them after the call to the duty returns.
class SingleServerLeader final : public Leader {
 public:
  SingleServerLeader() { config_.keyring.secret = {"secret"}; }
  const Config& config() const override { return config_; }
  const state::State& state() const override { return state_; }
  Rng& rng() override { return rng_; }
  Chances& chances() override { return chances_; }
  NodeCredentials& credentials() override { return credentials_; }
  bool knows(std::uint32_t level) const override { return level <= known; }
  std::vector<std::string> server_addresses() const override { return {}; }
  void propose(Now, state::Command command, Proposal proposal, Effects&) override {
    proposals_.emplace_back(std::move(command), std::move(proposal));
  }
  void ask_region(std::string, wire::rpc::ApiForward, RegionAnswer, Effects&) override {}
  world::ComputeToken next_computation() override { return {}; }
  void count(const char*, std::uint64_t) override {}

  state::Applied apply(const state::Command& command) { return state_.apply(state_.log_index() + 1, command); }

  void makes_rsa() { config_.keyring.rsa = true; }
  /// Runs a duty at each of its deadlines for the given time.
  template <class Duty>
  void run(Duty& duty, Duration time) {
    const Instant until = now.instant + time;
    for (int turns = 0; turns < 10'000; ++turns) {
      for (auto& [command, proposal] : std::exchange(proposals_, {})) {
        const state::Applied applied = apply(command);
        duty.applied(now, command, applied, effects);
        if (proposal.then) proposal.then(now, {state_.index(), applied.error}, effects);
      }
      const Instant next = std::max(now.instant, duty.deadline());
      if (proposals_.empty() && next > until) break;
      now.wall = now.wall + (next - now.instant);
      now.instant = next;
      duty.wake(now, effects);
    }
    now.wall = now.wall + (until - now.instant);
    now.instant = until;
  }
  std::vector<RootKeyState> key_states() const {
    std::vector<RootKeyState> out;
    state_.rows<state::RootKeys>("", [&](const auto& key) {
      out.push_back(key->state);
      return true;
    });
    std::ranges::sort(out);
    return out;
  }

  Now now{{1'000'000'000}, {1'795'349'799'000'000'000}};
  std::uint32_t known = 2;
  world::Effects of_world;
  std::vector<Output> outputs;
  std::vector<state::Touched> touched;
  Effects effects{of_world, outputs, touched};

 private:
  Config config_;
  state::State state_;
  Rng rng_{3};
  Chances chances_{Rng{4}, Rng{5}, Rng{6}};
  NodeCredentials credentials_;
  std::vector<std::pair<state::Command, Proposal>> proposals_;
};

class KeyringDuty : public testing::Test {
 protected:
  void begin() { duty.begin(leader.now, leader.effects); }
  void write(const std::string& path) {
    model::Variable variable;
    variable.namespace_ = "default";
    variable.path = path;
    ASSERT_TRUE(keyring::seal_items(leader.state(), {{"path", path}}, rng, variable));
    ASSERT_EQ(leader.apply(state::ChangeVariable{VariableChange::set, variable, leader.now.wall}).error, "");
  }
  SingleServerLeader leader;
  Keyring duty{leader};
  Rng rng{9};
};

using States = std::vector<RootKeyState>;

TEST(KeyringDecisions, FollowFromTheRows) {
  tests::World world;
  Rng rng{9};
  const auto key = [&](const char* id) { return keyring::make_root_key("secret", id, world.now); };
  const auto rotate = [&](bool full) { world.apply(keyring::rotation(world.state, key("second"), full, world.now)); };
  const auto prepublish = [&](Duration wait) {
    model::RootKey next = key("second");
    next.state = RootKeyState::prepublished;
    next.publish_time = world.now + wait;
    world.apply(state::PutRows{{keyring::row_of(next)}, world.now});
  };
  const auto write = [&] {
    model::Variable variable;
    variable.namespace_ = "default";
    variable.path = "v";
    ASSERT_TRUE(keyring::seal_items(world.state, {{"a", "b"}}, rng, variable));
    world.apply(state::ChangeVariable{VariableChange::set, variable, world.now});
  };
  const auto age = [&](Duration time) { world.now = world.now + time; };
  const auto without_rsa = [](auto& fresh) { fresh.settings().keyring.rsa = false; };
  tests::expect_decisions<Keyring>(world, {{"a region of an older release has no key", {}, ""}});
  world.apply(keyring::rotation(world.state, key("first"), false, world.now));
  tests::expect_decisions<Keyring>(world, {{"the key lacks RSA", {}, "RSA key"}},
                                   [](auto& fresh) { fresh.settings().keyring.rsa = true; });
  tests::expect_decisions<Keyring>(
      world,
      {
          {"the key is new", {}, ""},
          {"it is half a rotation period old", [&] { age(15 * 24h); }, "put prepublished key"},
          {"the next key is published",
           [&] {
             age(15 * 24h);
             prepublish(1h);
           },
           ""},
          {"the next key is due", [&] { prepublish({}); }, "put inactive key, put active key"},
          {"a full rotation has left a variable",
           [&] {
             write();
             rotate(true);
           },
           "reseal v"},
          {"it has left none", [&] { rotate(true); }, "put inactive key"},
          {"an old key is unused",
           [&] {
             age(40 * 24h);
             rotate(false);
           },
           "delete 1"},
          {"an old key has a variable",
           [&] {
             write();
             age(40 * 24h);
             rotate(false);
           },
           ""},
      },
      without_rsa);
}

TEST_F(KeyringDuty, ARegionBeginsWithAKeyOnceAllServersKnowThem) {
  leader.known = 1;
  begin();
  leader.run(duty, 10s);
  EXPECT_EQ(leader.key_states(), States{});
  leader.known = 2;
  leader.run(duty, 2s);
  EXPECT_EQ(leader.key_states(), States{RootKeyState::active});
}

TEST_F(KeyringDuty, ARegionOfAnOlderReleaseGetsNone) {
  leader.apply(state::SetClusterMetadata{"cluster", leader.now.wall});
  begin();
  leader.run(duty, 1h);
  EXPECT_EQ(leader.key_states(), States{});
}

TEST_F(KeyringDuty, KeysGiveWayToOthersAndGoWhenNothingNeedsThem) {
  begin();
  leader.run(duty, 1min);
  write("old");
  leader.run(duty, 16 * 24h);
  EXPECT_EQ(leader.key_states(), (States{RootKeyState::active, RootKeyState::prepublished}));
  const std::string first = keyring::active_key(leader.state())->key_id;
  leader.run(duty, 15 * 24h);
  EXPECT_EQ(leader.key_states(), (States{RootKeyState::inactive, RootKeyState::active}));
  EXPECT_NE(keyring::active_key(leader.state())->key_id, first);
  leader.run(duty, 60 * 24h);
  EXPECT_NE(leader.state().row<state::RootKeys>(first), nullptr) << "a variable needs it";
  leader.apply(state::ChangeVariable{VariableChange::remove,
                                     *leader.state().row<state::Variables>(state::pair_key("default", "old")),
                                     leader.now.wall});
  leader.run(duty, 1h);
  EXPECT_EQ(leader.state().row<state::RootKeys>(first), nullptr);
  EXPECT_LE(leader.key_states().size(), 3U) << "they do not pile up";
}

TEST_F(KeyringDuty, AFullRotationSealsAllVariablesAnew) {
  begin();
  leader.run(duty, 1min);
  for (int i = 0; i < 200; ++i) write("v" + std::to_string(i));
  const state::PutRows rotation = keyring::rotation(
      leader.state(), keyring::make_root_key("secret", "next", leader.now.wall), true, leader.now.wall);
  const state::Applied applied = leader.apply(rotation);
  duty.applied(leader.now, rotation, applied, leader.effects);
  leader.run(duty, 1min);
  EXPECT_EQ(leader.key_states(), (States{RootKeyState::inactive, RootKeyState::active}));
  leader.state().rows<state::Variables>("", [&](const auto& variable) {
    EXPECT_EQ(variable->key_id, "next");
    EXPECT_EQ(keyring::open_items(leader.state(), *variable), (keyring::Items{{"path", variable->path}}));
    return true;
  });
}

TEST_F(KeyringDuty, TwoRotationsAtOnceLeaveOneActiveKey) {
  begin();
  leader.run(duty, 1min);
  const auto rotation_to = [&](const char* id) {
    return keyring::rotation(leader.state(), keyring::make_root_key("secret", id, leader.now.wall), false,
                             leader.now.wall);
  };
  for (const state::PutRows& rotation : {rotation_to("first"), rotation_to("second")})
    duty.applied(leader.now, rotation, leader.apply(rotation), leader.effects);
  leader.run(duty, 1min);
  EXPECT_EQ(leader.key_states(), (States{RootKeyState::inactive, RootKeyState::inactive, RootKeyState::active}));
  EXPECT_EQ(keyring::active_key(leader.state())->key_id, "second");
}

TEST_F(KeyringDuty, AnRsaKeyIsMadeBesideTheLoop) {
  leader.makes_rsa();
  begin();
  leader.run(duty, 1min);
  ASSERT_FALSE(leader.of_world.empty());
  const auto* const compute = core::base::get_if<world::Compute>(&leader.of_world.back());
  ASSERT_NE(compute, nullptr);
  EXPECT_TRUE(keyring::active_key(leader.state())->wrapped_rsa.data.empty()) << "the other key signs meanwhile";
  compute->work->run();
  EXPECT_TRUE(duty.computed(leader.now, compute->token, leader.effects));
  leader.run(duty, 1min);
  EXPECT_FALSE(keyring::active_key(leader.state())->wrapped_rsa.data.empty());
  EXPECT_FALSE(duty.computed(leader.now, compute->token, leader.effects));
}

TEST(VariableLocksDuty, FreesALockThatIsNotRenewed) {
  SingleServerLeader leader;
  VariableLocks duty(leader);
  duty.begin(leader.now, leader.effects);
  model::Variable variable;
  variable.namespace_ = "default";
  variable.path = "leader";
  variable.lock = {"mine", 15s, 10s, {}};
  const auto tell = [&](VariableChange change) {
    const state::ChangeVariable command{change, variable, leader.now.wall};
    const state::Applied applied = leader.apply(command);
    duty.applied(leader.now, command, applied, leader.effects);
    return applied.error;
  };
  const auto held_by = [&] { return leader.state().row<state::Variables>(state::Variables::key(variable))->lock.id; };
  EXPECT_EQ(tell(VariableChange::acquire_lock), "");
  leader.run(duty, 14s);
  EXPECT_EQ(tell(VariableChange::renew_lock), "");
  leader.run(duty, 14s);
  EXPECT_EQ(tell(VariableChange::renew_lock), "");
  leader.run(duty, 16s);
  EXPECT_EQ(tell(VariableChange::renew_lock), "variable is locked by another holder") << "it comes too late";
  EXPECT_EQ(held_by(), "mine") << "nobody has it before its delay is over";
  leader.run(duty, 10s);
  EXPECT_EQ(held_by(), "");
  EXPECT_EQ(duty.deadline(), Instant::never());
}

}  // namespace
}  // namespace core::server
