// A running task outlives a disk that is full or hangs, and an agent that lacks descriptors.
#include <gtest/gtest.h>

#include "core/client/services/check.hpp"
#include "tests/core/client/templated.hpp"

namespace tests {
namespace {

using namespace core;

// A running task whose template copies `local/in` to `local/out`.
struct BadDisk : Templated {
  enum class Files { work, fail, hang };

  explicit BadDisk(model::Template spec) : Templated({std::move(spec)}) {
    intercept_ = [this](const world::Effect& effect) {
      if (base::holds_alternative<world::SignalTask>(effect)) signalled_with.push_back(file("t/local/out"));
      const auto* const write = base::get_if<world::WriteTaskFile>(&effect);
      if (write == nullptr || files == Files::work || write->path.starts_with("t/secrets/")) return false;
      if (files == Files::fail) tell(world::TaskFileWritten{write->token, "no space left on device"});
      if (files == Files::hang) hanging.push_back(*write);
      return true;
    };
    start_with(*this, {{"in", "old"}});
    processes_.at({"a1", "t"}).back().ignores_signals =
        placed("a1").job->task_groups[0].tasks[0].templates[0].change_mode == "signal";
  }
  void change(const std::string& text) {
    files_[{"a1", "t/local/in"}] = text;
    run(1min);
  }
  void repair() {
    files = Files::work;
    disk_error_.clear();
    disk_hangs_ = false;
    for (const world::WriteTaskFile& write : std::exchange(hanging, {})) {
      if (!write.is_trial) files_[{"a1", write.path}] = write.bytes;
      tell(world::TaskFileWritten{write.token, ""});
    }
    run(1min);
  }
  bool reports_it() const { return client_->node().attributes.contains("unique.nomad.warning.file_outdated"); }

