// Tests where a member's agent starts, and that a copy of its disk does not.
#include "core/trust/start.hpp"

#include <gtest/gtest.h>

namespace core::trust {
namespace {

class MemberStart : public testing::Test {
 protected:
  MemberStart() {
    facts.files["cluster/credentials.json"] = credentials_text(
        {.key_id = "own", .name = "one", .server = true, .certificate = "PEM", .expiration_time = WallTime{1}});
    facts.key_at = [this](const Address& at) {
      probed.push_back(at.text());
      return key_elsewhere;
    };
  }

  static std::vector<HostAddress> on_eth0(const std::vector<std::string>& subnets) {
    std::vector<HostAddress> out;
    for (const std::string& text : subnets) out.push_back({"eth0", base::Subnet::parse(text).value()});
    return out;
  }
  void store(const world::FileContents& file) { facts.files["cluster/" + file.name] = file.bytes; }
  Start boot(const std::vector<std::string>& subnets) {
    facts.addresses = on_eth0(subnets);
    Start start = decide_start(configured, facts).value();
    for (const world::FileContents& file : start.writes) store(file);
    return start;
  }

  Address configured = Address::parse("10.0.0.5:4646").value();
  MachineFacts facts{.machine_id = "first"};
  std::string key_elsewhere;
  std::vector<std::string> probed;
};

TEST_F(MemberStart, ADiskOfAnEarlierReleaseAdoptsTheMachineAndAnUnchangedStartWritesNothing) {
  const Start first = boot({"10.0.0.5/24"});
  EXPECT_TRUE(first.runs_server);
  EXPECT_EQ(first.refusal + first.notice, "");
  EXPECT_EQ(first.record.machine_id, "first");
  EXPECT_TRUE(boot({"10.0.0.5/24", "10.0.0.6/24"}).writes.empty());
  EXPECT_TRUE(probed.empty());
}

TEST_F(MemberStart, ADiskOfAnEarlierReleaseMayHaveMovedAlready) {
  const auto disk = facts.files;
  EXPECT_EQ(boot({"10.0.0.9/24"}).ip.ip_text(), "10.0.0.9");
  EXPECT_EQ(probed, std::vector<std::string>{"10.0.0.5:4646"});
  facts.files = disk;
  EXPECT_TRUE(boot({"10.9.0.9/24"}).notice.contains("nomad cluster move"));
}

TEST_F(MemberStart, TakesTheOnlyAddressOnItsNetworkAndKeepsIt) {
  boot({"10.0.0.5/24"});
  const Start moved = boot({"203.0.113.9/24", "10.0.0.9/24"});
  EXPECT_EQ(moved.ip.ip_text(), "10.0.0.9");
  EXPECT_TRUE(moved.has_moved());
  EXPECT_EQ(probed, std::vector<std::string>{"10.0.0.5:4646"});
  const Start again = boot({"10.0.0.7/24", "10.0.0.9/24"});
  EXPECT_EQ(again.ip.ip_text(), "10.0.0.9");
  EXPECT_FALSE(again.has_moved());
}

TEST_F(MemberStart, WithNoAddressOrSeveralItKeepsTheOldOneUntilThereIsOne) {
  boot({"10.0.0.5/24"});
  for (const auto& subnets :
       std::vector<std::vector<std::string>>{{}, {"10.9.0.1/24"}, {"10.0.0.7/24", "10.0.0.8/24"}}) {
    const Start start = boot(subnets);
    EXPECT_EQ(start.refusal, "");
    EXPECT_TRUE(start.lacks_ip);
    EXPECT_EQ(address_now(start, facts.addresses).ip_text(), "10.0.0.5");
    EXPECT_EQ(address_now(start, on_eth0({"10.0.0.8/24"})).ip_text(), "10.0.0.8");
  }
}

TEST_F(MemberStart, AnAddressWithoutANetworkIsFollowedOnItsInterface) {
  boot({"10.0.0.5/32"});
  EXPECT_EQ(boot({"10.3.0.1/32", "10.4.0.1/24"}).ip.ip_text(), "10.3.0.1");
}

TEST_F(MemberStart, AnAddressBehindNatStays) {
  for (const char* inner : {"192.168.0.2/24", "192.168.0.3/24"}) {
    const Start start = boot({inner});
    EXPECT_EQ(start.ip.ip_text(), "10.0.0.5");
    EXPECT_FALSE(start.lacks_ip);
  }
}

TEST_F(MemberStart, AnEditOfTheConfigurationOverridesWhatWasLearned) {
  boot({"10.0.0.5/24"});
  boot({"10.0.0.9/24"});
  configured = Address::parse("172.16.0.1:4646").value();
  EXPECT_EQ(boot({"10.0.0.9/24", "172.16.0.1/16"}).ip.ip_text(), "172.16.0.1");
  EXPECT_EQ(boot({"10.0.0.9/24", "172.16.3.3/16"}).ip.ip_text(), "172.16.3.3");
}

TEST_F(MemberStart, AnotherMachineIsRefusedUntilTheMoveIsConfirmed) {
  boot({"10.0.0.5/24"});
  facts.machine_id = "";
  EXPECT_EQ(boot({"10.0.0.5/24"}).refusal, "");
  facts.machine_id = "second";
  for (int attempt = 0; attempt < 2; ++attempt)
    EXPECT_TRUE(boot({"10.0.0.5/24"}).refusal.contains("nomad cluster join -name NEW"));
  store(machine_file_for(configured, facts));
  EXPECT_EQ(boot({"10.0.0.5/24"}).refusal, "");
}

TEST_F(MemberStart, ACopyThatHasMetItsOriginalStaysRefusedWhileThatIsOff) {
  boot({"10.0.0.5/24"});
  const auto disk = facts.files;
  for (const char* subnet : {"10.0.0.9/24", "10.9.0.9/24"}) {
    facts.files = disk;
    key_elsewhere = "own";
    EXPECT_TRUE(boot({subnet}).refusal.contains("running at 10.0.0.5"));
    key_elsewhere = "";
    EXPECT_TRUE(boot({subnet}).refusal.contains("running at 10.0.0.5"));
  }
  facts.files = disk;
  key_elsewhere = "another member's";
  EXPECT_EQ(boot({"10.0.0.9/24"}).refusal, "");
}

TEST_F(MemberStart, ASupersededServerRunsOnlyItsClient) {
  facts.files["server/superseded"] = "";
  const Start start = boot({"10.0.0.5/24"});
  EXPECT_FALSE(start.runs_server);
  EXPECT_NE(start.superseded, "");
}

TEST_F(MemberStart, AnOlderCopyOfAServerRunsOnlyItsClientUnlessAnOperatorAcceptsIt) {
  facts.files["server/raft/older-copy"] = "";
  EXPECT_FALSE(boot({"10.0.0.5/24"}).runs_server);
  facts.files["server/raft/peers.json"] = "[]";
  EXPECT_TRUE(boot({"10.0.0.5/24"}).runs_server);
}

}  // namespace
}  // namespace core::trust
