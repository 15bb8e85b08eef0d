// Tests proxies, Connect-native services and Consul logins, using responses that the simulator does not produce.
#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

const std::string mesh_alloc = "22222222-aaaa-bbbb-cccc-000000000001";
constexpr const char* login_path = "/v1/acl/login";
constexpr const char* logout_path = "/v1/acl/logout";

struct MeshRig : Rig {
  static client::Config settings(consul::Config consul) {
    client::Config config = default_config();
    config.consul = std::move(consul);
    config.consul->token = "of-the-agent";
    return config;
  }
  explicit MeshRig(consul::Config consul = {}) : Rig(settings(std::move(consul))) {
    http_bodies_["/v1/agent/self"] = R"({"Config": {"Version": "1.20.0"}, "DebugConfig": {"GRPCPort": 8502}})";
    http_bodies_["/v1/agent/services"] = http_bodies_["/v1/agent/checks"] = "{}";
    http_bodies_[login_path] = R"({"SecretID": "of-the-login"})";
    api_body_ = R"({"Tokens": {"consul_default": "a.b.c", "consul-service_api-80": "d.e.f"}})";
    program_output_ = "the bootstrap";
    restart();
  }
  void restart() {
    crash();
    has_plugins_ = true;
    boot();
    run(5s);
  }
  void deploy(model::Job job, Duration time = 5s) {
    place(mesh_alloc, std::move(job));
    placed(mesh_alloc).allocated_resources.shared.ports = {
        {.label = "connect-proxy-api", .value = 21000, .to = -1, .host_ip = "10.0.0.9"}};
    run(time);
  }
  template <class Effect>
  std::vector<Effect> seen() const {
    std::vector<Effect> out;
    for (const world::Effect& effect : effects_seen_)
      if (const auto* const one = core::base::get_if<Effect>(&effect)) out.push_back(*one);
    return out;
  }
  std::vector<world::CallHttp> asked(std::string_view path) const {
    auto out = seen<world::CallHttp>();
    std::erase_if(out, [&](const world::CallHttp& call) { return !call.url.contains(path); });
    return out;
  }
  std::string token_shown_for(std::string_view path) const {
    const auto calls = asked(path);
    return calls.empty() ? "not asked" : calls.back().headers.at("X-Consul-Token").at(0);
  }
  bool has_event(std::string_view text) const {
    return std::ranges::any_of(events(mesh_alloc), [&](const std::string& one) { return one.contains(text); });
  }
};

model::Job job_that_logs_in() {
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].tasks[0].identities.push_back({.name = "consul_default", .audience = {"consul.io"}});
  return job;
}

// Returns a job whose only task has the given kind.
model::Job job_in_mesh(const char* kind, const char* connect) {
  model::Job job = Rig::job_of({Rig::task("t")});
  model::TaskGroup& group = job.task_groups[0];
  group.tasks[0].kind = kind;
  group.networks.emplace_back().mode = "bridge";
  model::Service& service = group.services.emplace_back();
  service.name = "api";
  service.provider = "consul";
  service.port_label = "80";
  service.connect = boost::json::parse(connect);
  service.identity = {.name = *kind == '\0' ? "" : "consul-service_api-80", .audience = {"consul.io"}};
  return job;
}

model::Job job_of_a_sidecar() { return job_in_mesh("connect-proxy:api", R"({"SidecarService": {}})"); }

TEST(ConsulLogins, TemplatesReadWithTheSameTokenAfterARestartOfTheAgent) {
  MeshRig rig;
  model::Job job = job_that_logs_in();
  model::Template& written = job.task_groups[0].tasks[0].templates.emplace_back();
  written.embedded_tmpl = R"({{ keyOrDefault "mode" "plain" }})";
  written.dest_path = "local/mode";
  written.change_mode = "noop";
  rig.intercept_ = [&](const world::Effect& effect) {
    const auto* const call = core::base::get_if<world::CallHttp>(&effect);
    if (call != nullptr && call->url.contains("/v1/kv/"))
      rig.http_answers_[call->url.substr(call->url.find("/v1/"))] = 404;
    return false;
  };
  rig.deploy(job, 20s);
  ASSERT_EQ(rig.running(mesh_alloc), 1);
  EXPECT_EQ(rig.token_shown_for("/v1/kv/mode"), "of-the-login");
  rig.forget_history();
  rig.restart();
  EXPECT_EQ(rig.token_shown_for("/v1/kv/mode"), "of-the-login");
  EXPECT_TRUE(rig.asked(login_path).empty());
}

