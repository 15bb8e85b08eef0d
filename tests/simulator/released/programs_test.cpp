// Code as programs of release 0.3.0 wrote it, with that release's header paths.
#include <memory>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "core/client/alloc/alloc_runner.hpp"
#include "simulator/checkers/collected.hpp"
#include "simulator/promises/promises.hpp"
#include "tests/simulator/made_up_server.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace state = core::state;

TEST(ReleasedPrograms, ChangeTheEventsOfATask) {
  model::TaskState task;
  task.events.assign(2, {.type = "old"});
  task.events.pack();
  const model::TaskState other = task;
  task.events.insert(task.events.cbegin() + 1, {.type = "new"});
  ASSERT_EQ(task.events.size(), 3U);
  EXPECT_EQ(task.events[1].type, "new");
  EXPECT_EQ(erase_if(task.events, [](const model::TaskEvent& event) { return event.type == "old"; }), 2U);
  EXPECT_EQ(other.events.size(), 2U);
}

TEST(ReleasedPrograms, EraseATaskAtAnIterator) {
  model::AllocatedResources resources;
  for (const char* name : {"a", "c", "d"}) resources.tasks[name] = {};
  resources.tasks.share();
  const model::AllocatedResources other = resources;
  EXPECT_EQ(resources.tasks.erase(std::as_const(resources.tasks).lower_bound("b"))->first, "d");
  EXPECT_FALSE(resources.tasks.contains("c"));
  EXPECT_TRUE(other.tasks.contains("c"));
}

TEST(ReleasedPrograms, TransformANetworkStatus) {
  const auto address_of = [](const model::AllocNetworkStatus& status) { return status.address; };
  model::Allocation alloc;
  EXPECT_FALSE(alloc.network_status.transform(address_of));
  alloc.network_status.emplace().address = "10.0.0.1";
  EXPECT_EQ(alloc.network_status.transform(address_of), "10.0.0.1");
}

TEST(ReleasedPrograms, WatchMetricsThroughAWeakPointer) {
  for (const bool is_packed : {false, true}) {
    model::Allocation alloc;
    alloc.metrics = std::make_shared<model::AllocMetric>(model::AllocMetric{.nodes_evaluated = 7});
    if (is_packed) alloc.metrics.pack();
    const std::weak_ptr<const model::AllocMetric> watched = alloc.metrics;
    std::shared_ptr<const model::AllocMetric> owner(alloc.metrics);
    alloc.metrics.reset();
    ASSERT_FALSE(watched.expired());
    EXPECT_EQ(watched.lock()->nodes_evaluated, 7);
    owner.reset();
    EXPECT_TRUE(watched.expired());
  }
}

TEST(ReleasedPrograms, ReadAnIndexAsAMap) {
  const auto alloc = std::make_shared<const model::Allocation>(model::Allocation{.id = "a"});
  state::AllocIndex index;
  index.put("node", alloc);
  const state::PersistentMap<state::Ref<model::Allocation>>& map = index;
  ASSERT_EQ(map.size(), 1U);
  EXPECT_EQ(map.begin()->key, state::pair_key("node", "a"));
  EXPECT_EQ(map.begin()->value, alloc);
}

TEST(ReleasedPrograms, BindTheRuleAndTheMessageOfAViolation) {
  const auto& [rule, what] = Violation{"PLACE", {}, "too full"};
  EXPECT_EQ(rule + ": " + what, "PLACE: too full");
  auto [name, text] = Violation{"PLACE", {}, "too"};
  EXPECT_EQ(text += " full", what);
}

// These are templates, whose definitions compatibility.library_test does not look for. This fails to link without them.
[[gnu::used]] void report_folders(core::client::Turn& turn, core::client::AllocRunner& runner,
                                  core::client::AllocFolder& folder) {
  runner.folder_made(turn, std::string());
  runner.folder_made(turn, {"id", "error"});
  folder.made(turn, "error");
}

// Returns what Collected says of a command that turns `before` into `after`.
Rule::Wrong collected(const state::Command& command, const state::State& before, const state::State& after) {
  MadeUpServer server(0, {"a"});
  server.state = after;
  return Collected().committed({server.sight(), {.index = {2}}, &command, &before});
}

TEST(ReleasedPrograms, CollectedReportsAReadyNodeUnlessItIsPurged) {
  state::RegisterNode registration;
  registration.node.id = registration.node.name = "n";
  registration.node.status = model::NodeStatus::ready;
  state::State before;
  ASSERT_EQ(before.apply(1, registration).error, "");
  EXPECT_EQ(collected(state::DeleteEvals{.node_ids = {"n"}}, before, {}), "n is garbage collected but is not down");
  EXPECT_FALSE(collected(state::DeleteEvals{.node_ids = {"n"}}, before, before));
  EXPECT_FALSE(collected(state::DeregisterNodes{.node_ids = {"n"}}, before, {}));
}

TEST(ReleasedPrograms, CollectedReportsALiveJob) {
  state::RegisterJob registration;
  registration.job.id = "web";
  registration.job.namespace_ = "default";
  registration.job.type = "system";
  state::State before;
  ASSERT_EQ(before.apply(1, registration).error, "");
  const state::DeleteEvals garbage{.jobs = {{"default", "web"}}};
  EXPECT_EQ(collected(garbage, before, {}), "job web is garbage collected before it has ended");
  EXPECT_FALSE(collected(garbage, before, before));
}

}  // namespace
}  // namespace simulator::checkers
