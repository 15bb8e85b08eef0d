// STICKY notices a collection that drops a job's claim, and accepts one that keeps it.
#include <gtest/gtest.h>

#include "simulator/rules/jobs/promises.hpp"

namespace simulator::promises {
namespace {

// The job "db" has ended, and has a claim on the volume "data".
core::state::State state_with_a_claim() {
  core::state::State out;
  const auto apply = [&](const core::state::Command& command) {
    EXPECT_EQ(out.apply(out.index() + 1, command).error, "");
  };
  core::state::RegisterNode registration;
  registration.node.id = "node";
  apply(registration);
  core::state::PutHostVolume put;
  put.volume.namespace_ = "default";
  put.volume.id = put.volume.name = "data";
  put.volume.node_id = "node";
  apply(put);
  core::state::RegisterJob run;
  run.job.namespace_ = "default";
  run.job.id = "db";
  run.job.type = "service";
  run.job.task_groups.resize(1);
  run.job.task_groups[0].name = "db";
  run.job.task_groups[0].volumes["data"] = {.type = "host", .source = "data", .sticky = true};
  apply(run);
  core::model::Allocation alloc;
  alloc.id = "alloc";
  alloc.namespace_ = "default";
  alloc.job_id = alloc.task_group = "db";
  alloc.name = "db.db[0]";
  alloc.node_id = "node";
  apply(
      core::state::ApplyPlanResult{.job = out.job("default", "db"), .placements = {alloc}, .claims_by_instance = true});
  apply(core::state::DeregisterJob{.namespace_ = "default", .job_id = "db"});
  alloc.client_status = core::model::ClientStatus::complete;
  apply(core::state::UpdateAllocsFromClient{.allocs = {alloc}});
  return out;
}

std::string verdict_on_collection(bool keeps_claims) {
  struct NoHosts : Hosts {
    bool works(const core::model::Node& /*node*/) const override { return true; }
    std::optional<std::vector<Process>> processes() const override { return std::nullopt; }
  } const hosts;
  Promises rules({}, hosts, "STICKY");
  rules.restart(core::WallTime{0}, state_with_a_claim());
  rules.committed(
      core::WallTime{0}, rules.state().index() + 1,
      core::state::DeleteEvals{.alloc_ids = {"alloc"}, .jobs = {{"default", "db"}}, .keeps_claims = keeps_claims});
  EXPECT_EQ(rules.state().job("default", "db"), nullptr);
  const auto& broken = rules.broken();
  return broken ? broken->what : "";
}

TEST(StickyRule, NoticesACollectionThatDropsAClaim) {
  EXPECT_EQ(verdict_on_collection(false), "job db loses its claim on volume data");
  EXPECT_EQ(verdict_on_collection(true), "");
}

}  // namespace
}  // namespace simulator::promises