TEST(ConsulLogins, ATaskFailsAtOnceWhenConsulRefusesAndAfterFiveErrors) {
  for (const auto& [status, logins] : {std::pair(403, 1U), std::pair(500, 5U), std::pair(200, 5U)}) {
    MeshRig rig;
    rig.http_answers_[login_path] = static_cast<std::uint16_t>(status);
    rig.http_bodies_[login_path] = R"({"SecretID": "two\nlines"})";
    rig.deploy(job_that_logs_in(), 2min);
    EXPECT_EQ(rig.told(mesh_alloc).client_status, model::ClientStatus::failed) << status;
    EXPECT_EQ(rig.asked(login_path).size(), logins) << status;
    EXPECT_TRUE(rig.processes_.empty());
  }
}

TEST(ConsulLogins, ATaskWaitsUntilConsulKnowsItsNewToken) {
  MeshRig rig;
  rig.http_answers_["/v1/acl/token/self?stale="] = 403;
  rig.deploy(job_that_logs_in());
  EXPECT_EQ(rig.running(mesh_alloc), 0);
  rig.http_answers_.clear();
  rig.run(1s);
  EXPECT_EQ(rig.running(mesh_alloc), 1);
}

TEST(ConsulLogins, ATaskStartsWhenAnUpdateRemovesTheServiceWhoseTokenItWaitsFor) {
  MeshRig rig;
  rig.api_body_ = "{}";  // the servers return no signed identities
  model::Job job = Rig::job_of({Rig::task("t")});
  model::Service& service = job.task_groups[0].services.emplace_back();
  service.name = "api";
  service.provider = "consul";
  service.port_label = "80";
  service.identity = {.name = "consul-service_api-80", .audience = {"consul.io"}};
  rig.deploy(job);
  ASSERT_EQ(rig.running(mesh_alloc), 0);
  job.task_groups[0].services.clear();
  ++job.version;
  ++job.modify_index;
  ++job.job_modify_index;
  rig.deploy(job);
  EXPECT_EQ(rig.running(mesh_alloc), 1);
}

TEST(ConsulLogins, ALogoutThatFailsOutlivesTheAllocationAndTheAgent) {
  MeshRig rig;
  rig.deploy(job_that_logs_in());
  rig.http_answers_[logout_path] = 500;
  rig.purge(mesh_alloc);
  rig.run(1min);
  rig.http_answers_.clear();
  rig.forget_history();
  rig.restart();
  EXPECT_EQ(rig.token_shown_for(logout_path), "of-the-login");
  rig.restart();
  EXPECT_EQ(rig.asked(logout_path).size(), 1U);
}

TEST(EnvoyBootstrap, HasItsTokenInNoArgument) {
  MeshRig rig;
  rig.deploy(job_of_a_sidecar());
  ASSERT_EQ(rig.running(mesh_alloc), 1);
  EXPECT_EQ((rig.files_[{mesh_alloc, "t/secrets/envoy_bootstrap.json"}]), "the bootstrap");
  const world::RunProgram program = rig.seen<world::RunProgram>().back();
  EXPECT_EQ(program.env.at("CONSUL_HTTP_TOKEN"), "of-the-login");
  EXPECT_EQ(std::ranges::count(program.argv, "of-the-login"), 0);
  EXPECT_EQ(rig.seen<world::OpenRelaySocket>().at(0).address, "127.0.0.1:8502");
}

TEST(EnvoyBootstrap, OnTheHostsNetworkSpeaksTlsToATlsPort) {
  struct Case {
    const char *url, *grpc_address, *grpc_ca_file, *wanted;
  };
  const char* const plain = "http://127.0.0.1:8500";
  const char* const secure = "https://127.0.0.1:8501";
  for (const Case& one : {Case{secure, "", "", "https://127.0.0.1:8503"},
                          Case{secure, "127.0.0.1:8503", "/ca.pem", "https://127.0.0.1:8503"},
                          Case{secure, "127.0.0.1:8502", "/ca.pem", "127.0.0.1:8502"},
                          Case{secure, "http://127.0.0.1:8503", "", "127.0.0.1:8503"},
                          Case{secure, "unix:///run/grpc.sock", "/ca.pem", "unix:///run/grpc.sock"},
                          Case{plain, "", "/ca.pem", "127.0.0.1:8502"},
                          Case{plain, "127.0.0.1:8503", "/ca.pem", "https://127.0.0.1:8503"},
                          Case{plain, "https://127.0.0.1:9000", "", "https://127.0.0.1:9000"}}) {
    MeshRig rig({.url = one.url, .grpc_address = one.grpc_address, .grpc_ca_file = one.grpc_ca_file});
    rig.http_bodies_["/v1/agent/self"] =
        R"({"Config": {"Version": "1.20.0"}, "DebugConfig": {"GRPCPort": 8502, "GRPCTLSPort": 8503}})";
    rig.restart();
    model::Job job = job_of_a_sidecar();
    job.task_groups[0].networks[0].mode = "host";
    rig.deploy(job);
    const std::vector<std::string> argv = rig.seen<world::RunProgram>().back().argv;
    ASSERT_EQ(argv.at(3), "-grpc-addr");
    EXPECT_EQ(argv.at(4), one.wanted) << one.url << ' ' << one.grpc_address;
  }
}

