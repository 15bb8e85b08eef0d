// The limits and the rare senders of the DNS server. tests/e2e/networking/dns_test.py and the rule DNS cover its usual
// work.
#include <algorithm>

#include <gtest/gtest.h>

#include "core/client/dns/resolver_settings.hpp"
#include "core/client/dns/standby.hpp"
#include "core/world/dns_relay.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

class ClientDns : public testing::Test {
 protected:
  using Code = core::world::DnsCode;
  using Labels = std::vector<std::string>;

  static core::client::Config config() {
    core::client::Config out = Rig::default_config();
    out.dns = {.enabled = true, .address = "10.0.0.9", .domain = "lan.test"};
    return out;
  }

  void SetUp() override {
    rig.api_body_ = R"([{"Address": "10.1.0.1", "Port": 80}, {"Address": "10.1.0.1", "Port": 81},
                        {"Address": "10.1.0.2", "Port": 80}])";
    rig.program_output_ = "nameserver 10.0.0.9\nnameserver 10.0.0.53\n";
    rig.intercept_ = [this](const core::world::Effect& effect) {
      if (const auto* const answer = core::base::get_if<core::world::AnswerDns>(&effect)) answers.push_back(*answer);
      if (const auto* const forward = core::base::get_if<core::world::ForwardDns>(&effect))
        forwards.push_back(*forward);
      if (const auto* const fallback = core::base::get_if<core::world::SetDnsFallback>(&effect)) standby.on(*fallback);
      if (const auto* const update = core::base::get_if<core::world::UpdateDnsCopy>(&effect)) standby.on(*update);
      const auto* const listen = core::base::get_if<core::world::ListenDns>(&effect);
      if (listen != nullptr) listening = listen->token;
      return listen != nullptr;
    };
    rig.run(std::chrono::seconds(1));
    rig.place("a");
    rig.place("b");
    rig.run(std::chrono::seconds(30));
    ASSERT_EQ(rig.running("a"), 1);
  }

  void ask(Labels labels, std::string cgroup = "/nomad.slice/a.t.scope") {
    rig.tell(core::world::DnsQueried{++last, "", *core::Address::parse("10.0.0.9:999"), true, std::move(cgroup),
                                     std::move(labels)});
    rig.run(std::chrono::microseconds(100));
  }

  core::world::AnswerDns ask_standby(Labels labels) {
    core::Rng rng;
    return std::get<core::world::AnswerDns>(
        standby.decide({++last, "", {}, true, "/nomad.slice/a.t.scope", std::move(labels)}, rng));
  }

  Rig rig{config()};
  core::client::DnsStandby standby;
  core::world::WorkToken listening;
  core::world::DnsQueryId last;
  std::vector<core::world::AnswerDns> answers;
  std::vector<core::world::ForwardDns> forwards;
};

TEST_F(ClientDns, QueriesShareAWatchThatEndsWhenItIsUnused) {
  const std::size_t reads = rig.calls<core::wire::rpc::ApiForward>().size();
  for (int i = 0; i < 50; ++i) ask({"web", "service", "default", "LAN", "test"});
  ASSERT_EQ(answers.size(), 50U);
  std::set<core::Address> first;
  for (const auto& answer : answers) {
    ASSERT_EQ(answer.answers.size(), 2U);
    first.insert(answer.answers.front().address);
  }
  EXPECT_EQ(first.size(), 2U);
  EXPECT_LE(rig.calls<core::wire::rpc::ApiForward>().size(), reads + 2);
  EXPECT_EQ(rig.client_->dns_counts().watched_services, 1U);
  rig.run(std::chrono::minutes(11));
  EXPECT_EQ(rig.client_->dns_counts().watched_services, 0U);
}

TEST_F(ClientDns, RandomNamesAreLimitedAndForgottenAndKnownOnesStillResolve) {
  ask({"web", "service", "default", "lan", "test"});
  rig.server_silent_ = true;
  for (int i = 0; i < 400; ++i) ask({"s" + std::to_string(i), "service", "default", "lan", "test"});
  EXPECT_EQ(rig.client_->dns_counts().known_services, 257U);
  rig.run(std::chrono::seconds(2));
  EXPECT_EQ(std::ranges::count(answers, Code::no_such_name, &core::world::AnswerDns::code), 400);
  rig.run(std::chrono::minutes(2));
  EXPECT_EQ(rig.client_->dns_counts().known_services, 1U);
  ask({"web", "service", "default", "lan", "test"});
  rig.run(std::chrono::seconds(1));
  EXPECT_EQ(answers.back().answers.size(), 2U);
  EXPECT_EQ(rig.client_->dns_counts().stale_answers, 1U);
}

