// Tests the steps before a task starts, such as volumes and artifacts, with a complete client.
#include <gtest/gtest.h>

#include "core/model/run_result.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;
using std::chrono::seconds;

model::Artifact artifact(const std::string& source, const std::string& to = "local/") {
  model::Artifact out;
  out.getter_source = source;
  out.relative_dest = to;
  return out;
}

template <class T>
std::vector<T> asked_for(const Rig& rig) {
  std::vector<T> out;
  for (const world::Effect& effect : rig.effects_seen_)
    if (const auto* one = core::base::get_if<T>(&effect)) out.push_back(*one);
  return out;
}

TEST(Artifacts, AreThereWhenTheTaskStarts) {
  Rig rig;
  model::Task task = Rig::task("t");
  task.env = {{"VERSION", "1.2"}};
  task.artifacts = {artifact("http://x/app-${VERSION}.tar.gz"), artifact("http://x/y", "../alloc/data/")};
  rig.run(seconds(2));
  rig.place("a1", Rig::job_of({task}));
  rig.run(seconds(2));
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.files_.at({"a1", "t/local"}), "http://x/app-1.2.tar.gz");
  EXPECT_EQ(rig.files_.at({"a1", "alloc/data"}), "http://x/y");
  std::size_t fetched = 0;
  for (const world::Effect& effect : rig.effects_seen_) {
    fetched += core::base::holds_alternative<world::FetchArtifact>(effect) ? 1 : 0;
    EXPECT_TRUE(!core::base::holds_alternative<world::StartTask>(effect) || fetched == 2);
  }
  EXPECT_EQ(rig.events("a1").at(2), "Downloading Artifacts: Client is downloading artifacts");
}

TEST(Artifacts, ThatFailAreFetchedAgainByThePolicyAndTheOthersAreNot) {
  Rig rig;
  model::Task task = Rig::task("t");
  const std::string bad = "https://me:secret@x/bad";
  task.artifacts = {artifact("good"), artifact(bad)};
  rig.fetch_errors_[bad] = "response code 404";
  rig.run(seconds(2));
  rig.place("a1", Rig::job_of({task}));
  rig.run(seconds(5));
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_EQ(rig.events("a1").at(3),
            "Failed Artifact Download: failed to download artifact "
            "\"https://me:redacted@x/bad\": response code 404");
  rig.crash();  // downloaded files also survive an agent restart
  rig.fetch_errors_.clear();
  rig.boot();
  rig.run(seconds(60));
  EXPECT_EQ(rig.running("a1"), 1);
  std::map<std::string, int> times;
  for (const auto& fetch : asked_for<world::FetchArtifact>(rig)) ++times[fetch.source];
  EXPECT_EQ(times, (std::map<std::string, int>{{"good", 1}, {bad, 2}}));
}

TEST(Artifacts, AreGivenUpWhenTheTaskIsToStop) {
  Rig rig;
  model::Task task = Rig::task("t");
  task.artifacts = {artifact("slow")};
  rig.host_holds_work_ = true;
  rig.run(seconds(2));
  rig.place("a1", Rig::job_of({task}));
  rig.run(seconds(5));
  rig.stop("a1");
  rig.run(seconds(5));
  ASSERT_EQ(asked_for<world::EndWork>(rig).size(), 1u);
  EXPECT_EQ(asked_for<world::EndWork>(rig)[0].token, asked_for<world::FetchArtifact>(rig)[0].token);
  EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::complete);
  EXPECT_TRUE(asked_for<world::StartTask>(rig).empty());
}

class ArtifactAttempts : public testing::Test {
 protected:
  void place(const std::string& source, const client::Config& config = Rig::default_config()) {
    rig.emplace(config);
    rig->failed_attempts_ = answers;
    rig->install_error_ = install_error;
    model::Task task = Rig::task("t");
    task.artifacts = {artifact(source)};
    rig->run(seconds(2));
    rig->place("a1", Rig::job_of({task}));
  }
  std::vector<world::FetchArtifact> attempts() const { return asked_for<world::FetchArtifact>(*rig); }

  const world::ArtifactFetched broke{.error = "broke", .recoverable = true, .interrupted = true};
  std::deque<world::ArtifactFetched> answers;
  std::string install_error;
  std::optional<Rig> rig;
};

TEST_F(ArtifactAttempts, ResumeAfterGrowingPausesWithinOneTimeLimit) {
  answers = {broke, {.error = "busy", .status = 503}, broke};
  place("http://x/y");
  rig->run(seconds(10));
  const auto all = attempts();
  ASSERT_EQ(all.size(), 4u);
  for (std::size_t i = 1; i < all.size(); ++i) {
    EXPECT_EQ(all[i].resumes, all[i - 1].token);
    EXPECT_EQ(all[i - 1].limits.time - all[i].limits.time, std::chrono::milliseconds(250 << i));
  }
  EXPECT_EQ(rig->running("a1"), 1);
  EXPECT_EQ(rig->events("a1").size(), 4u) << "retries are no events of the task";
}

