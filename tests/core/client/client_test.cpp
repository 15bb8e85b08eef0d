// A whole client against fake servers, a fake host and a fake disk, by a virtual clock: how it gets and stays in touch.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;
using core::client::Config;
namespace rpc = core::wire::rpc;
using Lines = std::vector<std::string>;

TEST(ClientRegistration, RegistersThenSaysReadyWithinTenSeconds) {
  Rig rig;
  rig.run(0s);
  ASSERT_EQ(rig.calls<rpc::NodeRegister>().size(), 1u);
  const model::Node node = *rig.calls<rpc::NodeRegister>()[0].second.node;
  EXPECT_EQ(node.status, model::NodeStatus::initializing);
  EXPECT_EQ(node.id.size(), 36u);
  EXPECT_TRUE(rig.calls<rpc::NodeHeartbeat>().empty());
  rig.run(10s);
  ASSERT_FALSE(rig.calls<rpc::NodeHeartbeat>().empty());
  EXPECT_EQ(rig.calls<rpc::NodeHeartbeat>()[0].second.status, model::NodeStatus::ready);
  EXPECT_EQ(rig.log_lines("node registration complete").size(), 1u);
  EXPECT_EQ(rig.log_lines("started client"), Lines{"client: started client: node_id=" + node.id});
}

TEST(ClientRegistration, AReloadFindsWhatTheHostHasGainedAndLost) {
  Rig rig;
  rig.has_plugins_ = true;
  rig.run(1min);
  const std::size_t before = rig.calls<rpc::NodeRegister>().size();
  rig.tell(client::LookAtHostAgain{});
  rig.run(1min);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), before) << "nothing has changed";

  std::vector<world::FingerprintHost> asked;
  rig.intercept_ = [&](const world::Effect& effect) {
    const auto* const fingerprint = core::base::get_if<world::FingerprintHost>(&effect);
    if (fingerprint != nullptr) asked.push_back(*fingerprint);
    return fingerprint != nullptr;
  };
  rig.tell(client::LookAtHostAgain{});
  rig.run(0s);
  world::HostFingerprinted host = rig.fingerprint();
  host.memory_mb = 16000;
  host.cpu_mhz = 9000;
  host.interfaces.back().addresses = {"10.0.0.10/24"};
  host.files["/opt/cni/config/lan.conf"] = R"({"name": "lan", "type": "macvlan"})";
  host.probes["cni"].output = "plugin /opt/cni/bin/macvlan\nCNI plugin v1.5.0\n";
  for (const world::FingerprintHost& one : asked) {
    host.token = one.token;
    rig.tell(host);
  }
  rig.run(1min);
  const model::Node node = *rig.calls<rpc::NodeRegister>().back().second.node;
  EXPECT_EQ(node.node_resources.memory.memory_mb, 16000);
  EXPECT_EQ(node.attributes.at("cpu.usablecompute"), "9000");
  EXPECT_EQ(node.attributes.at("plugins.cni.version.macvlan"), "v1.5.0");
  EXPECT_FALSE(node.attributes.contains("plugins.cni.version.bridge"));
  Lines networks;
  for (const model::NetworkResource& network : node.node_resources.networks)
    networks.push_back(network.mode + network.ip);
  EXPECT_EQ(networks, (Lines{"host10.0.0.10", "cni/lan"}));
}

TEST(ClientRegistration, IdsAreOnTheDiskBeforeAnyServerHearsOfThem) {
  Rig rig;
  rig.disk_error_ = "";
  while (rig.calls<rpc::NodeRegister>().empty()) ASSERT_TRUE(rig.step());
  const model::Node node = *rig.calls<rpc::NodeRegister>()[0].second.node;
  EXPECT_EQ(rig.disk_.at("client/client-id"), node.id);
  EXPECT_EQ(rig.disk_.at("client/secret-id"), node.secret_id);
  rig.crash();
  rig.boot();
  rig.run(1s);
  EXPECT_EQ(rig.client_->node().id, node.id);
  EXPECT_EQ(rig.client_->node().secret_id, node.secret_id);
}

