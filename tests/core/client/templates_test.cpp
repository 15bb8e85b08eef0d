// Tests template rendering before a task starts, and when dependencies change while it runs.
#include <gtest/gtest.h>

#include "tests/core/client/templated.hpp"

namespace tests {
namespace {

using namespace core;
using std::chrono::seconds;

TEST(Templates, AreWrittenBeforeTheTaskStarts) {
  model::Template secret = made_of("PASSWORD=\"a b\"\n# note\n", "secrets/x.env");
  secret.envvars = true;
  secret.perms = "600";
  Templated rig(
      {made_of("{{ env \"COLOR\" }} {{ env \"NOMAD_TASK_NAME\" }} {{ env \"node.datacenter\" }}", "local/a.txt"),
       secret});
  rig.run(seconds(2));
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.file("t/local/a.txt"), "blue t " + rig.client_->node().datacenter);
  EXPECT_EQ(rig.start().env.at("PASSWORD"), "a b");
  for (const world::Effect& effect : rig.effects_seen_) {
    const auto* write = core::base::get_if<world::WriteTaskFile>(&effect);
    EXPECT_TRUE(write == nullptr || write->mode == (write->path == "t/secrets/x.env" ? 0600u : 0644u));
  }
}

TEST(Templates, ComeAfterTheArtifacts) {
  Rig rig;
  model::Task task = Rig::task("t");
  model::Artifact artifact;
  artifact.getter_source = "http://files/app.conf.tpl";
  artifact.relative_dest = "local/";
  task.artifacts = {artifact, artifact};
  task.templates = {made_of("written", "local/app.conf")};
  rig.run(seconds(2));
  rig.place("a1", Rig::job_of({task}));
  rig.run(seconds(10));
  EXPECT_EQ(rig.running("a1"), 1);
  const auto written = rig.files_.find({"a1", "t/local/app.conf"});
  ASSERT_NE(written, rig.files_.end());
  EXPECT_EQ(written->second, "written");
}

TEST(Templates, ThatAreWrongFailTheTaskWithTheirPlace) {
  Templated rig({made_of("one\n{{ enviroment \"X\" }}", "local/a.txt")});
  rig.run(seconds(60));
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::failed);
  EXPECT_TRUE(rig.had_event("Template failed: (dynamic): parse: template: :2: function \"enviroment\" not defined"))
      << rig.events("a1").at(2);
}

TEST(Templates, ThatMeetAFullDiskAreTriedAgainByTheRestartPolicy) {
  Templated rig({made_of("text", "local/a.txt")});
  int failures = 1;
  rig.intercept_ = [&](const world::Effect& effect) {
    const auto* const write = core::base::get_if<world::WriteTaskFile>(&effect);
    if (write == nullptr || write->path != "t/local/a.txt" || failures-- <= 0) return false;
    rig.tell(world::TaskFileWritten{write->token, "no space left on device"});
    return true;
  };
  rig.run(seconds(60));
  EXPECT_TRUE(rig.had_event("no space left on device"));
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.file("t/local/a.txt"), "text");
}

TEST(Templates, WaitForWhatTheyReadAndSaySo) {
  Templated rig({made_of("{{ file \"local/token\" }}", "local/a.txt")});
  rig.run(seconds(10));
  EXPECT_EQ(rig.running("a1"), 0);
  EXPECT_TRUE(rig.had_event("Template: Missing: file(local/token)"));
  rig.files_[{"a1", "t/local/token"}] = "s3cret";
  rig.run(seconds(5));
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.file("t/local/a.txt"), "s3cret");
}

TEST(Templates, RestartTheTaskWhenTheyChange) {
  Templated rig({made_of("{{ file \"local/token\" }}", "local/a.txt")});
  rig.files_[{"a1", "t/local/token"}] = "one";
  rig.run(seconds(30));
  EXPECT_EQ(rig.starts(), 1u);
  rig.files_[{"a1", "t/local/token"}] = "two";
  rig.run(seconds(30));
  EXPECT_EQ(rig.starts(), 2u);
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.file("t/local/a.txt"), "two");
  EXPECT_TRUE(rig.had_event("Restart Signaled: Template with change_mode restart re-rendered"));
}

