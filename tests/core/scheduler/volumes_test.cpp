// Tests how the scheduler, the plan applier and the state store handle volumes.
#include <gtest/gtest.h>

#include "core/scheduler/applier.hpp"
#include "tests/core/scheduler/world.hpp"

namespace {
using namespace tests;

constexpr const char* alone = "single-node-single-writer";

model::DynamicHostVolume add_node_with_volume(World& world, const std::string& node_id,
                                              const std::string& name = "data") {
  model::DynamicHostVolume volume;
  volume.namespace_ = "default";
  volume.id = "on-" + node_id;
  volume.name = name;
  volume.node_id = node_id;
  volume.requested_capabilities = {{"file-system", alone}, {"file-system", "single-node-writer"}};
  model::Node node = make_node(node_id);
  node.host_volumes[name] = {name, "/srv", false, volume.id};
  node.gc_volumes_on_node_gc = node_id == "ephemeral";
  world.add(node);
  world.apply(state::PutHostVolume{volume, world.now});
  return volume;
}

model::Job job_with_volume(const std::string& id, std::int32_t count, model::VolumeRequest request) {
  if (request.type.empty()) request.type = "host";
  if (request.source.empty()) request.source = "data";
  model::Job job = make_job(id, count);
  job.task_groups[0].volumes["data"] = std::move(request);
  return job;
}

void add_csi_volume(World& world, const std::string& id, const std::string& mode) {
  model::CsiVolume volume;
  volume.id = id;
  volume.namespace_ = "default";
  volume.plugin_id = "disks";
  volume.requested_capabilities.push_back({"file-system", mode});
  world.apply(state::PutCsiVolume{volume, world.now});
}

TEST(HostVolumes, HaveOneSingleWriterEach) {
  World world;
  for (const char* node : {"a", "b"}) add_node_with_volume(world, node);
  world.run(job_with_volume("db", 3, {.access_mode = alone}));
  ASSERT_EQ(world.live("db").size(), 2u);
  EXPECT_NE(world.live("db")[0]->node_id, world.live("db")[1]->node_id);
  world.run(job_with_volume("other", 1, {}));
  EXPECT_TRUE(world.live("other").empty());
}

TEST(HostVolumes, AreCheckedAgainByTheApplier) {
  for (const bool is_being_deleted : {false, true}) {
    World world;
    model::DynamicHostVolume volume = add_node_with_volume(world, "a");
    const auto plan = world.plan(world.submit(job_with_volume("late", 1, {.access_mode = alone}))).plan;
    ASSERT_EQ(scheduler::evaluate_plan(world.state, plan).placements.size(), 1u);
    volume.changing = true;
    if (is_being_deleted)
      world.apply(state::PutHostVolume{volume, world.now});
    else
      world.run(job_with_volume("early", 1, {}));
    EXPECT_TRUE(scheduler::evaluate_plan(world.state, plan).placements.empty());
  }
}

TEST(HostVolumes, AreNotHeldByAFailedAllocationInThePlan) {
  World world;
  add_node_with_volume(world, "a");
  world.run(job_with_volume("db", 1, {.access_mode = alone}));
  const std::string id = world.live("db").at(0)->id;
  world.report(id, model::ClientStatus::failed);
  auto plan = world.plan(world.submit(job_with_volume("next", 1, {.access_mode = alone}))).plan;
  plan.placements.push_back(*world.state.alloc(id));
  EXPECT_EQ(scheduler::evaluate_plan(world.state, plan).placements.size(), 2u);
}

TEST(HostVolumes, AreNumberedByAllocation) {
  World world;
  add_node_with_volume(world, "0", "data[0]");
  add_node_with_volume(world, "1", "data[1]");
  world.run(job_with_volume("db", 2, {.per_alloc = true}));
  ASSERT_EQ(world.live("db").size(), 2u);
  for (const auto& alloc : world.live("db")) EXPECT_EQ(alloc->node_id, std::to_string(alloc->index()));
}

TEST(HostVolumes, ThatOneInstanceLacksDoNotHoldBackTheNext) {
  World world;
  add_node_with_volume(world, "1", "data[1]");
  world.run(job_with_volume("db", 2, {.per_alloc = true}));
  EXPECT_EQ(world.live_names("db"), std::vector<std::string>{"db.web[1]"});
}

TEST(HostVolumes, KeepAStickyGroupOverItsVersions) {
  World world;
  for (const char* node : {"a", "b", "c", "d"}) add_node_with_volume(world, node);
  model::Job job = job_with_volume("db", 1, {.sticky = true});
  for (int version = 0; version < 6; ++version) {
    job.task_groups[0].tasks[0].env["VERSION"] = std::to_string(version);
    world.run(job);
  }
  ASSERT_EQ(world.allocs("db").size(), 6u);
  for (const auto& alloc : world.allocs("db")) EXPECT_EQ(alloc->node_id, world.live("db")[0]->node_id);
  world.apply(state::DeregisterJob{"default", "db", true, {}, world.now});
  int claims = 0;
  world.state.rows<state::HostVolumeClaims>("", [&](const auto&) { return ++claims > 0; });
  EXPECT_EQ(claims, 0);
}

TEST(HostVolumes, GoWithTheirNodeOnlyWhereItAsksForThat) {
  World world;
  for (const char* node : {"kept", "ephemeral"}) add_node_with_volume(world, node);
  world.apply(state::DeregisterNodes{{"kept", "ephemeral"}, {}, world.now});
  EXPECT_EQ(world.state.host_volume_on("kept", "data")->state, model::HostVolumeState::unavailable);
  EXPECT_EQ(world.state.host_volume_on("ephemeral", "data"), nullptr);
  EXPECT_EQ(world.state.hash(), world.state.recomputed_hash());
}

TEST(CsiVolumes, CountAgainstTheLimitOfANode) {
  World world;
  model::Node node = make_node("a");
  node.csi_node_plugins["disks"] = {.plugin_id = "disks", .healthy = true, .node_info = {{.max_volumes = 2}}};
  world.add(node);
  world.add(make_node("without"));
  for (const char* id : {"data[0]", "data[1]", "data[2]"}) add_csi_volume(world, id, "single-node-writer");
  const auto eval = world.run(job_with_volume("db", 3, {.type = "csi", .per_alloc = true}));
  EXPECT_EQ(world.live("db").size(), 2u);
  const auto& why = eval.failed_tg_allocs.at("web").constraint_filtered;
  EXPECT_TRUE(why.contains("CSI plugin disks has the maximum number of volumes on client a"));
  EXPECT_TRUE(why.contains("CSI plugin disks is missing from client without"));
}

TEST(CsiVolumes, TakeASecondWriterOnlyWhenTheFirstIsReleased) {
  using enum model::CsiClaimState;
  World world;
  add_csi_volume(world, "data", "multi-node-single-writer");
  // The claims request multi-writer access, but the volume allows only one writer.
  const auto is_applied = [&](const char* alloc_id, model::CsiClaimState to, bool read_only = false) {
    const model::CsiClaim claim{
        .alloc_id = alloc_id, .mode = {"file-system", "multi-node-multi-writer"}, .read_only = read_only, .state = to};
    return world.state.apply(++world.index, state::ChangeCsiClaim{"default", "data", claim, world.now}).error.empty();
  };
  EXPECT_TRUE(is_applied("reader", taken, true));
  for (const auto step : {taken, attached, unmounted}) {
    EXPECT_TRUE(is_applied("first", step));
    EXPECT_FALSE(is_applied("second", taken));
  }
  EXPECT_TRUE(is_applied("first", released));
  EXPECT_FALSE(is_applied("first", attached)) << "a late step brings no claim back";
  EXPECT_TRUE(is_applied("second", taken));
}

}  // namespace