TEST_F(ArtifactAttempts, EndAndAreDiscardedWhenRetriesOrTimeRunOutOrTheErrorStays) {
  client::Config hurried = Rig::default_config();
  hurried.artifacts.time = seconds(1);
  const auto fails_with = [&](const std::string& text, std::size_t count, const client::Config& config) {
    place("http://x/y", config);
    rig->run(seconds(10));
    EXPECT_EQ(attempts().size(), count);
    EXPECT_EQ(rig->events("a1").at(3), "Failed Artifact Download: failed to download artifact \"http://x/y\": " + text);
    EXPECT_TRUE(rig->staged_.empty());
    EXPECT_FALSE(rig->files_.contains({"a1", "t/local"}));
  };
  answers.assign(4, broke);
  fails_with("broke (tried 4 times)", 4, Rig::default_config());
  fails_with("broke (tried 2 times)", 2, hurried);
  answers = {{.error = "gone", .recoverable = true, .status = 404}};
  fails_with("gone", 1, Rig::default_config());
  answers.clear();
  install_error = "no space";
  fails_with("no space", 1, Rig::default_config());
}

TEST_F(ArtifactAttempts, AreDiscardedWhenTheTaskStopsBetweenTwo) {
  client::Config config = Rig::default_config();
  config.artifacts.retries = 100;
  answers.assign(100, broke);
  place("http://x/y", config);
  rig->run(seconds(20));
  EXPECT_EQ(rig->staged_.size(), 1u);
  const std::size_t before = attempts().size();
  rig->stop("a1");
  rig->run(seconds(60));
  EXPECT_EQ(attempts().size(), before);
  EXPECT_TRUE(rig->staged_.empty());
}

TEST_F(ArtifactAttempts, AtARepositoryHaveTheirOwnTimeLimit) {
  client::Config config = Rig::default_config();
  config.artifact_git_timeout = seconds(77);
  place("git::https://x/y.git", config);
  rig->run(seconds(2));
  EXPECT_EQ(attempts().at(0).limits.time, seconds(77));
}

TEST(Volumes, MustBeOnTheNode) {
  client::Config config = Rig::default_config();
  config.host_volumes["ledger"] = {"ledger", "/srv/ledger", false};
  for (const std::string source : {"ledger", "other"}) {
    Rig rig(config);
    model::Job job = Rig::job_of({Rig::task("t")});
    job.task_groups[0].volumes["data"] = {.name = "data", .type = "host", .source = source};
    rig.run(seconds(2));
    rig.place("a1", job);
    rig.run(seconds(2));
    EXPECT_EQ(rig.running("a1"), source == "ledger" ? 1 : 0);
    const std::string third = rig.events("a1").at(2);
    EXPECT_EQ(third.find("Setup Failure: host volume validation error: missing other") == 0, source == "other")
        << third;
  }
}

TEST(Volumes, AreRefusedWhereTheDriverCannotMountThem) {
  client::Config config = Rig::default_config();
  config.host_volumes["ledger"] = {"ledger", "/srv/ledger", false};
  Rig rig(config);
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].volumes["data"] = {.name = "data", .type = "host", .source = "ledger"};
  job.task_groups[0].tasks[0].volume_mounts = {{.volume = "data", .destination = "/data"}};
  rig.run(seconds(2));
  rig.place("a1", job);
  rig.run(seconds(2));
  EXPECT_EQ(rig.events("a1").at(2), "Setup Failure: task driver \"raw_exec\" for \"t\" does not support host volumes");
}

TEST(Allocations, WaitForTheOneWhosePlaceTheyTake) {
  Rig rig;
  rig.run(seconds(2));
  rig.place("a1");
  rig.run(seconds(2));
  rig.processes_.at({"a1", "t"}).back().ignores_signals = true;
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].ephemeral_disk = model::EphemeralDisk{.sticky = true};
  rig.stop("a1");
  rig.place_after("a1", "a2", job);
  rig.run(seconds(3));
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.running("a2"), 0);
  rig.run(seconds(10));  // past the kill timeout
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_EQ(rig.running("a2"), 1);
  EXPECT_EQ(asked_for<world::MakeAllocDir>(rig).back().data_from, "a1");
}