TEST(Templates, ThatCannotChangeKeepNoOthersWaiting) {
  model::Template follows = made_of("{{ file \"local/color\" }}", "local/a.txt");
  follows.change_mode = "noop";
  follows.wait = model::WaitConfig{.min = 1s, .max = 2s};
  Templated rig({follows, made_of("as it is", "local/b.txt")});
  rig.files_[{"a1", "t/local/color"}] = "red";
  rig.run(seconds(10));
  ASSERT_EQ(rig.file("t/local/a.txt"), "red");
  rig.files_[{"a1", "t/local/color"}] = "green";
  rig.run(seconds(4));
  EXPECT_EQ(rig.file("t/local/a.txt"), "green");
}

TEST(Templates, RestartTheTaskWhenTheyChangeWhileItStarts) {
  Templated rig({made_of("{{ file \"local/token\" }}", "local/a.txt")});
  rig.files_[{"a1", "t/local/token"}] = "one";
  rig.host_holds_starts_ = true;
  rig.run(seconds(10));
  ASSERT_EQ(rig.starts(), 1u);
  rig.files_[{"a1", "t/local/token"}] = "two";
  rig.run(seconds(30));
  rig.host_holds_starts_ = false;
  rig.tell(world::TaskStarted{{"a1", "t"}, rig.processes_.at({"a1", "t"}).back().handle});
  rig.run(seconds(30));
  EXPECT_EQ(rig.starts(), 2u);
}

TEST(Templates, DoNotSeeWhatOthersGiveTheTask) {
  model::Template first = made_of("FOO={{ file \"local/x\" }}", "secrets/x.env");
  first.envvars = true;
  first.change_mode = "noop";
  Templated rig({first, made_of("[{{ env \"FOO\" }}]", "local/a.txt")});
  rig.files_[{"a1", "t/local/x"}] = "one";
  rig.run(seconds(10));
  EXPECT_EQ(rig.start().env.at("FOO"), "one");
  rig.files_[{"a1", "t/local/x"}] = "two";
  rig.run(seconds(30));
  EXPECT_EQ(rig.file("t/local/a.txt"), "[]");
  EXPECT_EQ(rig.starts(), 1u);
}

TEST(Templates, SendSignalsAndRunScripts) {
  model::Template by_signal = made_of("{{ file \"local/x\" }}", "local/a.txt");
  by_signal.change_mode = "signal";
  by_signal.change_signal = "SIGHUP";
  model::Template by_script = made_of("{{ file \"local/x\" }}", "local/b.txt");
  by_script.change_mode = "script";
  by_script.change_script = model::ChangeScript{.command = "/bin/reload", .args = {"${COLOR}"}, .fail_on_error = true};
  Templated rig({by_signal, by_script});
  rig.files_[{"a1", "t/local/x"}] = "one";
  rig.run(seconds(10));
  rig.processes_.at({"a1", "t"}).back().ignores_signals = true;
  rig.files_[{"a1", "t/local/x"}] = "two";
  rig.run(seconds(20));
  EXPECT_EQ(rig.starts(), 1u);
  EXPECT_TRUE(rig.had_event("Signaling: Task being sent signal SIGHUP: Template re-rendered"));
  EXPECT_TRUE(rig.had_event("Template successfully ran script /bin/reload with arguments [${COLOR}]. Exit code: 0"));
  rig.program_exit_code_ = 3;
  rig.files_[{"a1", "t/local/x"}] = "three";
  rig.run(seconds(30));
  EXPECT_TRUE(rig.had_event("but it exited with code: 3"));
  EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::failed);
}