  Files files = Files::work;
  std::vector<world::WriteTaskFile> hanging;
  std::vector<std::string> signalled_with;  // the file's contents at each signal
};

const std::string copy_of_input = R"({{ file "local/in" }})";

TEST(RunningTask, KeepsItsOldFileAndIsSignalledOnceForTheNewest) {
  for (const auto fault : {BadDisk::Files::fail, BadDisk::Files::hang}) {
    BadDisk rig(signalling(copy_of_input, "local/out"));
    rig.files = fault;
    rig.change("passing");
    rig.change("new");
    EXPECT_EQ(rig.running("a1"), 1);
    EXPECT_EQ(rig.file("t/local/out"), "old");
    EXPECT_TRUE(rig.reports_it());
    EXPECT_TRUE(rig.had_event("Cannot write t/local/out"));
    rig.repair();
    EXPECT_EQ(rig.signalled_with, std::vector<std::string>{"new"});
    EXPECT_EQ(rig.starts(), 1U);
    EXPECT_FALSE(rig.reports_it());
  }
}

TEST(RunningTask, IsRestartedForAChangeOnlyOnceItCouldStartAgain) {
  const std::function<void(BadDisk&)> faults[] = {
      [](BadDisk& rig) { rig.files = BadDisk::Files::fail; }, [](BadDisk& rig) { rig.files = BadDisk::Files::hang; },
      [](BadDisk& rig) { rig.disk_error_ = "no space left on device"; }, [](BadDisk& rig) { rig.disk_hangs_ = true; }};
  for (const auto& begin_fault : faults) {
    BadDisk rig(made_of(copy_of_input, "secrets/out"));
    begin_fault(rig);
    rig.change("new");
    EXPECT_EQ(rig.file("t/secrets/out"), "new");
    EXPECT_EQ(signals_sent(rig), 0U);
    EXPECT_TRUE(rig.reports_it());
    for (const auto& [at, report] : rig.calls<wire::rpc::AllocsUpdate>()) EXPECT_TRUE(report.stranded.empty());
    rig.repair();
    EXPECT_EQ(rig.starts(), 2U);
    EXPECT_EQ(rig.running("a1"), 1);
    EXPECT_FALSE(rig.reports_it());
  }
}

TEST(RunningTask, IsRestartedOnceWhenItsAgentRestartsWhileTheRestartIsHeld) {
  BadDisk rig(made_of(copy_of_input, "secrets/out"));
  rig.files = BadDisk::Files::fail;
  rig.change("new");
  rig.restart_agent();
  EXPECT_EQ(rig.starts(), 1U);
  rig.repair();
  EXPECT_EQ(rig.starts(), 2U);
}

TEST(RunningTask, IsNotFailedByAChangeScriptThatTheAgentCannotStart) {
  model::Template spec = made_of(copy_of_input, "local/out");
  spec.change_mode = "script";
  spec.change_script.emplace().command = "/bin/reload";
  spec.change_script->fail_on_error = true;
  BadDisk rig(spec);
  rig.intercept_ = [&](const world::Effect& effect) {
    const auto* const program = base::get_if<world::RunProgram>(&effect);
    if (program == nullptr) return false;
    rig.tell(world::ProgramRan{.token = program->token, .error = "fork", .code = world::ErrorCode::no_resources});
    return true;
  };
  rig.change("new");
  rig.intercept_ = nullptr;
  rig.run(1min);
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_TRUE(rig.had_event("Template successfully ran script"));
}

// A service whose one check restarts the task at its first failure.
struct ShortAgent : Rig {
  explicit ShortAgent(const std::string& type) {
    model::Task task = Rig::task("t");
    model::Service& service = task.services.emplace_back();
    service.name = "web";
    service.provider = "nomad";
    service.port_label = "8080";
    model::ServiceCheck& check = service.checks.emplace_back();
    check.name = "alive";
    check.type = type;
    check.path = "/";
    check.command = "/bin/check";
    check.interval = 5s;
    check.timeout = 1s;
    check.check_restart.emplace().limit = 1;
    intercept_ = [this](const world::Effect& effect) {
      return refuse<world::CallHttp, world::HttpAnswered>(effect) ||
             refuse<world::ConnectTcp, world::TcpConnected>(effect) ||
             refuse<world::RunProgram, world::ProgramRan>(effect);
    };
    run(2s);
    place("a1", job_of({task}));
  }
  template <class Question, class Answer>
  bool refuse(const world::Effect& effect) {
    const auto* const question = base::get_if<Question>(&effect);
    if (question == nullptr) return false;
    if constexpr (std::same_as<Answer, world::TcpConnected>)  // the rig has no answer of its own
      if (!is_short) return tell(Answer{question->token, ""}), true;
    if (!is_short) return false;
    tell(Answer{.token = question->token, .error = "too many open files", .code = world::ErrorCode::no_resources});
    return true;
  }

  bool is_short = false;
};

TEST(CheckThatTheAgentCannotRun, KeepsItsStatus) {
  for (const char* const type : {"http", "tcp", "script"}) {
    ShortAgent rig(type);
    rig.run(1min);
    rig.is_short = true;
    rig.run(10min);
    EXPECT_EQ(rig.processes_.at({"a1", "t"}).size(), 1U) << type;
    EXPECT_TRUE(rig.told("a1").unhealthy_checks.empty()) << type;
    const client::CheckResult result = rig.client_->check_results("a1").at(0);
    EXPECT_EQ(result.status, "success") << type;
    EXPECT_TRUE(result.output.contains("too many open files")) << type;
  }
}

TEST(CheckThatTheAgentCannotRun, StopsTheHealthyDeadline) {
  ShortAgent rig("http");
  rig.run(500ms);
  rig.is_short = true;
  rig.run(20min);
  EXPECT_FALSE(rig.told("a1").deployment_status && rig.told("a1").deployment_status->healthy.has_value());
  rig.is_short = false;
  rig.run(1min);
  EXPECT_EQ(rig.told("a1").deployment_status.value().healthy, true);
}

}  // namespace
}  // namespace tests