TEST(Allocations, SayWhenTheyStartWithoutTheirData) {
  Rig rig;
  rig.run(seconds(2));
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].ephemeral_disk = model::EphemeralDisk{.sticky = true};
  rig.place_after("a1", "a2", job);
  rig.placed("a2").data_warnings.emplace_back("from the scheduler");
  rig.run(seconds(5));
  EXPECT_EQ(rig.running("a2"), 1);
  EXPECT_EQ(rig.events("a2").at(1), "Data Warning: from the scheduler");
  EXPECT_EQ(rig.events("a2").at(2),
            "Data Warning: Sticky ephemeral disk starts empty: the data of allocation a1 is not on this node");
}

TEST(Allocations, MayBeForbiddenToRunWithoutTheServers) {
  Rig rig;
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].stop_after_client_disconnect = seconds(60);
  rig.run(seconds(2));
  rig.place("a1", job);
  rig.place("a2");
  rig.run(seconds(120));
  EXPECT_EQ(rig.running("a1"), 1);
  rig.server_failure_ = "No cluster leader";
  rig.run(seconds(40));
  EXPECT_EQ(rig.running("a1"), 1);
  rig.run(seconds(45));
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_EQ(rig.running("a2"), 1);
}

TEST(Allocations, StopUnderTheOlderNameUnlessTheDisconnectBlockContradictsIt) {
  Rig rig;
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].stop_after_client_disconnect = seconds(60);
  job.task_groups[0].disconnect = model::DisconnectStrategy{.reconcile = "keep_original"};
  rig.run(seconds(2));
  rig.place("a1", job);
  job.task_groups[0].disconnect->lost_after = seconds(600);
  rig.place("a2", job);
  rig.run(seconds(10));
  rig.server_failure_ = "No cluster leader";
  rig.run(seconds(90));
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_EQ(rig.running("a2"), 1);
}

// The normal interval between two heartbeats does not count as a disconnect.
TEST(Allocations, RunOnBetweenHeartbeatsHoweverShortTheyMayRunAlone) {
  Rig rig;
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].stop_after_client_disconnect = seconds(1);
  rig.run(seconds(2));
  rig.place("a1", job);
  rig.run(seconds(120));
  EXPECT_EQ(rig.running("a1"), 1);
}

TEST(Allocations, EndWhenTheirGroupHasRunForAsLongAsItMay) {
  Rig rig;
  model::Job job = Rig::job_of({Rig::task("t")});
  job.type = "batch";
  job.task_groups[0].max_run_duration = seconds(60);
  rig.run(seconds(2));
  rig.place("a1", job);
  rig.run(seconds(55));
  EXPECT_EQ(rig.running("a1"), 1);
  rig.run(seconds(10));
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::complete);
  EXPECT_EQ(rig.told("a1").client_description, "allocation exceeded max_run_duration");
  model::Allocation reworded = rig.told("a1");
  reworded.client_description = "out of time";
  EXPECT_TRUE(model::has_timed_out(reworded));
  model::Allocation of_level_4 = rig.told("a1");
  of_level_4.task_states.at("t").timed_out = false;
  EXPECT_TRUE(model::has_timed_out(of_level_4));
}

TEST(Allocations, LoseTheirFoldersWhereThereAreTooMany) {
  core::client::Config config = Rig::default_config();
  config.gc_max_allocs = 3;
  Rig rig(config);
  rig.run(seconds(2));
  for (const char* const id : {"a1", "a2", "a3"}) rig.place(id);
  rig.run(seconds(2));
  rig.stop("a2");
  rig.run(seconds(20));
  EXPECT_TRUE(asked_for<world::RemoveAllocDir>(rig).empty()) << "three may have one";
  rig.place("a4");
  rig.run(seconds(20));
  ASSERT_EQ(asked_for<world::RemoveAllocDir>(rig).size(), 1U);
  EXPECT_EQ(asked_for<world::RemoveAllocDir>(rig)[0].alloc_id, "a2");
  rig.place("a5");
  rig.run(seconds(20));
  EXPECT_EQ(asked_for<world::RemoveAllocDir>(rig).size(), 1U) << "the others run";
  EXPECT_EQ(rig.running("a1"), 1);
}

