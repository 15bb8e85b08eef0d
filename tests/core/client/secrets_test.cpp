// Tests responses of external secret providers, and a provider that does not respond.
#include <gtest/gtest.h>
#include <boost/json/serialize.hpp>

#include "core/client/options.hpp"
#include "core/client/task/secret_program.hpp"
#include "core/describe/json.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

std::expected<core::client::SecretItems, std::string> fetched(std::string output) {
  return core::client::read_fetched_secret({.output = std::move(output)}, "p", "s");
}

TEST(SecretProvider, AnswersAreReadAsGoReadsThem) {
  const core::client::SecretItems wanted{{"a", "x\ny"}, {"b", ""}};
  EXPECT_EQ(fetched(R"({"Result": {"a": "x\ny", "b": null}, "error": null})").value(), wanted);
  EXPECT_TRUE(fetched("{}").value().empty());
  EXPECT_EQ(fetched(R"({"error": "a\nb"})").error(), R"(provider "p" for secret "s" response contained error: "a\nb")");
}

TEST(SecretProvider, ErrorsQuoteNothingOfABadAnswer) {
  for (const std::string& output :
       {std::string("hunter2"), std::string(R"({"result": "hunter2"})"), std::string(R"({"result": {"hunter2": 1}})"),
        std::string(R"({"error": ["hunter2"]})"),
        R"({"result": {"a": "hunter2"}})" + std::string(core::client::max_secret_bytes, ' ')}) {
    const auto items = fetched(output);
    ASSERT_FALSE(items.has_value());
    EXPECT_FALSE(items.error().contains("hunter2")) << items.error();
  }
}

TEST(SecretProvider, NeedsItsTypeAndAVersion) {
  const auto version = [](const char* output) {
    return core::client::read_secret_fingerprint({.output = output}).value_or("refused");
  };
  EXPECT_EQ(version(R"({"type": "secrets", "version": "v1.2-rc.1"})"), "v1.2-rc.1");
  EXPECT_EQ(version(R"({"type": "secrets", "version": "latest"})"), "refused");
  EXPECT_EQ(version(R"({"version": "1.0.0"})"), "refused");
}

TEST(SecretProvider, ThatHangsDoesNotHoldATaskThatIsToStop) {
  core::client::Config config = Rig::default_config();
  config.templates.secret_provider_dir = "/providers";
  Rig rig(config);
  core::model::Task task = Rig::task("t");
  task.secrets = {{.name = "s", .provider = "p", .path = "a"}};
  rig.run(std::chrono::seconds(2));
  rig.programs_hang_ = true;
  rig.place("a1", Rig::job_of({task}));
  rig.run(std::chrono::seconds(5));
  EXPECT_EQ(rig.told("a1").client_status, core::model::ClientStatus::pending);
  rig.stop("a1");
  rig.run(std::chrono::seconds(5));
  EXPECT_EQ(rig.told("a1").client_status, core::model::ClientStatus::complete);
  for (const core::parts::Waiting& wait : rig.client_->waits()) EXPECT_FALSE(wait.what.contains("secret provider"));
}

TEST(SecretProvider, IsNotRunWithAVariableWhoseNameSetsAnother) {
  core::client::Config config = Rig::default_config();
  config.templates.secret_provider_dir = "/providers";
  Rig rig(config);
  core::model::Task task = Rig::task("t");
  task.secrets = {{.name = "s", .provider = "p", .path = "a"}};
  task.secrets[0].env[std::string("NOMAD_NAMESPACE=prod") + '\0'] = "";
  rig.run(std::chrono::seconds(2));
  rig.program_output_ = "{}";
  rig.place("a1", Rig::job_of({task}));
  rig.run(std::chrono::seconds(10));
  EXPECT_EQ(rig.told("a1").client_status, core::model::ClientStatus::failed);
  for (const core::world::Effect& effect : rig.effects_seen_) {
    const auto* const program = core::base::get_if<core::world::RunProgram>(&effect);
    EXPECT_FALSE(program != nullptr && program->argv.at(0) == "/providers/p");
  }
}

TEST(SecretProvider, GetsNoVariableThatChoosesItsCodeUnlessTheOperatorAllowsIt) {
  using core::client::may_set_for_provider;
  for (const char* const name :
       {"BASH_ENV", "BASH_FUNC_echo%%", "LD_PRELOAD", "PATH", "PYTHONPATH", "https_proxy", "AWS_CONFIG_FILE"})
    EXPECT_FALSE(may_set_for_provider({}, name)) << name;
  for (const char* const name : {"AWS_REGION", "TOKEN", "STORE_PATH", "ENVIRONMENT"})
    EXPECT_TRUE(may_set_for_provider({}, name)) << name;
  const core::client::Options listed{{"secrets.env.allowlist", "https_proxy, AWS_*"}};
  EXPECT_TRUE(may_set_for_provider(listed, "https_proxy"));
  EXPECT_TRUE(may_set_for_provider(listed, "AWS_REGION"));
  EXPECT_FALSE(may_set_for_provider(listed, "TOKEN"));
}

TEST(SecretValues, AreHiddenInTheEventOfAFailedStep) {
  core::client::Config config = Rig::default_config();
  config.templates.secret_provider_dir = "/providers";
  Rig rig(config);
  rig.crash();
  rig.has_plugins_ = true;
  rig.boot();
  rig.run(std::chrono::seconds(5));
  core::model::Task task = Rig::task("t");
  task.driver = "podman";
  task.config = boost::json::object{{"image", "app"}, {"extra_hosts", boost::json::array{"db:${secret.s.address}"}}};
  task.secrets = {{.name = "s", .provider = "p", .path = "a"}};
  core::model::Job job = Rig::job_of({task});
  job.task_groups[0].networks.emplace_back().mode = "bridge";
  rig.program_output_ = R"({"result": {"address": "hunter2"}})";
  rig.place("a1", job);
  rig.run(std::chrono::seconds(10));
  const std::string told = boost::json::serialize(core::describe::to_json(rig.told("a1").task_states.at("t")));
  EXPECT_TRUE(told.contains("db:*****")) << told;
  EXPECT_FALSE(told.contains("hunter2")) << told;
  for (const std::string& line : rig.log_lines("Task event")) EXPECT_FALSE(line.contains("hunter2")) << line;
}

}  // namespace
}  // namespace tests
