// Regions that share a pool of gossip: requests that are handed from one to another, and what all of them share.
#include "core/agent/rpc/regions.hpp"

#include <string>
#include <vector>

#include "core/api/api.hpp"
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class Regions : public Servers {
 protected:
  /// So many servers of "global" and of "eu"; with ACLs, of which "global" is the authority.
  void start_both(int global, int eu, const std::string& replication_token = "") {
    start(0);
    const auto in = [&](const std::string& region) {
      return [=](Config& config) {
        config.region = config.server->region = region;
        if (replication_token.empty()) return;
        config.acl.enabled = true;
        config.acl.authoritative_region = "global";
        if (region != "global") config.server->replication = {"global", replication_token};
      };
    };
    for (int i = 0; i < global + eu; ++i)
      (i < global ? global_ : eu_)
          .push_back(start_server(i < global ? global : eu, i > 0 ? "10.0.0.1" : "", in(i < global ? "global" : "eu")));
    ASSERT_TRUE(wait_for([&] { return leader_of(global_) && leader_of(eu_) && knows_all(); }));
  }
  std::optional<NodeId> leader_of(const std::vector<NodeId>& region) {
    for (const NodeId node : region)
      if (world().is_up(node) && server(node).is_established()) return node;
    return std::nullopt;
  }
  bool knows_all() {
    for (const auto* region : {&global_, &eu_})
      for (const NodeId node : *region)
        if (server(node).gossip()->members().size() != global_.size() + eu_.size()) return false;
    return true;
  }
  void register_in(const std::string& region, const std::string& id) {
    const Reply done = answer(global_.front(), "PUT", "/v1/jobs?region=" + region, job_of(id, 1));
    ASSERT_EQ(done.status, 200) << done.body;
  }
  io_sim::CutId cut_regions() {
    io_sim::Network& network = world().network();
    back_ = network.cut_between(eu_, global_);
    return network.cut_between(global_, eu_);
  }

  std::vector<NodeId> global_, eu_;
  io_sim::CutId back_{};
};

const std::string secret = "11111111-2222-3333-4444-555555555555";

TEST_F(Regions, AClientOfAnotherRegionIsRefusedAndCounted) {
  start(1);
  const NodeId client = start_client(0, "eu");
  run(20s);
  EXPECT_EQ(server(0).state().node(node_id(client)), nullptr);
  EXPECT_GE(told(0, "nomad.rpc.wrong_region"), 1);
  const NodeId ours = start_client(0);
  EXPECT_TRUE(wait_for([&] { return server(0).state().node(node_id(ours)) != nullptr; }, 20s));
}

TEST_F(Regions, ARequestIsAnsweredByTheRegionThatItNames) {
  start_both(1, 3);
  register_in("eu", "there");
  register_in("global", "here");
  const std::string index = answer(*leader_of(eu_), "GET", "/v1/jobs").headers.at("X-Nomad-Index");
  for (const NodeId node : {global_[0], eu_[0], eu_[1], eu_[2]}) {
    const Reply there = answer(node, "GET", "/v1/jobs?region=eu");
    EXPECT_NE(there.body.find("\"there\""), std::string::npos) << there.body;
    EXPECT_EQ(there.body.find("\"here\""), std::string::npos) << there.body;
    EXPECT_EQ(there.headers.at("X-Nomad-Index"), index);
    EXPECT_NE(answer(node, "GET", "/v1/jobs?region=global").body.find("\"here\""), std::string::npos);
  }
  const Reply nowhere = answer(0, "GET", "/v1/jobs?region=mars");
  EXPECT_EQ(nowhere.status, 500);
  EXPECT_EQ(nowhere.body, "No path to region");
}

TEST_F(Regions, AJobGoesToTheRegionInItsFile) {
  start_both(1, 3);
  std::string job = job_of("overseas", 1);
  job.insert(job.find(R"("Name":"x")"), R"("Region":"eu",)");
  // From a client by way of its server.
  const NodeId client = start_client(0);
  ASSERT_TRUE(wait_for([&] { return server(0).state().node(node_id(client)) != nullptr; }));
  const Reply done = answer(client, "PUT", "/v1/jobs", job);
  EXPECT_EQ(done.status, 200) << done.body;
  EXPECT_NE(server(*leader_of(eu_)).state().job("default", "overseas"), nullptr);
  EXPECT_EQ(server(0).state().job("default", "overseas"), nullptr);
}

