// Tests that Consul's registrations converge to the desired state when either side loses its state.
#include <algorithm>

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <boost/json/parse.hpp>

#include "core/consul/self.hpp"
#include "tests/core/consul/beside.hpp"

namespace tests {
namespace {

using namespace core;
using Names = std::vector<std::string>;

std::size_t count(const Beside& beside, std::string_view what) {
  return static_cast<std::size_t>(
      std::ranges::count_if(beside.asked, [&](const std::string& one) { return one.starts_with(what); }));
}

world::CallHttp registration(const std::string& id, const std::string& mark) {
  return {.token = {},
          .method = "PUT",
          .url = std::string(io_sim::Consul::url) + "/v1/agent/service/register",
          .unix_socket = {},
          .headers = {},
          .body = R"({"ID":")" + id + R"(","Name":"x","Meta":{"nomad-node":")" + mark + R"("}})",
          .tls = {}};
}

TEST(ConsulRegistry, RegistersWhatIsWantedOnce) {
  Beside beside;
  beside.want("a", {service("a"), service("b")});
  beside.run(1s);
  EXPECT_EQ(beside.listed(), (Names{"_nomad-task-b", "_nomad-task-a"}));
  EXPECT_EQ(count(beside, "PUT"), 2U);
  beside.run(1min);
  EXPECT_EQ(count(beside, "PUT"), 2U);
  EXPECT_GE(count(beside, "GET /v1/agent/services"), 4U);
}

TEST(ConsulRegistry, AnAdoptedCheckKeepsItsStatus) {
  Beside beside;
  consul::Registration of_nomad = service("a");
  of_nomad.meta.clear();
  of_nomad.checks[0].id = "_nomad-check-other";
  of_nomad.checks[0].status = "passing";
  world::CallHttp call = registration("", "");
  call.body = consul::body_of(of_nomad);
  beside.there.answer(call);
  beside.want("a", {service("a"), service("b")});
  beside.run(1min);
  EXPECT_EQ(beside.consul->registry().results().at(service("a").checks[0].id).status, "passing");
  EXPECT_EQ(beside.consul->registry().results().at(service("b").checks[0].id).status, "critical");
}

TEST(ConsulRegistry, NoticesATaggedAddressThatIsNoLongerWanted) {
  consul::Registration wanted = service("a");
  wanted.tagged_addresses["public"] = {"192.0.2.1", 443};
  auto there = boost::json::parse(consul::body_of(wanted)).as_object();
  there["Service"] = wanted.name;
  there.at("TaggedAddresses").as_object()["lan_ipv4"] = {{"Address", "10.0.0.1"}, {"Port", 80}};
  EXPECT_TRUE(consul::is_same(wanted, there, true));
  wanted.tagged_addresses.clear();
  EXPECT_FALSE(consul::is_same(wanted, there, true));
}

TEST(ConsulSelf, NamesADnsAddressThatOtherNetworksReach) {
  const auto found = [](const std::string& listens) {
    return consul::attributes_of(R"({"Config": {"Version": "1.20.0"}, "Member": {"Addr": "10.0.0.1"},
                                     "DebugConfig": {"DNSAddrs": ["udp://)" +
                                 listens + R"(:8600"]}})")["unique.consul.dns.addr"];
  };
  EXPECT_EQ(found("0.0.0.0"), "10.0.0.1");
  EXPECT_EQ(found("172.17.0.1"), "172.17.0.1");
  EXPECT_EQ(found("[fd00::1]"), "fd00::1");
  EXPECT_EQ(found("127.0.0.1"), "");
}

TEST(ConsulRegistry, ChangesAndRemovesAtOnce) {
  Beside beside;
  beside.want("a", {service("a")});
  beside.run(1s);
  beside.want("a", {service("a", 81)});
  beside.run(100ms);
  EXPECT_EQ(beside.there.services().at("_nomad-task-a").at("Port").to_number<int>(), 81);
  beside.want("a", {});
  beside.run(100ms);
  EXPECT_EQ(beside.listed(), Names{});
}

TEST(ConsulRegistry, RegistersAgainWhatConsulHasForgotten) {
  Beside beside;
  beside.want("a", {service("a")});
  beside.run(1s);
  beside.there.forget();
  beside.run(16s);
  EXPECT_EQ(beside.listed(), Names{"_nomad-task-a"});
}

TEST(ConsulRegistry, RemovesWhatAnEarlierLifeHasLeftAndNothingOfOthers) {
  Beside beside;
  beside.want("a", {service("a"), service("b")});
  beside.run(1s);
  beside.there.answer(registration("_nomad-task-other", "node-2@10.0.0.2:4646"));
  beside.there.answer(registration("_nomad-task-moved", "node-1@10.0.0.9:4646"));
  beside.there.answer(registration("_nomad-task-wiped", "node-0@10.0.0.1:4646"));
  beside.there.answer(registration("by-hand", "node-1@10.0.0.1:4646"));
  beside.start();
  beside.want("a", {service("b")});
  beside.run(1s);
  Names listed = beside.listed();
  std::ranges::sort(listed);
  EXPECT_EQ(listed, (Names{"_nomad-task-b", "_nomad-task-other", "by-hand"}));
}

TEST(ConsulRegistry, LeavesTagsToOperatorsWhereTheJobSaysSo) {
  Beside beside;
  consul::Registration web = service("a");
  web.tags = {"mine"};
  web.enable_tag_override = true;
  beside.want("a", {web});
  beside.run(1s);
  consul::Registration theirs = web;
  theirs.tags = {"theirs"};
  world::CallHttp by_hand = registration("", "");
  by_hand.body = consul::body_of(theirs);
  beside.there.answer(by_hand);
  const auto tags = [&] { return beside.there.services().at("_nomad-task-a").at("Tags").as_array(); };
  beside.run(1min);
  EXPECT_EQ(tags(), boost::json::array{"theirs"});
  web.tags = {"new"};
  beside.want("a", {web});
  beside.run(1s);
  EXPECT_EQ(tags(), boost::json::array{"new"});
}

TEST(Consul, IsAskedSeldomWhereNobodyHasSetItUp) {
  Beside beside;
  beside.there.stop();
  beside.run(1h);
  EXPECT_LE(beside.asked.size(), 70U);
  EXPECT_GE(beside.asked.size(), 45U);
  EXPECT_EQ(count(beside, "GET /v1/agent/self"), beside.asked.size());
}

TEST(Consul, IsToldAllWhenItIsBack) {
  Beside beside({.expected = true});
  beside.there.stop();
  beside.want("a", {service("a")});
  beside.run(10min);
  EXPECT_EQ(std::ranges::count(beside.log, "Consul is unavailable"), 1);
  beside.there.start(true);
  beside.run(20s);
  EXPECT_EQ(beside.listed(), Names{"_nomad-task-a"});
  EXPECT_EQ(std::ranges::count(beside.log, "Consul is available"), 1);
}

// After any sequence of changes, restarts and losses, Consul eventually lists the desired services.
RC_GTEST_PROP(ConsulProperty, ListsWhatIsWantedInTheEnd, (std::uint64_t seed)) {
  Rng rng(seed);
  Beside beside;
  std::map<std::string, std::set<std::string>> wanted;
  const auto tell = [&](const std::string& owner) {
    std::vector<consul::Registration> services;
    for (const std::string& id : wanted[owner])
      services.push_back(service(id, static_cast<std::int32_t>(rng.below(3))));
    beside.want(owner, services);
  };
  for (int i = 0; i < 40; ++i) {
    const std::string owner = "owner-" + std::to_string(rng.below(3));
    const auto what = rng.below(8);
    if (what == 0) {
      if (beside.there.is_up())
        beside.there.stop();
      else
        beside.there.start(rng.chance(0.5));
    } else if (what == 1) {
      beside.start();
      for (const auto& [name, ids] : wanted) tell(name);
    } else if (what < 5) {
      const std::string id = owner + "-" + std::to_string(rng.below(4));
      if (!wanted[owner].erase(id)) wanted[owner].insert(id);
      tell(owner);
    } else {
      beside.run(rng.between(Duration{}, 5s));
    }
  }
  beside.there.start(rng.chance(0.5));
  beside.run(40s);
  std::set<std::string> expected;
  for (const auto& [owner, ids] : wanted)
    for (const std::string& id : ids) expected.insert("_nomad-task-" + id);
  const Names listed = beside.listed();
  RC_ASSERT(std::set<std::string>(listed.begin(), listed.end()) == expected);
}

}  // namespace
}  // namespace tests