TEST_F(ClientDns, TheStandbyAndTheNextAgentAnswerAtOnceFromACopyThatWasNeverStored) {
  const Labels web{"web", "service", "default", "lan", "test"};
  rig.disk_error_ = "no space left on device";
  ask(web);
  EXPECT_EQ(ask_standby(web).answers.size(), 2U);
  EXPECT_EQ(ask_standby({"db", "service", "lan", "test"}).code, Code::no_such_name);
  const std::string copy = std::exchange(standby, {}).services();
  rig.crash();
  rig.disk_error_.clear();
  rig.server_silent_ = true;
  rig.boot();
  rig.run(std::chrono::milliseconds(100));
  rig.tell(core::world::DnsListening{listening, "", copy});
  ask(web);
  ASSERT_EQ(answers.size(), 2U);
  EXPECT_EQ(answers.back().answers.size(), 2U);
  EXPECT_EQ(standby.services(), copy) << "the new agent's standby has it too";
}

TEST_F(ClientDns, ANameIsDeniedOnlyWhileTheCopyHasEveryListedService) {
  const Labels mail{"mail", "service", "lan", "test"};
  EXPECT_EQ(ask_standby(mail).code, Code::no_such_name);
  standby = {};
  rig.crash();
  rig.api_body_ =
      R"([{"Namespace": "default", "Services": [{"ServiceName": "a"}, {"ServiceName": "b"}, {"ServiceName": "c"}]}])";
  rig.boot();
  const auto has = [&](const char* text) { return standby.services().contains(text); };
  for (int i = 0; i < 30'000 && !has(R"("ServiceName":"a")"); ++i) rig.run(std::chrono::milliseconds(1));
  ASSERT_TRUE(has(R"("ServiceName":"a")") && !has(R"("ServiceName":"c")"));
  rig.server_silent_ = true;
  EXPECT_EQ(ask_standby(mail).code, Code::server_failure);
  ask(mail);
  rig.run(std::chrono::seconds(3));
  EXPECT_EQ(answers.back().code, Code::server_failure);
  rig.server_silent_ = false;
  rig.run(std::chrono::minutes(3));
  EXPECT_EQ(ask_standby(mail).code, Code::no_such_name);
}

TEST_F(ClientDns, ALastKnownInstanceIsNamedOnlyForATagThatNoOtherHas) {
  rig.api_body_ = R"([{"Address": "10.1.0.1", "Port": 80, "Tags": ["primary"], "Fallback": 2},
                      {"Address": "10.1.0.2", "Port": 80}])";
  for (const auto& [labels, address] :
       {std::pair(Labels{"db", "service", "default", "lan", "test"}, "10.1.0.2"),
        std::pair(Labels{"primary", "db", "service", "default", "lan", "test"}, "10.1.0.1")}) {
    ask(labels);
    for (const auto& answer : {answers.back(), ask_standby(labels)}) {
      ASSERT_EQ(answer.answers.size(), 1U);
      EXPECT_EQ(answer.answers.front().address.ip_text(), address);
    }
  }
  rig.run(std::chrono::seconds(1));
  EXPECT_TRUE(std::ranges::any_of(rig.calls<core::wire::rpc::ApiForward>(), [](const auto& call) {
    return call.second.target.starts_with("/v1/service/db?") && call.second.target.ends_with("&wait=1s");
  })) << "the servers do not wake the watch when its job is stopped";
}

TEST_F(ClientDns, OneAllocationCannotUseUpForwarding) {
  for (int i = 0; i < 300; ++i) ask({"example", "test"}, "/nomad.slice/a.t.scope/b.t.scope");
  ask({"example", "test"}, "/nomad.slice/b.t.scope");
  EXPECT_EQ(answers.size(), 44U);
  ASSERT_EQ(forwards.size(), 257U);
  EXPECT_EQ(forwards.front().to.text(), "10.0.0.53:53") << "the server must not forward to itself";
}

