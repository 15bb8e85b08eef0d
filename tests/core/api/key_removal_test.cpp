// Tests whether a root key that is in use can be removed. Covers each kind of use with garbage collection, `keyring
// remove` and `keyring remove -force`.
#include <functional>

#include "core/keyring/items.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/server/leader/keyring.hpp"
#include "tests/core/api/fixture.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace core::api::tests {
namespace {

class KeyRemoval : public Api {
 protected:
  using World = ::tests::World;
  enum class Way { collection, remove, remove_by_force };

  static void rotate(World& world, const std::string& key_id) {
    world.apply(keyring::rotation(world.state, keyring::make_root_key("secret", key_id, world.now), false, world.now));
  }
  static void run_task(World& world) { world.run(::tests::make_job("web", 1)); }
  static void end_task(World& world) {
    run_task(world);
    world.report(world.live("web").at(0)->id, model::ClientStatus::complete);
  }
  static void write_variable(World& world) {
    model::Variable variable;
    variable.namespace_ = "default";
    variable.path = "path";
    ASSERT_TRUE(keyring::seal_items(world.state, {{"key", "value"}}, world.rng, variable));
    world.apply(state::ChangeVariable{model::VariableChange::set, variable, world.now});
  }

  /// Returns true if `way` removes the old key. Calls `use` while that key is active, or after the next rotation if
  /// `afterwards` is set.
  bool is_removed(Way way, const std::function<void(World&)>& use, bool afterwards) {
    ::tests::DutyBench<server::Keyring> bench;
    World& world = bench.world;
    world.add_nodes(1);
    rotate(world, "old");
    if (!afterwards) use(world);
    if (way == Way::collection) world.now = world.now + 1000h;
    rotate(world, "new");
    if (afterwards) use(world);
    view.held = world.state;
    if (way != Way::collection) {
      const Outcome outcome =
          ask("DELETE", std::string("/v1/operator/keyring/key/old") + (way == Way::remove ? "" : "?force=true"));
      if (const auto* const wanted = core::base::get_if<Write>(&outcome)) world.apply(wanted->command);
    }
    bench.begin();
    for (int turn = 0; turn < 5; ++turn) {
      bench.wait(1s);
      bench.commit();
    }
    world.state.rows<state::Variables>("", [&](const auto& variable) {
      EXPECT_TRUE(keyring::open_items(world.state, *variable)) << "no way loses a variable";
      return true;
    });
    return world.state.row<state::RootKeys>("old") == nullptr;
  }
};

TEST_F(KeyRemoval, OnlyForceRemovesAKeyThatIsInUse) {
  struct Use {
    const char* name;
    std::function<void(World&)> make;
    bool afterwards;
    bool keeps_the_key;
  };
  const std::vector<Use> uses{{"a variable", write_variable, false, true},
                              {"a running task", run_task, false, true},
                              {"a task that has ended", end_task, false, false},
                              {"a later variable", write_variable, true, false},
                              {"a later task", run_task, true, false}};
  for (const Use& use : uses)
    for (const Way way : {Way::collection, Way::remove, Way::remove_by_force})
      EXPECT_EQ(is_removed(way, use.make, use.afterwards), !use.keeps_the_key || way == Way::remove_by_force)
          << use.name << ", way " << static_cast<int>(way);
}

}  // namespace
}  // namespace core::api::tests
