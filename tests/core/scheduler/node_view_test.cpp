// A node view cached between evaluations matches the state after any sequence of changes.
#include "core/scheduler/node_view.hpp"

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "core/describe/compare.hpp"
#include "tests/core/scheduler/world.hpp"

namespace tests::node_view {
namespace {

void change_a_node(World& world) {
  const std::string id = "n" + std::to_string(*rc::gen::inRange(0, 60));
  const bool is_known = world.state.node(id) != nullptr;
  const int what = *rc::gen::inRange(0, 4);
  if (is_known && what == 0) return world.set_status(id, model::NodeStatus::down);
  if (is_known && what == 1) {
    state::DeregisterNodes removal;
    removal.node_ids = {id};
    world.apply(removal);
    return;
  }
  model::Node node = make_node(id);
  node.datacenter = *rc::gen::element<std::string>("dc1", "dc2");
  node.node_pool = *rc::gen::element<std::string>("default", "gpu");
  node.node_class = std::to_string(*rc::gen::inRange(0, 30));
  node.node_resources.memory.memory_mb = *rc::gen::inRange(100, 4096);
  world.add(node);
}

void expect_rows_of(const state::State& state, const scheduler::NodeView& view) {
  RC_ASSERT(view.rows().size() == state.node_count());
  std::map<std::tuple<std::string, std::string, std::string, bool>, std::uint32_t> kinds;
  std::map<std::uint32_t, bool> used;
  auto row = view.rows().begin();
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    RC_ASSERT(row->node == node.get());
    RC_ASSERT(row->total.memory_mb == scheduler::capacity_of(*node).memory_mb);
    RC_ASSERT(row->kind < view.kinds());
    const auto kind =
        kinds.try_emplace({node->node_pool, node->datacenter, node->computed_class, node->ready()}, row->kind);
    RC_ASSERT(kind.first->second == row->kind);
    used[row->kind] = true;
    ++row;
    return true;
  });
  RC_ASSERT(used.size() == kinds.size());
}

RC_GTEST_PROP(NodeView, FollowsAnyStateAndChangesNoPlan, ()) {
  World world;
  const model::Evaluation eval = world.submit(make_job("web", 5));
  scheduler::NodeView kept;
  std::vector<state::State> states;
  for (int round = 0; round < 8; ++round) {
    for (int changes = *rc::gen::inRange(0, 20); changes > 0; --changes) change_a_node(world);
    states.push_back(world.state);
    const state::State& any = states[*rc::gen::inRange<std::size_t>(0, states.size())];
    const auto with_kept = scheduler::plan(any, eval, core::Rng{7}, world.now, {}, kept);
    const auto with_new = scheduler::plan(any, eval, core::Rng{7}, world.now, {});
    RC_ASSERT(core::describe::equal(with_kept.plan, with_new.plan));
    RC_ASSERT(core::describe::equal(with_kept.eval, with_new.eval));
    expect_rows_of(any, kept);
  }
}

TEST(NodeView, ForgetsKindsThatNoNodeHas) {
  World world;
  scheduler::NodeView kept;
  model::Node node = make_node("n0");
  for (int i = 0; i < 200; ++i) {
    node.datacenter = "dc" + std::to_string(i);
    world.add(node);
    kept.update(world.state);
    ASSERT_LE(kept.kinds(), 20U);
  }
}

}  // namespace
}  // namespace tests::node_view
