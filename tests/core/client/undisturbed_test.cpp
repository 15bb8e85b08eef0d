// An agent restart does not disturb a task, a permanent error fails a waiting task, and no output leaks secrets.
#include <algorithm>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <boost/json/serialize.hpp>

#include "core/describe/json.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

/// A client with a Vault that returns a new certificate and lease for every request.
class BesideVault : public Rig {
 public:
  explicit BesideVault(const std::vector<std::string>& texts, base::Retry retry = {}, bool once = false)
      : Rig(config_with(retry)) {
    ttl_ = 24h;
    api_body_ = R"({"Tokens": {"default": "jwt-default", "vault_default": "jwt-vault"}, "RenewAfter": 0})";
    program_output_ = R"({"result": {"key": "Marker of a \"provider\""}})";
    intercept_ = [this](const world::Effect& effect) { return takes(effect); };
    model::Task task = Rig::task("t");
    task.vault.emplace().cluster = "default";
    task.identity.emplace().file = true;
    task.secrets = {{.name = "s", .provider = "p", .path = "a"}};
    task.env["OWN"] = "${secret.s.key}";
    for (const std::string& text : texts) {
      model::Template& one = task.templates.emplace_back();
      one.embedded_tmpl = text;
      one.dest_path = fmt::format("secrets/{}", task.templates.size());
      one.change_mode = "restart";
      one.once = once;
    }
    run(2s);
    forget_history();  // discard the log of provider discovery, which may contain `program_output_`
    place("a1", Rig::job_of({task}));
  }
  void restart_agent() {
    crash();
    forget_history();
    program_output_ = R"({"result": {"key": "another"}})";
    boot();
    run(60s);
  }
  std::size_t writes() const {
    return static_cast<std::size_t>(std::ranges::count_if(effects_seen_, [](const world::Effect& effect) {
      return core::base::holds_alternative<world::WriteTaskFile>(effect);
    }));
  }
  std::size_t starts() const { return processes_.at({"a1", "t"}).size(); }

  bool has_batch_tokens = false;
  bool is_down = false;
  std::uint16_t status_of_secrets = 200;
  int answers = 0;
  int renewals = 0;

 private:
  static client::Config config_with(const base::Retry& retry) {
    client::Config config = default_config();
    config.vaults["default"].url = "http://vault";
    config.templates.vault_retry = retry;
    config.templates.secret_provider_dir = "/providers";
    return config;
  }
  bool takes(const world::Effect& effect) {
    const auto* const call = core::base::get_if<world::CallHttp>(&effect);
    if (call == nullptr || !call->url.starts_with("http://vault")) return false;
    world::HttpAnswered answer{.token = call->token, .status = 200, .body = "{}"};
    if (is_down) {
      answer = {.token = call->token, .error = "connection refused"};
    } else if (call->url.ends_with("/login") || call->url.ends_with("/renew-self")) {
      answer.body =
          fmt::format(R"({{"auth": {{"client_token": "Marker-token-{}", "renewable": {}, "lease_duration": 60}}}})",
                      has_batch_tokens ? ++answers : 0, !has_batch_tokens);
    } else if (call->url.ends_with("/lookup-self")) {
      answer.body = R"({"data": {"ttl": 60, "creation_ttl": 60, "renewable": true}})";
    } else if (call->url.ends_with("/sys/leases/renew")) {
      ++renewals;
      answer.body = R"({"renewable": true, "lease_duration": 600})";
    } else if (!call->url.contains("/sys/")) {
      const std::string lease = call->url.contains("/database/") ? fmt::format("lease/{}", answers) : "";
      answer.status = status_of_secrets;
      if (status_of_secrets == 200)
        answer.body = fmt::format(
            R"({{"lease_id": "{}", "renewable": {}, "lease_duration": 3600, "data": {{"v": "Marker <{}>"}}}})", lease,
            !lease.empty(), ++answers);
    }
    tell(answer);
    return true;
  }
};

const std::string certificate = R"({{ with secret "pki/issue/web" "ttl=1h" }}{{ .Data.v }}{{ end }})";
const std::string lease = R"({{ with secret "database/creds/app" }}{{ .Data.v }}{{ end }})";

