// Tests which changes render a template again, also across restarts of the agent.
#include <gtest/gtest.h>

#include "tests/core/client/templated.hpp"

namespace tests {
namespace {

using namespace core;
using std::chrono::seconds;

TEST(Templates, WithTheTimeInThemStayAfterARestartOfTheAgent) {
  Templated rig({made_of("{{ timestamp }}", "local/a.txt")});
  rig.run(seconds(10));
  rig.crash();
  rig.boot();
  rig.run(seconds(120));
  EXPECT_EQ(rig.starts(), 1u);
}

TEST(Templates, AreRenderedOnlyForTheirOwnInputs) {
  model::Template quiet = made_of("{{ file \"local/x\" }}", "local/b.txt");
  quiet.change_mode = "noop";
  Templated rig({made_of("{{ timestamp }}", "local/a.txt"), quiet});
  start_with(rig, {{"x", "one"}});
  rig.files_[{"a1", "t/local/x"}] = "two";
  rig.run(seconds(30));
  EXPECT_EQ(rig.file("t/local/b.txt"), "two");
  EXPECT_EQ(rig.starts(), 1u);
}

TEST(Templates, GoOnWhileAnotherLacksAnInput) {
  Templated rig({made_of("{{ file (file \"local/name\") }}", "local/a.txt"),
                 signalling("{{ file \"local/y\" }}", "local/b.txt")});
  start_with(rig, {{"name", "local/x"}, {"x", "one"}, {"y", "one"}});
  rig.processes_.at({"a1", "t"}).back().ignores_signals = true;
  rig.files_[{"a1", "t/local/name"}] = "local/none";
  rig.run(seconds(20));
  EXPECT_EQ(rig.log_lines("template is waiting for missing dependencies").size(), 1u);
  rig.files_[{"a1", "t/local/y"}] = "two";
  rig.run(seconds(20));
  EXPECT_EQ(rig.file("t/local/a.txt"), "one");
  EXPECT_EQ(signals_sent(rig), 1u);
}

TEST(Templates, HaveTheirOwnWaits) {
  model::Template quick = made_of("{{ file \"local/x\" }}", "local/a.txt");
  quick.change_mode = "noop";
  model::Template slow = quick;
  slow.dest_path = "local/b.txt";
  quick.wait = model::WaitConfig{.min = 1s, .max = 2s};
  slow.wait = model::WaitConfig{.min = 20s, .max = 50s};
  Templated rig({quick, slow});
  start_with(rig, {{"x", "0"}});
  for (int change = 1; change <= 6; ++change) {
    rig.files_[{"a1", "t/local/x"}] = std::to_string(change);
    rig.run(seconds(10));
    EXPECT_EQ(rig.file("t/local/a.txt"), std::to_string(change));
    EXPECT_EQ(rig.file("t/local/b.txt") == "0", change < 6) << "it never has 20 s without a change";
  }
}

TEST(Templates, ThatChangeTogetherSendOneSignal) {
  model::Template late = signalling("key {{ file \"local/x\" }}", "local/b.txt");
  late.splay = 1min;
  Templated rig({signalling("cert {{ file \"local/x\" }}", "local/a.txt"), late});
  start_with(rig, {{"x", "one"}});
  rig.processes_.at({"a1", "t"}).back().ignores_signals = true;
  rig.files_[{"a1", "t/local/x"}] = "two";
  rig.run(seconds(120));
  EXPECT_EQ(signals_sent(rig), 1u);
  rig.crash();
  rig.boot();
  rig.run(seconds(120));
  EXPECT_EQ(signals_sent(rig), 1u) << "what was acted on is stored";
}

TEST(Templates, KeepAPendingActionOverARestartOfTheAgent) {
  for (const bool is_stored : {true, false}) {
    model::Template one = made_of("{{ file \"local/x\" }}", "local/a.txt");
    one.splay = 1h;
    Templated rig({one});
    start_with(rig, {{"x", "one"}});
    const auto before = rig.disk_;
    rig.files_[{"a1", "t/local/x"}] = "two";
    rig.run(seconds(8));
    ASSERT_EQ(rig.file("t/local/a.txt"), "two");
    ASSERT_EQ(rig.starts(), 1u);
    rig.crash();
    if (!is_stored) rig.disk_ = before;  // the agent died right after writing the file
    rig.boot();
    for (int minute = 0; minute < 61 && rig.starts() == 1; ++minute) rig.run(seconds(60));
    EXPECT_EQ(rig.starts(), 2u);
    rig.crash();
    rig.boot();
    rig.run(seconds(30));
    for (const auto& [path, bytes] : rig.disk_) EXPECT_FALSE(bytes.contains("templates:0 pending")) << path;
  }
}

TEST(Templates, KeepTheTasksEditOverAgentRestartsUntilAnInputChanges) {
  for (const bool has_source : {false, true})
    for (const std::string mode : {"restart", "noop"}) {
      SCOPED_TRACE(mode + (has_source ? " with a source" : ""));
      model::Template one = made_of(has_source ? "" : "{{ file \"local/x\" }}", "local/a.txt");
      one.source_path = has_source ? "local/x" : "";
      one.change_mode = mode;
      Templated rig({one});
      start_with(rig, {{"x", "one"}});
      for (const char* const next : {"two", "three"}) {
        const std::size_t starts = rig.starts();
        rig.files_[{"a1", "t/local/a.txt"}] = "edited";
        for (int restart = 0; restart < 2; ++restart) {
          rig.restart_agent();
          EXPECT_EQ(rig.file("t/local/a.txt"), "edited");
          EXPECT_EQ(rig.starts(), starts);
        }
        rig.files_[{"a1", "t/local/x"}] = next;
        rig.restart_agent();
        EXPECT_EQ(rig.file("t/local/a.txt"), next);
        EXPECT_EQ(rig.starts(), mode == "noop" ? starts : starts + 1);
      }
    }
}

// A change takes three writes: the encrypted file, the rendered file and the client state.
TEST(Templates, DoNotTakeAnInterruptedChangeForAnEdit) {
  const std::string sealed = "t/secrets/.nomad-templates";
  const std::vector<std::set<std::string>> cases{{"t/local/a.txt", "state"}, {"state"}, {sealed}};
  for (const std::set<std::string>& lost_writes : cases)
    for (const char* const input : {"one", "two"}) {
      model::Template one = made_of("{{ file \"local/x\" }}", "local/a.txt");
      one.change_mode = "noop";
      Templated rig({one});
      start_with(rig, {{"x", "one"}});
      const auto disk = rig.disk_;
      const auto files = rig.files_;
      rig.files_[{"a1", "t/local/x"}] = "two";
      rig.run(seconds(30));
      if (lost_writes.contains("state")) rig.disk_ = disk;
      for (const auto& [name, bytes] : files)
        if (lost_writes.contains(name.second)) rig.files_[name] = bytes;
      rig.files_[{"a1", "t/local/x"}] = input;
      rig.restart_agent();
      EXPECT_EQ(rig.file("t/local/a.txt"), input) << testing::PrintToString(lost_writes);
    }
}

TEST(Templates, KeepEditsAgainAfterTheirEncryptedFileWasMissing) {
  Templated rig({made_of("{{ file \"local/x\" }}", "local/a.txt")});
  start_with(rig, {{"x", "one"}});
  rig.files_.erase({"a1", "t/secrets/.nomad-templates"});
  rig.restart_agent();
  rig.files_[{"a1", "t/local/a.txt"}] = "edited";
  rig.restart_agent();
  EXPECT_EQ(rig.file("t/local/a.txt"), "edited");
  EXPECT_EQ(rig.starts(), 1u);
}

TEST(Templates, RunNoScriptBetweenTwoRunsOfTheTask) {
  model::Template one = made_of("{{ file \"local/x\" }}", "local/a.txt");
  one.change_mode = "script";
  one.change_script = model::ChangeScript{.command = "/bin/reload", .args = {}, .fail_on_error = true};
  one.wait = model::WaitConfig{.min = 0s, .max = 0s};
  Rig rig;
  model::Task task = Rig::task("t");
  task.templates = {one};
  task.restart_policy = model::RestartPolicy{.attempts = 3, .interval = 1h, .delay = 15s, .mode = "fail"};
  rig.files_[{"a1", "t/local/x"}] = "one";
  rig.program_exit_code_ = 1;
  rig.run(seconds(2));
  rig.place("a1", Rig::job_of({task}));
  rig.run(seconds(10));
  rig.exit_task("a1", "t", 1);
  rig.files_[{"a1", "t/local/x"}] = "two";
  rig.run(seconds(5));
  ASSERT_EQ(rig.running("a1"), 0);
  ASSERT_EQ((rig.files_[{"a1", "t/local/a.txt"}]), "two");
  rig.run(seconds(60));
  EXPECT_EQ(rig.running("a1"), 1);
  for (const std::string& event : rig.events("a1")) EXPECT_FALSE(event.contains("script")) << event;
}

TEST(Templates, StartTheTaskWithWhatChangedWhileAnotherWaited) {
  Templated rig({made_of("{{ file \"local/x\" }}", "local/a.txt"), made_of("{{ file \"local/y\" }}", "local/b.txt")});
  rig.files_[{"a1", "t/local/x"}] = "one";
  rig.run(seconds(10));
  start_with(rig, {{"x", "two"}, {"y", "there"}});
  rig.run(seconds(30));
  EXPECT_EQ(rig.file("t/local/a.txt"), "two");
  EXPECT_EQ(rig.starts(), 1u);
}

}  // namespace
}  // namespace tests