TEST(Templates, SeeWhatChangedWhileNoAgentRan) {
  Templated rig({made_of("{{ file \"local/token\" }}", "local/a.txt")});
  rig.files_[{"a1", "t/local/token"}] = "one";
  rig.run(seconds(10));
  rig.crash();
  rig.boot();
  rig.run(seconds(30));
  EXPECT_EQ(rig.starts(), 1u) << "nothing has changed";
  rig.crash();
  rig.files_[{"a1", "t/local/token"}] = "two";
  rig.boot();
  rig.run(seconds(30));
  EXPECT_EQ(rig.starts(), 2u);
  EXPECT_EQ(rig.file("t/local/a.txt"), "two");
}

TEST(Templates, ThatOverwriteTheirSourceKeepFollowingIt) {
  model::Template one = made_of("", "local/a.txt");
  one.source_path = "local/a.txt";
  Templated rig({one});
  start_with(rig, {{"a.txt", "[{{ file \"local/x\" }}]"}, {"x", "one"}});
  rig.run(seconds(20));
  rig.files_[{"a1", "t/local/x"}] = "two";
  rig.run(seconds(20));
  EXPECT_EQ(rig.file("t/local/a.txt"), "[two]");
}

TEST(Templates, ThatAreRenderedOnceWatchNothing) {
  model::Template one = made_of("{{ file \"local/x\" }}", "local/a.txt");
  one.once = true;
  Templated rig({one});
  start_with(rig, {{"x", "one"}});
  rig.forget_history();
  rig.files_[{"a1", "t/local/x"}] = "two";
  rig.run(seconds(20));
  EXPECT_EQ(rig.file("t/local/a.txt"), "one");
  for (const world::Effect& effect : rig.effects_seen_)
    EXPECT_FALSE(core::base::holds_alternative<world::ReadTaskFile>(effect));
}

TEST(Templates, ChooseAmongTheAddressesOfTheHost) {
  Templated rig({made_of(R"({{ sockaddr "GetPrivateIP" }} {{ sockaddr "GetInterfaceIPs \"lo\"" }})", "local/a.txt")});
  rig.run(seconds(5));
  EXPECT_EQ(rig.file("t/local/a.txt"), "10.0.0.9 127.0.0.1 ::1");
}

TEST(Templates, AskTheServersNothingAfterTheirTaskHasEnded) {
  Templated rig({made_of("{{ nomadVar \"a\" }}{{ nomadServices }}", "local/a.txt")});
  rig.run(seconds(10));
  ASSERT_FALSE(rig.calls<wire::rpc::ApiForward>().empty());
  rig.stop("a1");
  rig.run(seconds(10));
  rig.forget_history();
  rig.run(seconds(300));
  EXPECT_TRUE(rig.calls<wire::rpc::ApiForward>().empty());
}

// Regression test for hashicorp/nomad#19439.
TEST(Templates, ReadVaultWithoutATokenWhereTheTaskHasNoVaultBlock) {
  for (const bool has_proxy : {true, false}) {
    client::Config config = Rig::default_config();
    config.vaults["default"].url = "http://vault";
    Rig rig(config);
    rig.http_bodies_["/v1/old/db"] = R"({"data":{"share":0.25}})";
    if (!has_proxy) rig.http_answers_["/v1/old/db"] = 403;
    model::Task task = Rig::task("t");
    task.templates = {made_of("{{ (secret \"old//db\").Data.share }}", "local/a.txt")};
    rig.run(seconds(2));
    rig.place("a1", Rig::job_of({task}));
    rig.run(seconds(10));
    EXPECT_EQ(rig.told("a1").client_status, has_proxy ? model::ClientStatus::running : model::ClientStatus::failed);
    EXPECT_EQ((rig.files_[{"a1", "t/local/a.txt"}]), has_proxy ? "0.25" : "");
  }
}