TEST(ClientRegistration, ANodeThatWasGivenUpSaysReadyAtOnce) {
  Rig rig;
  rig.ttl_ = 0s;  // what servers answer of a node that is down
  rig.run(0s);
  ASSERT_EQ(rig.calls<rpc::NodeHeartbeat>().size(), 1u);
  EXPECT_EQ(rig.calls<rpc::NodeHeartbeat>()[0].second.status, model::NodeStatus::ready);
}

// A process killed between a rename and the sync of its folder leaves names that only the cache knows: the next one
// reads them, and a loss of power takes them away again.
TEST(ClientRegistration, WhatWasReadIsOnTheDiskBeforeAnyServerHearsOfIt) {
  Rig rig;
  while (rig.calls<rpc::NodeRegister>().empty()) ASSERT_TRUE(rig.step());
  rig.crash();
  rig.effects_seen_.clear();
  const std::size_t before = rig.calls<rpc::NodeRegister>().size();
  rig.boot();
  const auto settled = [&] {
    return std::ranges::any_of(rig.effects_seen_, [](const world::Effect& effect) {
      const auto* batch = core::base::get_if<world::DiskBatch>(&effect);
      return batch != nullptr && std::ranges::any_of(batch->ops, [](const world::DiskOp& op) {
               const auto* sync = core::base::get_if<world::SyncDirectory>(&op);
               return sync != nullptr && sync->path == "client";
             });
    });
  };
  while (!settled()) {
    ASSERT_EQ(rig.calls<rpc::NodeRegister>().size(), before);
    ASSERT_TRUE(rig.step());
  }
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), before) << "it waits for the disk's answer";
  rig.run(1s);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), before + 1);
}

// An engine may answer while the first registration is under way.
TEST(ClientRegistration, WhatADriverFindsMeanwhileIsToldNext) {
  Rig rig;
  rig.server_silent_ = rig.engine_silent_ = true;
  rig.run(1s);
  ASSERT_EQ(rig.calls<rpc::NodeRegister>().size(), 1u);
  for (int i = 0; i < 3; ++i) {  // its version, what it can do, its network
    world::EngineCallId asked;
    for (const world::Effect& effect : rig.effects_seen_)
      if (const auto* one = core::base::get_if<world::CallEngine>(&effect)) asked = one->call;
    rig.tell(world::EngineAnswered{.call = asked, .status = 200, .body = "{}"});
  }
  rig.server_silent_ = false;
  rig.tell(client::Replied{rig.last_call(), rpc::NodeHeard{15s, {}, 5, true}});
  rig.run(1s);
  const auto told = rig.calls<rpc::NodeRegister>();
  ASSERT_EQ(told.size(), 2u);
  EXPECT_FALSE(told[0].second.node->drivers.contains("docker"));
  EXPECT_TRUE(told[1].second.node->drivers.contains("docker"));
}

// A node that lacks a driver is asked to stop what needs it, and a task that finds none fails for good.
TEST(ClientRegistration, AfterARestartTheDriversInUseSpeakFirst) {
  Rig rig;
  rig.probes_silent_ = true;
  rig.run(2s);
  model::Task java = Rig::task("java");
  java.driver = "java";
  rig.place("alloc-1", Rig::job_of({Rig::task("other"), java}));
  rig.run(2s);
  EXPECT_EQ(rig.running("alloc-1", "other"), 1);
  EXPECT_EQ(rig.told("alloc-1").client_status, model::ClientStatus::running) << "the other waits and has not failed";
  const std::size_t before = rig.calls<rpc::NodeRegister>().size();
  rig.crash();
  rig.boot();
  rig.run(2s);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), before) << "the driver has not spoken";
  EXPECT_EQ(rig.running("alloc-1", "other"), 1);
  rig.tell(rig.fingerprint());
  rig.run(2s);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), before + 1);
  rig.run(30s);
  EXPECT_EQ(rig.told("alloc-1").client_status, model::ClientStatus::failed) << "this host has no Java";
}

