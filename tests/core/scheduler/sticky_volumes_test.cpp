// Sticky host volumes stay with their instance, whether or not the region can store claims that name one.
#include <map>

#include <gtest/gtest.h>

#include "tests/core/scheduler/web_job.hpp"

namespace {
using namespace tests;

struct StickyJob : testing::Test, WebJob {
  using Homes = std::map<std::int32_t, std::string>;

  void add_storage_node(const std::string& id, const std::vector<std::string>& names = {"data"}) {
    model::Node node = make_node(id);
    node.name = id;
    for (const std::string& name : names) node.host_volumes[name] = {name, "/srv", false, name + id};
    world.add(node);
    for (const std::string& name : names) {
      model::DynamicHostVolume volume;
      volume.namespace_ = "default";
      volume.id = name + id;
      volume.name = name;
      volume.node_id = id;
      for (const char* mode : {"single-node-writer", "single-node-single-writer", "single-node-multi-writer"})
        volume.requested_capabilities.push_back({"file-system", mode});
      world.apply(state::PutHostVolume{volume, world.now});
    }
  }

  static model::Job sticky(model::Job job, const std::string& mode = "", const std::string& source = "data") {
    job.task_groups[0].volumes[source] = {.type = "host", .source = source, .access_mode = mode, .sticky = true};
    return job;
  }

  Homes start(int nodes, std::int32_t count) {
    for (int i = 0; i < nodes; ++i) add_storage_node(std::to_string(i));
    deploy(sticky(service(count, "a")));
    return homes();
  }

  Homes homes(const std::string& release = "a") const {
    Homes out;
    for (const Alloc& alloc : of_release(release)) out[alloc->index()] = alloc->node_id;
    return out;
  }

  void scale_to_zero() {
    world.run(sticky(service(0, "a")));
    for (const Alloc& alloc : world.allocs("web")) report_killed(alloc->id);
  }

  void collect(bool spares_needed = true) {
    state::DeleteEvals garbage;
    for (const Alloc& alloc : world.allocs("web"))
      if (!spares_needed || !scheduler::identifies_claim(world.state, *alloc)) garbage.alloc_ids.push_back(alloc->id);
    world.apply(garbage);
  }

  void collect_job(bool keeps_claims = true) {
    world.apply(state::DeregisterJob{"default", "web", false, {}, world.now});
    evaluate();
    for (const Alloc& alloc : world.allocs("web")) report_killed(alloc->id);
    state::DeleteEvals garbage{.jobs = {{"default", "web"}}, .keeps_claims = keeps_claims};
    for (const Alloc& alloc : world.allocs("web")) garbage.alloc_ids.push_back(alloc->id);
    world.state.evals_of_job("default", "web", [&](const auto& eval) {
      garbage.eval_ids.push_back(eval->id);
      return true;
    });
    world.apply(garbage);
    ASSERT_EQ(world.state.job("default", "web"), nullptr);
  }

  std::vector<model::HostVolumeClaim> claims() const {
    std::vector<model::HostVolumeClaim> out;
    world.state.rows<state::HostVolumeClaims>("", [&](const auto& claim) {
      out.push_back(*claim);
      return true;
    });
    return out;
  }

  std::string warnings() const {
    std::string out;
    for (const Alloc& alloc : world.live("web"))
      for (const std::string& warning : alloc->data_warnings) out += warning + ";";
    return out;
  }