TEST(AgentRestart, WritesNoFileAndRestartsNoTask) {
  BesideVault rig({certificate, lease, "{{ timestamp }} {{ sprig_randInt 0 1000000000 }}", R"({{ env "OWN" }})"});
  rig.run(30s);
  ASSERT_EQ(rig.running("a1"), 1);
  for (int restart = 1; restart <= 2; ++restart) {
    rig.restart_agent();
    EXPECT_EQ(rig.writes(), 0U);
    EXPECT_EQ(rig.starts(), 1U);
    EXPECT_EQ(rig.renewals, restart) << "the lease goes on";
  }
}

TEST(AgentRestart, DisturbsNoTaskWhileVaultIsDown) {
  BesideVault rig({certificate, lease}, {.attempts = 2});
  rig.run(30s);
  rig.is_down = true;
  rig.restart_agent();
  rig.run(10min);
  rig.is_down = false;
  rig.run(2min);
  EXPECT_EQ(rig.running("a1"), 1);
  EXPECT_EQ(rig.starts(), 1U);
}

TEST(AgentRestart, KeepsTheTasksEditOfATemplateWithoutInputs) {
  BesideVault rig({R"(name = {{ env "NOMAD_TASK_NAME" }})"});
  rig.run(30s);
  rig.files_.at({"a1", "t/secrets/1"}) = "edited";
  for (int restart = 0; restart < 2; ++restart) {
    rig.restart_agent();
    EXPECT_EQ(rig.writes(), 0U);
    EXPECT_EQ(rig.starts(), 1U);
  }
}

TEST(AgentRestart, DoesNotPutOffANewCertificate) {
  BesideVault rig({certificate});
  rig.run(40min);
  rig.restart_agent();
  EXPECT_EQ(rig.starts(), 1U);
  rig.run(18min);
  EXPECT_EQ(rig.starts(), 2U);
}

TEST(AgentRestart, FetchesAgainWhatTheTaskHasDamaged) {
  BesideVault rig({certificate});
  rig.run(30s);
  rig.files_.at({"a1", "t/secrets/.nomad-templates"}).back() ^= 1;
  rig.restart_agent();
  EXPECT_EQ(rig.starts(), 2U);
  EXPECT_EQ(rig.running("a1"), 1);
}

TEST(AgentRestart, LeavesATemplateWithOnceAlone) {
  BesideVault rig({R"({{ file "local/in" }})"}, {}, true);
  rig.files_[{"a1", "t/local/in"}] = "1";
  rig.run(30s);
  rig.files_[{"a1", "t/local/in"}] = "2";
  rig.restart_agent();
  EXPECT_EQ(rig.writes(), 0U);
  rig.exit_task("a1", "t", 1);
  rig.run(1s);
  rig.restart_agent();
  EXPECT_EQ(rig.starts(), 2U);
  EXPECT_EQ((rig.files_.at({"a1", "t/secrets/1"})), "1");
}

TEST(NewVaultToken, ReplacesLeasesButNoCertificate) {
  for (const std::string& text : {certificate, lease}) {
    BesideVault rig({text});
    rig.has_batch_tokens = true;
    rig.run(5min);
    EXPECT_EQ(rig.starts() == 1, text == certificate);
  }
}

TEST(NewVaultToken, IsWrittenAgainAfterAFailureEvenByARestartedAgent) {
  for (const bool restarts_agent : {false, true}) {
    BesideVault rig({});
    rig.has_batch_tokens = true;
    rig.run(10s);
    const std::string first = rig.files_.at({"a1", "t/secrets/vault_token"});
    bool is_full = true;
    rig.intercept_ = [&, vault = rig.intercept_](const world::Effect& effect) {
      const auto* const write = base::get_if<world::WriteTaskFile>(&effect);
      if (write == nullptr || !is_full) return vault(effect);
      rig.tell(world::TaskFileWritten{write->token, "no space left on device"});
      return true;
    };
    rig.run(65s);
    EXPECT_EQ(rig.running("a1"), 1);
    is_full = false;
    if (restarts_agent) {
      rig.crash();
      rig.boot();
    }
    rig.run(6s);
    EXPECT_NE((rig.files_.at({"a1", "t/secrets/vault_token"})), first);
    EXPECT_EQ(rig.running("a1"), 1);
  }
}