// Under other ids it would be another node, and what it runs nobody's.
TEST(ClientRegistration, AStateFolderThatCannotBeReadEndsTheStartAndChangesNothing) {
  Rig rig;
  rig.run(2s);
  rig.place("alloc-1");
  rig.run(30s);
  const std::string id = rig.client_->node().id;
  const auto disk = rig.disk_;
  const std::size_t calls = rig.calls<rpc::NodeRegister>().size();
  rig.crash();
  rig.read_error_ = "list client: Input/output error";
  rig.boot();
  rig.run(10min);
  EXPECT_EQ(rig.broken_, "list client: Input/output error");
  EXPECT_EQ(rig.disk_, disk);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), calls) << "nobody hears of it";
  EXPECT_EQ(rig.running("alloc-1"), 1);
  rig.crash();
  rig.read_error_.clear();
  rig.boot();
  rig.run(30s);
  EXPECT_EQ(rig.broken_, "");
  EXPECT_EQ(rig.client_->node().id, id);
  EXPECT_EQ(rig.running("alloc-1"), 1);
}

TEST(ClientRegistration, AFullDiskAtTheFirstStartIsTriedAgainAndNothingIsPromised) {
  Rig rig;
  rig.disk_error_ = "write client/secret-id.new: No space left on device";
  rig.run(60s);
  EXPECT_TRUE(rig.calls<rpc::NodeRegister>().empty());
  rig.disk_error_.clear();
  rig.run(20s);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), 1u);
}

TEST(ClientRegistration, AFailedServerIsFollowedByTheNextThenByAWait) {
  Rig rig;
  rig.server_failure_ = "rpc error: connect: connection refused";
  rig.run(1s);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), 2u) << "both servers of the list within a second";
  rig.run(3900ms);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), 2u) << "then a wait of at least 5 s";
  rig.run(6s);
  EXPECT_GT(rig.calls<rpc::NodeRegister>().size(), 2u) << "and at most 10 s";
}

TEST(ClientRegistration, DevModeRegistersAndHeartbeatsAtOnceAndKeepsNothing) {
  Config config = Rig::default_config();
  config.dev = true;
  config.state_dir.clear();
  Rig rig(config);
  rig.server_failure_ = "No cluster leader";
  rig.run(5s);
  EXPECT_GE(rig.calls<rpc::NodeRegister>().size(), 5u) << "a retry each second";
  rig.server_failure_.clear();
  rig.run(1s);
  EXPECT_EQ(rig.calls<rpc::NodeHeartbeat>().size(), 1u);
  EXPECT_TRUE(rig.disk_.empty());
}

TEST(ClientHeartbeat, GoesAtTheServersPaceAndWakesForNothingElse) {
  Rig rig;
  rig.run(30s);
  const auto before = rig.calls<rpc::NodeHeartbeat>().size();
  const auto last = rig.calls<rpc::NodeHeartbeat>().back().first;
  EXPECT_EQ(rig.client_->deadline(), last + 15s);
  rig.run(150s);
  EXPECT_EQ(rig.calls<rpc::NodeHeartbeat>().size(), before + 10);
  EXPECT_EQ(rig.calls<rpc::NodeAllocsWanted>().size(), 2u) << "one that told what is, one that waits";
}

TEST(ClientWatch, FollowsListsOfChangesAndAsksForAllWhenOneIsGone) {
  Rig rig;
  rig.lists_only_changes_ = true;
  rig.run(30s);
  for (const std::string id : {"a1", "a2", "a3"}) {
    rig.place(id);
    rig.run(1s);
  }
  rig.stop("a2");
  rig.run(10s);
  EXPECT_EQ((std::vector{rig.running("a1"), rig.running("a2"), rig.running("a3")}), (std::vector{1, 0, 1}));
  const auto whole_lists = [&] {
    return std::ranges::count_if(rig.calls<rpc::NodeAllocsWanted>(),
                                 [](const auto& call) { return !call.second.takes_changes; });
  };
  EXPECT_EQ(whole_lists(), 1);

  // One goes and one comes, so the list is as long as before.
  rig.purge("a1");
  rig.place("a4");
  rig.run(10s);
  EXPECT_GT(whole_lists(), 1);
  EXPECT_EQ(rig.client_->alloc("a1"), nullptr);
  EXPECT_EQ((std::vector{rig.running("a1"), rig.running("a3"), rig.running("a4")}), (std::vector{0, 1, 1}));
}