  static std::string wait_of(const model::Evaluation& eval) {
    return eval.failed_tg_allocs.at("web").volume_waits.at(0);
  }
};

struct StickyAtEachLevel : StickyJob, testing::WithParamInterface<bool> {
  StickyAtEachLevel() { world.names_claims = GetParam(); }
};
INSTANTIATE_TEST_SUITE_P(NamedClaims, StickyAtEachLevel, testing::Bool());

TEST_P(StickyAtEachLevel, CanariesAndUpdatesGetTheirInstancesVolume) {
  const Homes before = start(6, 4);
  deploy(sticky(service(4, "b", 2, 2)));
  EXPECT_EQ(homes("b"), before);
  EXPECT_EQ(warnings(), "");
}

TEST_P(StickyAtEachLevel, ACanaryWaitsForASingleWriter) {
  const std::string home = start(2, 1).at(0);
  const auto eval = world.run(sticky(service(1, "b", 1, 1), "single-node-single-writer"));
  EXPECT_EQ(live(), "0:a");
  EXPECT_EQ(wait_of(eval), "web.web[0] waits for its sticky volume \"data\" (data" + home + ") on node " + home);
}

TEST_P(StickyAtEachLevel, AHigherCountReturnsEachInstanceAndOneThatWaitsBlocksNoOther) {
  Homes before = start(6, 5);
  scale_to_zero();
  collect();
  world.set_status(before.at(0), model::NodeStatus::down);
  EXPECT_TRUE(wait_of(world.run(sticky(service(5, "a")))).ends_with("on node " + before.at(0) + ", which is down"));
  EXPECT_EQ(live(), "1:a 2:a 3:a 4:a");
  set_node(before.at(0), model::NodeStatus::ready);
  EXPECT_EQ(homes(), before);
}

TEST_P(StickyAtEachLevel, ALowerCountKeepsTheLowestIndexesWithTheirData) {
  const Homes before = start(3, 2);
  crash(of_release("a").at(0)->id);
  world.run(sticky(service(1, "a")));
  pass_time(31s);
  EXPECT_EQ(homes(), (Homes{{0, before.at(0)}}));
}

TEST_P(StickyAtEachLevel, InstancesShareAVolumeOnlyOnRequestAndThenKeepIt) {
  start(1, 1);
  EXPECT_EQ(wait_of(world.run(sticky(service(2, "a")))),
            "web.web[1] needs a volume \"data\" that no other instance has claimed");
  deploy(sticky(service(2, "b"), "single-node-multi-writer"));
  add_storage_node("empty");
  world.names_claims = true;
  deploy(sticky(service(2, "c")));
  EXPECT_EQ(homes("c"), (Homes{{0, "0"}, {1, "0"}}));
  ASSERT_EQ(claims().size(), 2U);
  EXPECT_EQ(claims()[1].alloc_name, "web.web[1]");
  EXPECT_EQ(world.state.hash(), world.state.recomputed_hash());
}

TEST_P(StickyAtEachLevel, ASecondVolumeMustBeBesideTheFirst) {
  start(1, 1);
  add_storage_node("both", {"data", "logs"});
  world.run(sticky(sticky(service(1, "b")), "", "logs"));
  EXPECT_EQ(live(), "0:a");
}

TEST_P(StickyAtEachLevel, AnInstanceWaitsForAPurgedNodeUntilItsClaimIsDeleted) {
  start(1, 1);
  add_storage_node("empty");
  world.apply(state::DeregisterNodes{{"0"}, {}, world.now});
  EXPECT_TRUE(wait_of(evaluate()).ends_with("which no longer exists"));
  world.apply(state::DeleteHostVolumeClaim{"default", claims().at(0).id, world.now});
  evaluate();
  EXPECT_EQ(homes().at(0), "empty");
  EXPECT_TRUE(warnings().contains("does not have this instance's data, which is in volume \"data\" (data0)"));
}

TEST_F(StickyJob, WarnsOfADeletedVolumeAfterAllAllocationsAreCollected) {
  const std::string home = start(2, 1).at(0);
  scale_to_zero();
  collect();
  world.apply(state::DeleteHostVolume{"default", "data" + home, world.now});
  world.run(sticky(service(1, "a")));
  EXPECT_EQ(warnings(), "Sticky volume \"data\" does not have this instance's data: its earlier volume was deleted;");
}

// The second allocation of each instance sees the claim that the same plan made for the first.
TEST_F(StickyJob, WarnsBothAReplacementAndItsCanaryOfADeletedVolume) {
  start(4, 2);
  for (const Alloc& alloc : of_release("a")) {
    world.report(alloc->id, model::ClientStatus::failed);
    world.apply(state::DeleteHostVolume{"default", "data" + alloc->node_id, world.now});
  }
  world.now = world.now + 31s;
  world.run(sticky(service(2, "b", 2, 2)));
  ASSERT_EQ(live(), "0:a 0:b 1:a 1:b");
  const std::vector<std::string> expected{
      "Sticky volume \"data\" does not have this instance's data: its earlier volume was deleted"};
  for (const Alloc& alloc : world.live("web")) EXPECT_EQ(alloc->data_warnings, expected) << alloc->name;
}

TEST_F(StickyJob, FindsItsDataAfterAPurgeAndWarnsOfAnothers) {
  const Homes before = start(5, 5);
  const auto purge = [&] {
    scale_to_zero();
    collect();
    world.apply(state::DeregisterJob{"default", "web", true, {}, world.now});
  };
  purge();
  world.run(sticky(service(5, "a")));
  EXPECT_EQ(homes(), before);
  EXPECT_EQ(warnings(), "");
  purge();
  world.set_status(before.at(0), model::NodeStatus::down);
  world.run(sticky(service(1, "a")));
  EXPECT_TRUE(warnings().contains("has the data of web.web["));
}

TEST_P(StickyAtEachLevel, AnInstanceWaitsForItsVolumeAfterItsJobWasCollected) {
  const Homes before = start(3, 1);
  collect_job();
  world.set_status(before.at(0), model::NodeStatus::down);
  EXPECT_TRUE(wait_of(world.run(sticky(service(1, "a")))).ends_with("on node " + before.at(0) + ", which is down"));
  EXPECT_EQ(live(), "");
  set_node(before.at(0), model::NodeStatus::ready);
  EXPECT_EQ(homes(), before);
  EXPECT_FALSE(claims().at(0).outlived_job);
}

TEST_F(StickyJob, LosesItsClaimsToTheCollectionOfAnEarlierRelease) {
  start(1, 1);
  collect_job(false);
  EXPECT_TRUE(claims().empty());
}

TEST_F(StickyJob, LeavesNoRowBehindOnceTheClaimsOfACollectedJobHaveEnded) {
  start(3, 3);
  world.apply(state::DeleteHostVolumeClaim{"default", claims().at(0).id, world.now});
  collect_job();
  ASSERT_EQ(claims().size(), 2U);
  world.apply(state::DeleteHostVolumeClaim{"default", claims().at(0).id, world.now});
  ASSERT_EQ(claims().size(), 1U);
  world.apply(state::DeleteHostVolume{"default", claims().at(0).volume_id, world.now});
  EXPECT_TRUE(claims().empty());
  EXPECT_EQ(world.state.hash(), world.state.recomputed_hash());
}

TEST_F(StickyJob, KeepsNoClaimOfALaunchedOrSystemJob) {
  start(1, 1);
  model::Job job = *world.state.job("default", "web");
  EXPECT_TRUE(state::outlives_collection(claims().at(0), job));
  job.type = "system";
  EXPECT_FALSE(state::outlives_collection(claims().at(0), job));
  job.type = "batch";
  job.parent_id = "nightly";
  EXPECT_FALSE(state::outlives_collection(claims().at(0), job));
}

TEST_F(StickyJob, TakesOverOldClaimsWhoseAllocationsAreGone) {
  world.names_claims = false;
  start(6, 2);
  scale_to_zero();
  collect(false);
  world.names_claims = true;
  world.run(sticky(service(2, "a")));
  EXPECT_EQ(claims().size(), 2U);
  EXPECT_TRUE(warnings().contains("may have the data of another instance"));
}

TEST_F(StickyJob, StaysOnItsVolumesWhenTheyBecomeSticky) {
  for (int i = 0; i < 6; ++i) add_storage_node(std::to_string(i));
  model::Job loose = sticky(service(3, "a"), "single-node-single-writer");
  loose.task_groups[0].volumes.at("data").sticky = false;
  deploy(loose);
  const Homes before = homes();
  deploy(sticky(service(3, "b")));
  EXPECT_EQ(homes("b"), before);
}

TEST_F(StickyJob, OfTypeSystemUsesANewNodeWhileAnotherIsGone) {
  add_storage_node("old");
  model::Job job = sticky(make_job("web", 1));
  job.type = "system";
  world.run(job);
  world.apply(state::DeregisterNodes{{"old"}, {}, world.now});
  add_storage_node("new");
  evaluate();
  EXPECT_EQ(world.live("web").at(0)->node_id, "new");
}

TEST_F(StickyJob, WarnsThatACanaryGetsAnEmptyDisk) {
  world.add_nodes(1);
  const auto with_disk = [](model::Job job) {
    job.task_groups[0].ephemeral_disk = model::EphemeralDisk{.sticky = true};
    return job;
  };
  deploy(with_disk(service(1, "a")));
  model::Allocation started = *of_release("a").at(0);
  started.task_states["server"].started_at = world.now;
  world.apply(state::UpdateAllocsFromClient{{started}, {}, world.now});
  world.run(with_disk(service(1, "b", 1, 1)));
  EXPECT_EQ(warnings(), "Sticky ephemeral disk starts empty: a canary does not inherit data;");
}

}  // namespace