TEST(RenewedIdentity, IsWrittenAgainAfterAFailureAndOnlyThenSignalled) {
  for (const bool restarts_agent : {false, true}) {
    Rig rig;
    int signals = 0;
    bool is_full = false;
    rig.intercept_ = [&](const world::Effect& effect) {
      if (base::holds_alternative<world::SignalTask>(effect)) return ++signals > 0;
      const auto* const write = base::get_if<world::WriteTaskFile>(&effect);
      if (write == nullptr || !is_full) return false;
      rig.tell(world::TaskFileWritten{write->token, "no space left on device"});
      return true;
    };
    const auto sign = [&](const char* token) {
      rig.api_body_ = fmt::format(R"({{"Tokens": {{"api": "{}"}}, "RenewAfter": {}}})", token, Duration(10min).count());
    };
    model::Task task = Rig::task("t");
    model::WorkloadIdentity& identity = task.identities.emplace_back();
    identity.name = "api";
    identity.file = true;
    identity.change_mode = "signal";
    identity.change_signal = "SIGHUP";
    sign("first");
    rig.run(2s);
    rig.place("a1", Rig::job_of({task}));
    rig.run(10s);
    is_full = true;
    sign("second");
    rig.run(11min);
    EXPECT_EQ(signals, 0);
    is_full = false;
    if (restarts_agent) {
      rig.crash();
      rig.forget_history();
      rig.boot();
      for (int tick = 0; tick < 1000 && rig.calls<wire::rpc::ApiForward>().empty(); ++tick)
        if (!rig.step()) rig.run(10ms);
      sign("third");  // real servers sign a different token for each request
    }
    rig.run(10s);
    EXPECT_EQ((rig.files_.at({"a1", "t/secrets/nomad_api.jwt"})), restarts_agent ? "third" : "second");
    EXPECT_EQ(signals, 1);
  }
}

TEST(DeniedSecret, FailsATaskThatWaitsButNoOutageDoes) {
  for (const int status : {403, 404, 503}) {
    BesideVault rig({certificate});
    rig.status_of_secrets = static_cast<std::uint16_t>(status);
    rig.run(5min);
    EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::pending);
    rig.run(5min);
    EXPECT_EQ(rig.told("a1").client_status, status == 403 ? model::ClientStatus::failed : model::ClientStatus::pending);
  }
}

TEST(DeniedSecret, IsTriedAsOftenAsTheOperatorSaysAndEndsNoRunningTask) {
  const base::Retry twice{.attempts = 2, .backoff = 1s, .max_backoff = 1min};
  BesideVault waits({certificate}, twice);
  waits.status_of_secrets = 503;
  waits.run(10s);
  EXPECT_EQ(waits.told("a1").client_status, model::ClientStatus::failed);
  BesideVault runs({certificate}, twice);
  runs.run(10s);
  runs.status_of_secrets = 403;
  runs.run(2h);
  EXPECT_EQ(runs.running("a1"), 1);
}

TEST(Secrets, AreInNoEventNoLogLineAndNoOtherFileOfTheAgent) {
  for (const std::string source :
       {R"((secret "database/creds/app").Data.v)", R"((env "OWN"))", R"((env "VAULT_TOKEN"))"})
    for (const std::string use : {"parseInt", "file", "nomadVar", "secret"}) {
      BesideVault rig(
          {fmt::format(R"({{{{ with secret "database/creds/app" }}}}{{{{ {} {} }}}}{{{{ end }}}})", use, source)});
      rig.run(60s);
      std::string exits = boost::json::serialize(describe::to_json(rig.told("a1").task_states));
      for (const world::Effect& effect : rig.effects_seen_)
        if (const auto* const logged = core::base::get_if<world::Logged>(&effect))
          for (const world::LogField& field : logged->fields) exits += field.value;
      for (const parts::Waiting& wait : rig.client_->waits()) exits += wait.what;
      for (const auto& [name, bytes] : rig.files_)
        if (name.second.contains("/.nomad-")) exits += bytes;
      EXPECT_FALSE(exits.contains("Marker")) << use << ' ' << source << ": " << exits;
      for (const auto& [path, bytes] : rig.disk_) EXPECT_FALSE(bytes.contains("Marker ")) << path;
    }
}

}  // namespace
}  // namespace tests