TEST(ClientAllocs, TheRecordStaysUntilTheDirectoryIsRemoved) {
  Rig rig;
  rig.run(1s);
  rig.place("a1");
  rig.run(10s);
  world::WorkToken token;
  rig.intercept_ = [&](const world::Effect& effect) {
    const bool is_read = core::base::holds_alternative<world::ReadTaskFile>(effect);
    if (is_read) token = core::base::get<world::ReadTaskFile>(effect).token;
    return is_read;
  };
  rig.purge("a1");
  rig.place("a2");
  rig.run(10s);
  ASSERT_EQ(rig.log_lines("garbage collecting allocation").size(), 1u);
  EXPECT_TRUE(rig.disk_.contains("client/alloc-a1"));
  rig.tell(world::TaskFileRead{token, "", "no such file"});
  rig.run(1s);
  EXPECT_FALSE(rig.disk_.contains("client/alloc-a1"));
}

TEST(ClientHeartbeat, ANodeTheServersForgotRegistersAgain) {
  Rig rig;
  rig.run(30s);
  rig.node_known_ = false;
  rig.run(30s);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>().size(), 2u);
  EXPECT_EQ(rig.calls<rpc::NodeRegister>()[1].second.node->status, model::NodeStatus::ready);
  EXPECT_EQ(rig.log_lines("re-registering node").size(), 1u);
  EXPECT_TRUE(rig.node_known_);
}

TEST(ClientHeartbeat, FailuresAreRetriedWithinTheTimeLeftAndLatenessIsTold) {
  Rig rig;
  rig.run(30s);
  const auto before = rig.calls<rpc::NodeHeartbeat>();
  rig.server_failure_ = "rpc error: EOF";
  rig.run(120s);
  const auto after = rig.calls<rpc::NodeHeartbeat>();
  EXPECT_GT(after.size(), before.size() + 6);
  for (std::size_t i = before.size() + 1; i < after.size(); ++i)
    EXPECT_LE(after[i].first - after[i - 1].first, 30s) << "waits never longer than 30 s";
  rig.server_failure_.clear();
  rig.run(60s);
  EXPECT_EQ(rig.log_lines("missed heartbeat").size(), 1u);
}

TEST(ClientHeartbeat, AShorterTtlFromARegistrationIsNoMissedHeartbeat) {
  Rig rig;
  rig.ttl_ = 60s;
  rig.run(30s);
  rig.ttl_ = 5s;
  rig.node_known_ = false;
  rig.run(60s);
  ASSERT_EQ(rig.calls<rpc::NodeRegister>().size(), 2u);
  EXPECT_TRUE(rig.log_lines("missed heartbeat").empty());
}

TEST(ClientHeartbeat, WithoutALeaderItWaitsAsLongAsForRegistering) {
  Rig rig;
  rig.run(30s);
  rig.server_failure_ = "No cluster leader";
  const auto due = rig.client_->deadline();
  const auto before = rig.calls<rpc::NodeHeartbeat>().size();
  rig.run(due - rig.now_.instant + 4900ms);
  EXPECT_EQ(rig.calls<rpc::NodeHeartbeat>().size(), before + 2) << "one for each server, then a wait of at least 5 s";
}

TEST(ClientHeartbeat, ASilentServerIsGivenUp) {
  Rig rig;
  rig.run(30s);
  rig.server_silent_ = true;
  rig.run(60s);
  const auto before = rig.calls<rpc::NodeHeartbeat>().size();
  rig.server_silent_ = false;
  rig.run(60s);
  EXPECT_GT(rig.calls<rpc::NodeHeartbeat>().size(), before);
}

// The servers wait ten seconds beyond the TTL (nomad#17974: clients that could not reach the leader were given up).
TEST(ClientHeartbeat, ASilentServerLeavesTimeForTwoOthersWithinTheGrace) {
  Rig rig;
  rig.run(30s);
  const auto due = rig.client_->deadline();
  rig.server_silent_ = true;
  rig.run(60s);
  std::size_t within = 0;
  for (const auto& [at, call] : rig.calls<rpc::NodeHeartbeat>()) within += at >= due && at <= due + 10s ? 1 : 0;
  EXPECT_GE(within, 3u);
}

}  // namespace
}  // namespace tests
