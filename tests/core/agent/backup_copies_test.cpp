// The command that copies backups, on a simulated machine. tests/e2e runs a real one.
#include <set>

#include "core/model/machine_warnings.hpp"
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class BackupCopies : public Servers, public io_sim::Watcher {
 protected:
  void start_with(std::vector<std::string> command) {
    start(0);
    world().watch(this);
    start_server(1, "", [&](Config& config) { config.backups = {1h, 3, command, 1min, "/data"}; });
  }
  void handled(io_sim::NodeId, io_sim::TrueTime, const world::Event&, const world::Effects& effects) override {
    for (const world::Effect& effect : effects)
      if (const auto* const program = base::get_if<world::RunProgram>(&effect)) files.push_back(program->argv.back());
  }
  bool is_problem() {
    return answer(0, "GET", "/v1/agent/members").body.contains(model::machine_warning::backup_not_copied);
  }
  void restart() {
    world().kill(0);
    world().start(0);
  }

  std::vector<std::string> files;  // that the command was given
};

TEST_F(BackupCopies, EachIsCopiedOnceAcrossRestarts) {
  start_with({"true"});
  run(90min);
  restart();
  run(60min);
  ASSERT_EQ(files.size(), 3U);
  EXPECT_TRUE(files[0].starts_with("/data/backups/nomad-")) << files[0];
  EXPECT_TRUE(files[0] < files[1] && files[1] < files[2]);
  EXPECT_FALSE(is_problem());
}

TEST_F(BackupCopies, ACopyThatARestartInterruptsIsRepeated) {
  start_with({"sleep", "30"});
  ASSERT_TRUE(wait_for([&] { return !files.empty(); }));
  restart();
  run(10min);
  EXPECT_EQ(files, std::vector(2, files.front()));
}

TEST_F(BackupCopies, AFailingCommandIsAProblemAndIsTriedLessAndLessOften) {
  start_with({"false"});
  run(50min);
  EXPECT_TRUE(is_problem());
  EXPECT_EQ(files, std::vector(11, files.front()));  // after 0, 5, 15 ... 635 s, and then every ten minutes
}

TEST_F(BackupCopies, AHangingCommandIsAProblemAndDelaysNoBackup) {
  start_with({"sleep", "100000"});
  run(150min);
  EXPECT_TRUE(is_problem());
  EXPECT_EQ(std::set(files.begin(), files.end()).size(), 3U);
}

}  // namespace
}  // namespace core::agent
