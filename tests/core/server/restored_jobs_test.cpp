// What a restore does about work that may have been done since the snapshot was saved.
#include "core/server/archive/restored_jobs.hpp"

#include <gtest/gtest.h>
#include <boost/json/serialize.hpp>

#include "core/server/archive/restore_commands.hpp"
#include "core/server/leader/launches.hpp"
#include "tests/core/state/builders.hpp"

namespace core::server {
namespace {

using state::tests::at;

class RestoredLaunches : public testing::Test {
 protected:
  void SetUp() override {
    for (const char* const id : {"fresh", "held", "launched"}) {
      model::Job job = state::tests::job(id);
      job.type = "batch";
      job.submit_time = at(10).unix_ns;
      job.periodic.emplace();
      job.periodic->enabled = true;
      job.periodic->time_zone = "UTC";
      job.periodic->specs = {"@hourly"};
      saved.ok(state::RegisterJob{job, {}, {}, at(10)});
    }
    Rng rng;
    saved.ok(launch_of(*saved.state.job("default", "launched"), at(3600), true, {{}, at(3600)}, rng));
    state::HoldJob hold;
    hold.namespace_ = "default";
    hold.job_id = "held";
    hold.held = true;
    saved.ok(hold);
  }

  void restore(WallTime now, const std::string& server_id = "server") {
    SaveArchive save(saved.state, {{400}, {3}, {1}, {{{server_id, "127.0.0.1:4647", {}}}}}, at(3700));
    save.run();
    archive = save.take().value();
    source.emplace(archive, RestoreCommands::Options{"restore", 1 << 20, now});
    while (!source->is_done()) {
      source->run();
      const OpenArchive::Commands commands = source->take().value();
      for (const auto& command : commands) restored.ok(*command);
    }
    EXPECT_EQ(restored.state.hash(), restored.state.recomputed_hash());
  }

  std::int64_t last_launch(const char* id) const {
    const auto row = restored.state.periodic_launch("default", id);
    return row != nullptr ? row->launch.unix_ns / state::tests::second : 0;
  }

  state::tests::Store saved;
  state::tests::Store restored;
  std::string archive;
  std::optional<RestoreCommands> source;
};

TEST_F(RestoredLaunches, OnlyThoseThatAreDueAreSkippedAndNamed) {
  restore(at(5000));
  EXPECT_EQ(last_launch("fresh"), 5000);
  EXPECT_EQ(last_launch("held"), 0);
  EXPECT_EQ(last_launch("launched"), 3600);
  EXPECT_EQ(boost::json::serialize(restore_report(source->jobs().doubtful_rows())),
            R"({"SkippedLaunches":[{"Namespace":"default","ID":"fresh"}],)"
            R"("UnfinishedJobs":[{"Namespace":"default","ID":"launched/periodic-3600"}]})");
}

TEST_F(RestoredLaunches, ALaterTimeReplacesTheSavedOne) {
  restore(at(9000));
  EXPECT_EQ(last_launch("launched"), 9000);
}

TEST_F(RestoredLaunches, ThoseThatBecomeDueDuringTheRestoreAreSkippedToo) {
  restore(at(7199));
  EXPECT_TRUE(source->jobs().skip_launches(at(7199)).empty());
  EXPECT_EQ(source->jobs().skip_launches(at(7200)).size(), 2U);
}

TEST_F(RestoredLaunches, AnImportSkipsNone) {
  restore(at(9000), imported_server_id);
  EXPECT_EQ(last_launch("fresh"), 0);
  EXPECT_EQ(last_launch("launched"), 3600);
  EXPECT_TRUE(source->jobs().doubtful_rows().empty());
}

}  // namespace
}  // namespace core::server