TEST(Templates, RetryNomadAndConsulEachByItsOwnSetting) {
  for (const bool reads_consul : {false, true})
    for (const bool limits_consul : {false, true}) {
      SCOPED_TRACE(testing::Message() << "reads Consul: " << reads_consul << ", limits Consul: " << limits_consul);
      client::Config config = Rig::default_config();
      config.consul.emplace();
      base::Retry& retry = limits_consul ? config.templates.consul_retry : config.templates.nomad_retry;
      retry = {.attempts = 2, .backoff = 1min, .max_backoff = 1min};
      Rig rig(config);  // its servers fail all API requests
      std::size_t consul_reads = 0;
      rig.intercept_ = [&](const world::Effect& effect) {
        const auto* const call = base::get_if<world::CallHttp>(&effect);
        if (call == nullptr || !call->url.contains("/v1/kv/")) return false;
        ++consul_reads;
        rig.tell(world::HttpAnswered{.token = call->token, .status = 500});
        return true;
      };
      model::Task task = Rig::task("t");
      task.templates = {made_of(reads_consul ? "{{ key \"a\" }}" : "{{ nomadServices }}", "local/a.txt")};
      rig.run(seconds(2));
      rig.place("a1", Rig::job_of({task}));
      rig.run(seconds(55));
      EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::pending) << "each retry waits 30 to 60 s";
      rig.run(seconds(70));
      const bool is_limited = reads_consul == limits_consul;
      const std::size_t reads = reads_consul ? consul_reads : rig.calls<wire::rpc::ApiForward>().size();
      EXPECT_EQ(rig.told("a1").client_status, is_limited ? model::ClientStatus::failed : model::ClientStatus::pending);
      EXPECT_TRUE(is_limited ? reads == 3 : reads > 10) << reads;
    }
}

TEST(Templates, ReadASecretWithoutALeaseAgainWithinTheDefaultLease) {
  for (const Duration default_lease : {1min, 20min}) {
    client::Config config = Rig::default_config();
    config.vaults["default"].url = "http://vault";
    config.templates.vault_default_lease = default_lease;
    Rig rig(config);
    rig.http_bodies_["/v1/old/db"] = R"({"data": {"v": "one"}})";
    model::Task task = Rig::task("t");
    task.templates = {made_of("{{ (secret \"old/db\").Data.v }}", "local/a.txt")};
    rig.run(seconds(2));
    rig.place("a1", Rig::job_of({task}));
    rig.run(seconds(10));
    rig.http_bodies_["/v1/old/db"] = R"({"data": {"v": "two"}})";
    for (const char* const expected : {"one", "two"}) {
      rig.run(default_lease / 2);
      EXPECT_EQ((rig.files_[{"a1", "t/local/a.txt"}]), expected);
    }
  }
}

TEST(Templates, CannotReadOrWriteElsewhere) {
  model::Template source;
  source.source_path = "/etc/passwd";
  source.dest_path = "local/a.txt";
  for (const model::Template& one : {source, made_of("x", "../other/a.txt")}) {
    Templated rig({one});
    rig.run(seconds(5));
    EXPECT_EQ(rig.running("a1"), 0);
    EXPECT_TRUE(rig.had_event("path escapes alloc directory"));
  }
}

TEST(Templates, RestartNoTaskThatCouldNotStartAgain) {
  Templated rig({made_of("{{ file \"local/a\" }}", "local/a.txt"), made_of("{{ file \"local/b\" }}", "local/b.txt")});
  start_with(rig, {{"a", "one"}, {"b", "one"}});
  rig.crash();
  rig.files_.erase({"a1", "t/local/a"});
  rig.files_[{"a1", "t/local/b"}] = "two";
  rig.boot();
  rig.run(seconds(60));
  EXPECT_EQ(rig.file("t/local/b.txt"), "two");
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.starts(), 1U);
  rig.files_[{"a1", "t/local/a"}] = "one";
  rig.run(seconds(60));
  EXPECT_EQ(rig.starts(), 2U);
}

}  // namespace
}  // namespace tests