TEST(EnvoyBootstrap, TheSocketLeadsToTheAddressWithoutItsScheme) {
  MeshRig rig({.grpc_address = "https://127.0.0.1:8503"});
  rig.deploy(job_of_a_sidecar());
  EXPECT_EQ(rig.seen<world::OpenRelaySocket>().at(0).address, "127.0.0.1:8503");
}

TEST(EnvoyBootstrap, UsesALoginThatItsServiceGainedInPlaceAtTheNextStart) {
  MeshRig rig;
  const auto bootstrap_token = [&] {
    std::string token;
    for (const world::RunProgram& program : rig.seen<world::RunProgram>())
      if (program.argv.at(0) == "consul") token = program.env.at("CONSUL_HTTP_TOKEN");
    return token;
  };
  model::Job job = job_of_a_sidecar();
  const auto identity = std::exchange(job.task_groups[0].services[0].identity, std::nullopt);
  rig.deploy(job);
  ASSERT_EQ(rig.running(mesh_alloc), 1);
  EXPECT_EQ(bootstrap_token(), "of-the-agent");
  job.task_groups[0].services[0].identity = identity;
  ++job.version;
  ++job.modify_index;
  ++job.job_modify_index;
  rig.deploy(job);
  rig.exit_task(mesh_alloc, "t", 1);
  rig.run(30s);
  ASSERT_EQ(rig.running(mesh_alloc), 1);
  EXPECT_EQ(bootstrap_token(), "of-the-login");
}

TEST(EnvoyBootstrap, IsTriedForAMinuteAndThenLeftToTheRestartPolicy) {
  MeshRig rig;
  rig.intercept_ = [&](const world::Effect& effect) {
    if (const auto* const program = core::base::get_if<world::RunProgram>(&effect))
      rig.program_exit_code_ = program->argv[0] == "consul" ? 1 : 0;
    return false;
  };
  rig.deploy(job_of_a_sidecar(), 55s);
  EXPECT_FALSE(rig.has_event("exit status 1"));
  rig.run(15s);
  EXPECT_TRUE(rig.has_event("exit status 1"));
  EXPECT_TRUE(rig.processes_.empty());
  rig.intercept_ = nullptr;
  rig.program_exit_code_ = 0;
  rig.run(30s);
  EXPECT_EQ(rig.running(mesh_alloc), 1);
}

TEST(ConnectNative, GetsTheAgentsCertificateUnlessThatIsForbidden) {
  for (const bool shares : {true, false}) {
    consul::Config consul{.url = "https://127.0.0.1:8501", .shares_tls = shares};
    consul.tls.ca_file = "/etc/consul/ca.pem";
    MeshRig rig(consul);
    rig.files_[{mesh_alloc, consul.tls.ca_file}] = "the authority";
    rig.deploy(job_in_mesh("connect-native:api", R"({"Native": true})"));
    ASSERT_EQ(rig.running(mesh_alloc), 1);
    const auto env = rig.seen<world::StartTask>().back().env;
    EXPECT_EQ(env.at("CONSUL_HTTP_TOKEN"), "of-the-login");
    EXPECT_TRUE(env.at("CONSUL_HTTP_ADDR").ends_with("/alloc/tmp/consul_http.sock"));
    EXPECT_EQ(env.contains("CONSUL_CACERT"), shares);
    EXPECT_EQ((rig.files_[{mesh_alloc, "t/secrets/consul_ca_file.pem"}]), shares ? "the authority" : "");
  }
}

// Servers of the earlier release added no sidecar task and no identity name.
TEST(ConnectOfAnEarlierRelease, RunsAsBeforeWithoutSidecarAndLogin) {
  MeshRig rig;
  rig.deploy(job_in_mesh("", R"({"SidecarService": {}})"));
  EXPECT_EQ(rig.running(mesh_alloc), 1);
  EXPECT_EQ(rig.token_shown_for("/service/register"), "of-the-agent");
  EXPECT_FALSE(rig.asked("/service/register").at(0).body.contains("Sidecar"));
  EXPECT_TRUE(rig.asked(login_path).empty());
  EXPECT_TRUE(rig.seen<world::OpenRelaySocket>().empty());
}

}  // namespace
}  // namespace tests