TEST_F(ClientDns, ForwardsForAnUnknownCgroupButNotForAnEndedAllocation) {
  rig.stop("a");
  rig.run(std::chrono::seconds(30));
  ask({"example", "test"});
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers.back().code, Code::refused);
  ask({"example", "test"}, "");
  EXPECT_EQ(forwards.size(), 1U);
}

TEST(DnsRelay, ARepeatedQueryGoesToTheNextServerAndNothingIsRemembered) {
  using core::world::DnsQueryId;
  core::world::DnsRelay relay;
  DnsQueryId last;
  const auto port_for = [&](int second, std::uint16_t id, const char* alloc = "a") {
    const auto next =
        relay.start(core::Instant{} + std::chrono::seconds(second), {++last, "", {}, true, "", {"db"}, 1, id}, alloc,
                    {{"10.0.0.1:1", "10.0.0.1:2", "[fe80::1]:3%eth0"}});
    return next.forward.value().to.port;
  };
  EXPECT_EQ(port_for(0, 7), 1);
  EXPECT_EQ(port_for(0, 7), 2) << "as musl asks";
  EXPECT_EQ(relay.forwarded({}, last, {}).answers.size(), 1U) << "the first copy ends too";
  EXPECT_TRUE(relay.is_idle());
  EXPECT_EQ(port_for(0, 8), 1);
  EXPECT_EQ(port_for(3, 9), 1) << "the first server may only be slow";
  EXPECT_EQ(port_for(5, 8, "b"), 1);
  EXPECT_EQ(port_for(5, 10), 2) << "as Go asks";
  EXPECT_EQ(relay.forwarded({}, last, {{}, "SERVFAIL"}).forward.value().zone, "eth0");
  EXPECT_EQ(relay.forwarded({}, last, {{}, "REFUSED", true}).answers.at(0).code, core::world::DnsCode::refused);
  EXPECT_EQ(port_for(5, 11), 1) << "a lost query is repeated only once";
}

TEST(ResolverSettings, AreReadFromBothEngines) {
  using Labels = std::vector<std::string>;
  const auto docker = core::client::parse_resolver_settings(
      "docker", "dockerd --dns 10.0.0.1 --dns 10.0.0.2\n{\"dns-search\": [\"consul\"]}");
  const auto podman = core::client::parse_resolver_settings(
      "podman",
      "dns_servers = [\"10.9.9.9\"]\ndns_searches=['consul']\n dns_servers = [\n \"10.0.0.1\",\n \"10.0.0.2\",\n]\n");
  for (const auto& found : {docker, podman}) {
    EXPECT_EQ(found.servers, (Labels{"10.0.0.1", "10.0.0.2"}));
    EXPECT_EQ(found.searches, Labels{"consul"});
  }
}

TEST(ClientDnsWithAcls, AQueryWaitsForTheNextIdentity) {
  core::client::Config config = Rig::default_config();
  config.dns = {.enabled = true, .address = "10.0.0.9", .domain = "lan"};
  config.dns.acl_enabled = true;
  Rig rig{config};
  std::vector<core::world::DnsCode> answers;
  rig.intercept_ = [&](const core::world::Effect& effect) {
    if (const auto* const answer = core::base::get_if<core::world::AnswerDns>(&effect)) answers.push_back(answer->code);
    return false;
  };
  rig.api_body_ = R"({"Tokens": {"default": "token"}})";
  rig.run(std::chrono::seconds(1));
  rig.place("a");
  rig.run(std::chrono::seconds(30));
  rig.api_status_ = 403;
  rig.tell(core::world::DnsQueried{{},
                                   "",
                                   *core::Address::parse("10.0.0.9:999"),
                                   true,
                                   "/nomad.slice/a.t.scope",
                                   {"web", "service", "default", "lan"}});
  rig.run(std::chrono::milliseconds(50));
  rig.api_status_ = 200;
  rig.run(std::chrono::milliseconds(100));
  rig.api_body_ = R"([{"Address": "10.1.0.1", "Port": 80}])";
  rig.run(std::chrono::seconds(1));
  EXPECT_EQ(answers, std::vector{core::world::DnsCode{}});
}

}  // namespace
}  // namespace tests