TEST_F(Regions, ABlockingQueryWaitsInTheOtherRegion) {
  start_both(1, 1);
  register_in("eu", "first");
  const std::string index = answer(0, "GET", "/v1/jobs?region=eu").headers.at("X-Nomad-Index");
  const auto waits = ask(0, "GET", "/v1/jobs?region=eu&index=" + index);
  run(2min);
  EXPECT_FALSE(waits->over);
  register_in("eu", "second");
  EXPECT_TRUE(wait_for([&] { return waits->over; }, 1s));
  EXPECT_NE(waits->body.find("second"), std::string::npos);
}

TEST_F(Regions, ARegionThatIsCutOffIsGivenUpSoon) {
  start_both(1, 3);
  register_in("global", "here");
  ASSERT_EQ(answer(0, "GET", "/v1/jobs?region=eu").status, 200);
  cut_regions();
  const auto lost = ask(0, "GET", "/v1/jobs?region=eu");
  // The own region does not wait for it.
  EXPECT_EQ(answer(0, "GET", "/v1/jobs", "", 100ms).status, 200);
  EXPECT_TRUE(wait_for([&] { return lost->over; }, 20s));
  EXPECT_EQ(lost->status, 500);
  EXPECT_TRUE(
      wait_for([&] { return answer(0, "GET", "/v1/jobs?region=eu", "", 20s).body == "No path to region"; }, 2min));
  world().network().heal_all();
  EXPECT_TRUE(wait_for([&] { return answer(0, "GET", "/v1/jobs?region=eu", "", 20s).status == 200; }, 5min));
}

TEST_F(Regions, AnotherServerIsTriedWhenOneDoesNotAnswer) {
  start_both(1, 3);
  const NodeId dead = eu_[0] == *leader_of(eu_) ? eu_[1] : eu_[0];
  world().pause(dead);
  for (int i = 0; i < 6; ++i) {
    const Reply found = answer(0, "GET", "/v1/jobs?region=eu", "", 10s);
    EXPECT_EQ(found.status, 200) << found.body;
  }
}

TEST_F(Regions, TokensAndPoliciesOfTheAuthoritativeRegionWorkInTheOthers) {
  start_both(3, 3, secret);
  // Made in the authority, whoever is asked.
  const Reply first = answer(eu_[1], "PUT", "/v1/acl/bootstrap", R"({"BootstrapSecret":")" + secret + R"("})");
  ASSERT_EQ(first.status, 200) << first.body;
  token = secret;
  ASSERT_TRUE(wait_for([&] { return answer(eu_[0], "GET", "/v1/acl/token/self").status == 200; }, 40s));
  const std::string rules = R"({"Name":"reads","Rules":"namespace \"default\" { policy = \"read\" }"})";
  EXPECT_EQ(answer(eu_[0], "PUT", "/v1/acl/policy/reads", rules).status, 200);
  const auto make = [&](bool global) {
    const std::string body =
        std::string(R"({"Type":"client","Policies":["reads"],"Global":)") + (global ? "true}" : "false}");
    const Reply made = answer(eu_[2], "PUT", "/v1/acl/token", body);
    EXPECT_EQ(made.status, 200) << made.body;
    return made.status == 200 ? boost::json::parse(made.body).as_object() : boost::json::object{};
  };
  ASSERT_TRUE(
      wait_for([&] { return server(*leader_of(eu_)).state().row<state::AclPolicies>("reads") != nullptr; }, 5s));
  const auto everywhere = make(true);
  const auto only_there = make(false);
  const auto reads = [&](NodeId node, const boost::json::object& shown) {
    const std::string before = std::exchange(token, std::string(shown.at("SecretID").as_string()));
    const std::uint16_t status = answer(node, "GET", "/v1/jobs").status;
    token = before;
    return status == 200;
  };
  EXPECT_TRUE(wait_for([&] { return reads(eu_[0], everywhere) && reads(global_[0], everywhere); }, 5s));
  EXPECT_TRUE(reads(eu_[0], only_there));
  EXPECT_FALSE(reads(global_[0], only_there));

  // Another leader goes on with it, and what is gone is gone everywhere.
  world().kill(*leader_of(eu_));
  ASSERT_TRUE(wait_for([&] { return leader_of(eu_).has_value(); }));
  const NodeId left = *leader_of(eu_);
  const std::string accessor(everywhere.at("AccessorID").as_string());
  EXPECT_EQ(answer(left, "DELETE", "/v1/acl/token/" + accessor).status, 200);
  EXPECT_TRUE(wait_for([&] { return !reads(left, everywhere); }, 10s));
  EXPECT_TRUE(reads(left, only_there));
  EXPECT_GE(told(left, "nomad.replication.rows"), 1);
}