TEST(Allocations, LoseTheirFoldersOneAfterTheOtherWhileTheDiskIsTooFull) {
  Rig rig;
  rig.run(seconds(2));
  for (const char* const id : {"a1", "a2", "a3"}) rig.place(id);
  rig.run(seconds(120));
  EXPECT_TRUE(asked_for<world::MeasureHost>(rig).empty()) << "all run: there is nothing to remove";
  rig.stop("a2");
  rig.run(seconds(10));
  rig.stop("a1");
  rig.run(seconds(70));
  ASSERT_EQ(asked_for<world::MeasureHost>(rig).size(), 1U);
  const auto measured = [&](std::uint64_t used, std::uint64_t inodes_free) {
    world::HostMeasured out{.token = asked_for<world::MeasureHost>(rig).back().token};
    out.alloc_dir = {.size = 100, .used = used, .available = 100 - used, .inodes = 100, .inodes_free = inodes_free};
    rig.tell(out);
    rig.run(seconds(10));
    return asked_for<world::RemoveAllocDir>(rig).size();
  };
  EXPECT_EQ(measured(80, 30), 0U);
  EXPECT_EQ(asked_for<world::MeasureHost>(rig).size(), 1U) << "there is room";
  rig.run(seconds(50));
  EXPECT_EQ(measured(81, 30), 1U);
  EXPECT_EQ(asked_for<world::RemoveAllocDir>(rig)[0].alloc_id, "a2");
  EXPECT_EQ(asked_for<world::MeasureHost>(rig).size(), 3U) << "soon again";
  EXPECT_EQ(measured(10, 29), 2U);
  EXPECT_EQ(measured(99, 0), 2U) << "the last one runs";
  EXPECT_EQ(rig.running("a3"), 1);
}

TEST(Allocations, GiveTheirGroupTimeToHearThatTheyStop) {
  Rig rig;
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].shutdown_delay = seconds(8);
  rig.run(seconds(2));
  rig.place("a1", job);
  rig.run(seconds(2));
  rig.stop("a1");
  rig.run(seconds(7));
  EXPECT_EQ(rig.running("a1"), 1);
  rig.run(seconds(2));
  EXPECT_EQ(rig.running("a1"), 0);
}

// Allocation "b" replaces "a" but is stopped before it starts. Its replacement "c" therefore waits for "a" and takes
// over the data of "a".
TEST(Steps, DataIsThatOfTheLastOneThatRan) {
  Rig rig;
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].ephemeral_disk = model::EphemeralDisk{.sticky = true, .size_mb = 300, .migrate = false};
  rig.run(seconds(2));
  rig.place("a", job);
  rig.run(seconds(2));
  rig.processes_.at({"a", "t"}).back().ignores_signals = true;
  rig.stop("a");
  rig.place_after("a", "b", job);
  rig.run(seconds(1));
  rig.stop("b");
  rig.place_after("b", "c", job);
  rig.run(seconds(1));
  EXPECT_EQ(rig.running("a"), 1);
  EXPECT_EQ(rig.running("c"), 0);
  rig.run(seconds(30));
  EXPECT_EQ(rig.running("c"), 1);
  std::string from;
  for (const world::Effect& effect : rig.effects_seen_)
    if (const auto* make = core::base::get_if<world::MakeAllocDir>(&effect); make != nullptr && make->alloc_id == "c")
      from = make->data_from;
  EXPECT_EQ(from, "a");
}

// The data is copied before any task starts. If the copy fails, the tasks still start.
TEST(Steps, DataComesFromTheNodeOfTheOneBefore) {
  for (const std::string end : {"complete", "lost"}) {
    Rig rig;
    // The padding makes the response large enough to be parsed outside the event loop.
    rig.http_bodies_ = {
        {"/v1/allocation/old", R"({"ClientStatus":"running","NodeID":"n"})" + std::string(100'000, ' ')},
        {"/v1/node/n", R"({"Status":"ready"})"},
        {"/v1/client/fs/ls/old?path=alloc%2Fdata", "[]"},
        {"/v1/client/fs/ls/old?path=t%2Flocal", R"([{"Name":"db","FileMode":"-rw-------","Size":4}])"},
        {"/v1/client/fs/readat/old?path=t%2Flocal%2Fdb&offset=0&limit=1048576", "rows"}};
    model::Job job = Rig::job_of({Rig::task("t")});
    job.task_groups[0].ephemeral_disk = model::EphemeralDisk{.sticky = true, .size_mb = 300, .migrate = true};
    rig.run(seconds(2));
    rig.place_after("old", "a1", job);
    rig.run(seconds(10));
    EXPECT_EQ(rig.running("a1"), 0);
    EXPECT_FALSE(asked_for<world::Compute>(rig).empty());
    EXPECT_TRUE(asked_for<world::CallHttp>(rig).at(0).headers.contains("X-Nomad-Token"));
    rig.http_bodies_["/v1/allocation/old"] = R"({"ClientStatus":")" + end + "\"}";
    rig.run(seconds(10));
    EXPECT_EQ(rig.running("a1"), 1);
    EXPECT_EQ((rig.files_[{"a1", "t/local/db"}]), end == "lost" ? "" : "rows");
    EXPECT_EQ(rig.events("a1").size(), end == "lost" ? 5u : 4u);
  }
}

}  // namespace
}  // namespace tests
