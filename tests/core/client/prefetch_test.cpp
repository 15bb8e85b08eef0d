// Tests what a replacement downloads while its previous allocation still runs.
#include <algorithm>

#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

struct Prefetching : testing::Test {
  Rig rig;
  model::Task task = Rig::task("t");

  Prefetching() {
    rig.run(2s);
    rig.place("old");
    rig.run(2s);
  }
  model::Artifact& add(const std::string& source) {
    model::Artifact& artifact = task.artifacts.emplace_back();
    artifact.getter_source = source;
    artifact.relative_dest = "local/" + std::to_string(task.artifacts.size());
    return artifact;
  }
  void replace(const std::optional<model::Handover>& handover = model::Handover{"old", false, "of a test"}) {
    rig.place_after("old", "new", Rig::job_of({task}));
    rig.placed("new").handover = handover;
    rig.run(2s);
  }
  void stop_old() {
    rig.stop("old");
    rig.run(2s);
  }
  std::ptrdiff_t downloads() const {
    return std::ranges::count_if(rig.effects_seen_, [](const world::Effect& effect) {
      return base::holds_alternative<world::FetchArtifact>(effect);
    });
  }
  bool is_ready() const { return rig.told("new").task_states.at("t").prefetched; }
};

TEST_F(Prefetching, DownloadsOnceAndInstallsAfterTheOldAllocationHasEnded) {
  add("http://x/a");
  replace();
  EXPECT_TRUE(is_ready());
  EXPECT_EQ(downloads(), 1);
  EXPECT_FALSE(rig.dirs_.contains("new"));
  stop_old();
  EXPECT_EQ(rig.running("new"), 1);
  EXPECT_EQ(rig.files_.at({"new", "t/local/1"}), "http://x/a");
  EXPECT_EQ(downloads(), 1);
}

TEST_F(Prefetching, RetriesAndThenFailsTheReplacement) {
  add("http://x/good");
  add("http://x/bad");
  rig.fetch_errors_["http://x/bad"] = "response code 404";
  task.restart_policy = model::RestartPolicy{.attempts = 2, .interval = 1h, .delay = 5s, .mode = "fail"};
  replace();
  EXPECT_FALSE(is_ready());
  rig.run(20s);
  EXPECT_EQ(downloads(), 4);
  EXPECT_EQ(rig.told("new").client_status, model::ClientStatus::failed);
  EXPECT_TRUE(rig.staged_.empty());
}

TEST_F(Prefetching, BeginsAgainAfterARestartOfTheAgent) {
  add("http://x/a");
  replace();
  rig.crash();
  rig.fetch_errors_["http://x/a"] = "response code 404";
  rig.boot();
  rig.run(3s);
  EXPECT_EQ(downloads(), 2);
  EXPECT_FALSE(is_ready());
}

TEST_F(Prefetching, SaysWhatItCannotDownloadYet) {
  add("http://x/${FROM_A_TEMPLATE}");
  replace();
  EXPECT_TRUE(is_ready());
  EXPECT_EQ(downloads(), 0);
  EXPECT_TRUE(rig.events("new").back().starts_with("Prefetch: Artifact 1 is fetched after"));
}

TEST_F(Prefetching, WithoutAHandoverTakesOnlyArtifactsWithAChecksum) {
  add("http://x/backup");
  add("http://x/release").getter_options["checksum"] = "md5:" + std::string(32, '0');
  replace(std::nullopt);
  EXPECT_EQ(downloads(), 1);
  EXPECT_FALSE(is_ready());
  stop_old();
  EXPECT_EQ(rig.running("new"), 1);
  EXPECT_EQ(downloads(), 2);
}

TEST_F(Prefetching, IsNotNeededWithOverlap) {
  replace(model::Handover{"old"});
  EXPECT_EQ(rig.running("old") + rig.running("new"), 2);
}

}  // namespace
}  // namespace tests