TEST_F(Regions, WhatAnotherRegionUsesIsNotDeleted) {
  start_both(1, 1, secret);
  ASSERT_EQ(answer(0, "PUT", "/v1/acl/bootstrap", R"({"BootstrapSecret":")" + secret + R"("})").status, 200);
  token = secret;
  ASSERT_EQ(answer(0, "PUT", "/v1/namespace/team", R"({"Name":"team"})").status, 200);
  ASSERT_EQ(answer(0, "PUT", "/v1/node/pool/fast", R"({"Name":"fast"})").status, 200);
  std::string job = job_of("web", 1);
  job.replace(job.find(R"("Type":"batch")"), 14, R"("Type":"system","Namespace":"team","NodePool":"fast")");
  ASSERT_TRUE(wait_for([&] { return answer(1, "PUT", "/v1/jobs", job).status == 200; }, 40s));
  EXPECT_EQ(answer(0, "DELETE", "/v1/namespace/team").body,
            "namespace \"team\" has non-terminal jobs in regions: [eu]");
  EXPECT_EQ(answer(1, "DELETE", "/v1/node/pool/fast").body,
            "node pool \"fast\" has non-terminal jobs in regions: [eu]");

  ASSERT_EQ(answer(1, "PUT", "/v1/var/a?namespace=team", R"({"Items":{"k":"v"}})").status, 200);
  ASSERT_EQ(answer(1, "DELETE", "/v1/job/web?namespace=team").status, 200);
  EXPECT_EQ(answer(0, "DELETE", "/v1/namespace/team").body,
            "namespace \"team\" has variables associated with it in regions: [eu]");
  ASSERT_EQ(answer(1, "DELETE", "/v1/var/a?namespace=team").status, 204);

  world().pause(1);
  EXPECT_TRUE(answer(0, "DELETE", "/v1/namespace/team").body.starts_with("failed to check whether region \"eu\""));
  world().resume(1);
  ASSERT_TRUE(wait_for([&] { return answer(0, "GET", "/v1/jobs?region=eu").status == 200; }));
  for (const char* const target : {"/v1/namespace/team", "/v1/node/pool/fast"}) {
    const Reply deleted = answer(0, "DELETE", target);
    EXPECT_EQ(deleted.status, 200) << deleted.body;
  }
}

TEST_F(Regions, ReplicationThatIsRefusedSaysWhy) {
  start_both(1, 1, secret);
  EXPECT_TRUE(wait_for([&] { return told(eu_[0], "nomad.replication.failed") >= 2; }, 20s));
}

TEST_F(Regions, TwoThatTakeEachOtherForTheAuthorityAreTold) {
  start(0);
  const auto in = [](const std::string& region, const std::string& authority) {
    return [=](Config& config) {
      config.region = config.server->region = region;
      config.acl.enabled = true;
      config.acl.authoritative_region = authority;
    };
  };
  start_server(1, "", in("global", "eu"));
  start_server(1, "10.0.0.1", in("eu", "global"));
  ASSERT_TRUE(wait_for([&] {
    return server(0).is_established() && server(1).is_established() && server(0).gossip()->members().size() == 2;
  }));
  const Reply refused = answer(0, "PUT", "/v1/acl/bootstrap");
  EXPECT_EQ(refused.status, 500);
  EXPECT_NE(refused.body.find("authoritative_region"), std::string::npos) << refused.body;
}

TEST(RegionServers, TakeTurnsAndTheSilentComeLast) {
  RegionServers servers;
  const std::vector<Address> all{*Address::parse("10.0.0.1", 1), *Address::parse("10.0.0.2", 1),
                                 *Address::parse("10.0.0.3", 1)};
  std::set<Address> asked;
  for (int i = 0; i < 3; ++i) asked.insert(*servers.next(all, {}, {}));
  EXPECT_EQ(asked.size(), 3U);
  servers.failed(all[1], {});
  for (int i = 0; i < 6; ++i) EXPECT_NE(servers.next(all, {}, Instant{} + 1s), all[1]);
  EXPECT_EQ(servers.next(all, {all[0], all[2]}, Instant{} + 1s), std::nullopt);
  EXPECT_EQ(servers.next(all, {all[0], all[2]}, Instant{} + 11s), all[1]);
  EXPECT_EQ(servers.next({all[1]}, {}, Instant{} + 1s), all[1]);
  EXPECT_EQ(servers.next(all, all, {}), std::nullopt);
}

TEST(TargetInRegion, NamesThatRegionAlone) {
  EXPECT_EQ(api::target_in_region("/v1/jobs", "eu"), "/v1/jobs?region=eu");
  EXPECT_EQ(api::target_in_region("/v1/job/a%2Fb?x=1&region=us&regions=2&%72egion=z#f", "e u&"),
            "/v1/job/a%2Fb?region=e%20u%26&x=1&regions=2");
}

}  // namespace
}  // namespace core::agent
