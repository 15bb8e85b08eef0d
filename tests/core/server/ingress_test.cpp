// Tests who gets a host name, what its route lists, and when its certificate is ordered.
#include "core/server/leader/ingress/ingress.hpp"

#include <gmock/gmock.h>

#include "core/crypto/certificate.hpp"
#include "core/describe/json.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/server/leader/ingress/host_names.hpp"
#include "core/server/leader/ingress/records.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace core::server::ingress {
namespace {

TEST(HostNames, AreNamesThatACaCanCertify) {
  for (const char* const name : {"a.b", "shop.example.com", "1.x-y.xn--p1ai"}) EXPECT_TRUE(is_host_name(name)) << name;
  for (const char* const name : {"", "shop", ".", "a.b.", "a..b", "*.a.b", "-a.b", "a-.b", "a_b.c", "a.b:80", "a.b/c",
                                 "a.b\n", "a.b c", "10.0.0.1", "${meta.x}.b", "\xc3\xa4.b", "a.b#"})
    EXPECT_FALSE(is_host_name(name)) << name;
  EXPECT_TRUE(is_host_name(std::string(62, 'a') + ".b"));
  EXPECT_FALSE(is_host_name(std::string(63, 'a') + ".b"));
  EXPECT_EQ(host_in_tag("ingress.host=Shop.Example.com"), "shop.example.com");
  EXPECT_EQ(host_in_tag("host=a.b"), std::nullopt);
}

class IngressDuty : public testing::Test {
 protected:
  IngressDuty() {
    bench.world.add_nodes(2);
    const auto key = keyring::make_root_key("secret", "key", bench.world.now);
    apply(keyring::rotation(bench.state(), key, false, bench.world.now));
    for (const char* const name : {"a", "b", own_namespace}) {
      model::Namespace one;
      one.name = name;
      apply(state::PutRows{{{state::NamespaceRecord{std::make_shared<const model::Namespace>(one)}}}, bench.world.now});
    }
    bench.begin();
  }

  void apply(const state::Command& command) { ASSERT_EQ(bench.apply(command), ""); }
  /// Lets the time pass in one step, and the duty come to rest. A new leader must then have nothing to decide.
  void pass(Duration time = {}) {
    bench.wait(time);
    for (int turn = 0; turn < 12; ++turn) {
      bench.wait(50ms);
      bench.commit();
    }
    tests::DutyBench<Ingress> fresh;
    fresh.world = bench.world;
    EXPECT_TRUE(fresh.duty.undecided(fresh.now()).empty());
  }
  void write(const std::string& path, const keyring::Items& items) {
    state::ChangeVariable change{
        items.empty() ? model::VariableChange::remove : model::VariableChange::set, {}, bench.world.now};
    change.variable.namespace_ = own_namespace;
    change.variable.path = path;
    if (!items.empty()) keyring::seal_items(bench.state(), items, bench.world.rng, change.variable);
    apply(change);
    pass();
  }
  void enable(const std::string& directory = "https://ca") { write("settings", {{"directory", directory}}); }
  Record read(const char* folder, const char* name = "x.test") {
    return *read_record(bench.state(), path_of(folder, name));
  }
  std::string owner() { return read("hosts").text("namespace"); }
  std::string servers() { return read("hosts").text("servers"); }

  void submit(const std::string& namespace_, const std::vector<std::string>& names, const std::string& id = "web") {
    model::Job job = tests::make_job(id, 1);
    job.namespace_ = namespace_;
    job.meta["edit"] = std::to_string(bench.world.index);
    model::TaskGroup& group = job.task_groups[0];
    group.tasks[0].name = "lego";
    group.networks.emplace_back().dynamic_ports.emplace_back().label = "http";
    model::Service& service = group.services.emplace_back();
    service.provider = "nomad";
    service.port_label = "http";
    for (const std::string& name : names) service.tags.push_back("ingress.host=" + name);
    apply(state::RegisterJob{job, std::nullopt, std::nullopt, bench.world.now});
    pass();
  }
  void purge(const std::string& namespace_) {
    apply(state::DeregisterJob{.namespace_ = namespace_, .job_id = "web", .purge = true, .time = bench.world.now});
    pass();
  }
  model::Allocation start(const std::string& namespace_, const std::string& ip, const std::string& id = "web") {
    const auto job = bench.state().job(namespace_, id);
    model::Allocation alloc;
    alloc.id = bench.world.rng.uuid();
    alloc.namespace_ = namespace_;
    alloc.job_id = id;
    alloc.name = id + ".web[0]";
    alloc.task_group = "web";
    alloc.node_id = ip == "10.0.0.2" ? "n1" : "n0";
    alloc.allocated_resources.shared.ports.push_back({"http", 20000, 8000, ip});
    apply(state::ApplyPlanResult{.job = job, .placements = {alloc}, .time = bench.world.now});
    alloc.client_status = model::ClientStatus::running;
    alloc.task_states["lego"].state = model::TaskRunState::running;
    alloc.task_states["lego"].started_at = bench.world.now;
    alloc.services = {{"id", "web", job->task_groups[0].services[0].tags, ip, 20000}};
    report(alloc);
    return alloc;
  }
  void report(const model::Allocation& alloc) {
    apply(state::UpdateAllocsFromClient{{alloc}, {}, bench.world.now});
    pass();
  }

  void start_proxies() {
    enable();
    submit(own_namespace, {}, own_job);
    for (const char* const ip : {"10.0.0.1", "10.0.0.2"}) start(own_namespace, ip, own_job);
    pass(5s);
  }
  std::string pem(Duration life, char key_seed = 'k') {
    const auto key = [](char seed) { return crypto::generate_key(crypto::KeyKind::ecdsa, std::string(32, seed)); };
    crypto::CertificateRequest request;
    request.common_name = "x.test";
    request.not_before = bench.world.now + -1h;
    request.not_after = request.not_before + life;
    request.key = key('k');
    request.secret = std::string(32, 's');
    return *crypto::issue_certificate(request) + key(key_seed);
  }
  void answer(const std::string& bundle, const char* name = "x.test") {
    write(path_of("results", name), {{"pem", describe::to_base64(bundle)},
                                     {"log", describe::to_base64("refused\n  again")},
                                     {"directory", describe::to_base64(read("orders", name).text("directory"))}});
  }
  bool is_ordered(const char* name = "x.test") { return !read("orders", name).text("alloc").empty(); }

  tests::DutyBench<Ingress> bench;
};

TEST_F(IngressDuty, WritesNothingUntilItIsEnabled) {
  submit("a", {"x.test"});
  EXPECT_FALSE(read("hosts"));
  enable();
  EXPECT_EQ(owner(), "a");
}

TEST_F(IngressDuty, AnOlderJobGainsNothingByAnEdit) {
  submit("a", {});
  submit("b", {"x.test"});
  submit("a", {"x.test"});
  submit("b", {"x.test"});
  enable();
  EXPECT_EQ(owner(), "b");
}

TEST_F(IngressDuty, ANameOutlastsItsJobByThirtyDays) {
  enable();
  submit("b", {"x.test"});
  submit("a", {"X.test"});
  start("a", "10.0.0.1");
  EXPECT_EQ(servers(), "");
  purge("b");
  pass(29 * 24h);
  EXPECT_EQ(owner() + servers(), "b");
  pass(25h);
  EXPECT_EQ(owner() + servers(), "a10.0.0.1:20000");
}

TEST_F(IngressDuty, AStoppedJobKeepsItsName) {
  enable();
  submit("b", {"x.test"});
  apply(state::DeregisterJob{.namespace_ = "b", .job_id = "web", .time = bench.world.now});
  submit("a", {"x.test"});
  pass(31 * 24h);
  EXPECT_EQ(owner(), "b");
}

TEST_F(IngressDuty, RoutesOnlyToOwnPortsOfServingInstances) {
  enable();
  submit("a", {"x.test"});
  model::Allocation one = start("a", "10.0.0.1");
  start("a", "fd00::2");
  start("a", "127.0.0.1");
  EXPECT_EQ(servers(), "10.0.0.1:20000 [fd00::2]:20000");
  one.services[0].address = "10.9.9.9\n  server";
  one.services[0].port = 8000;
  report(one);
  EXPECT_EQ(servers(), "10.0.0.1:20000 [fd00::2]:20000");
  one.services[0].port = 4646;
  report(one);
  EXPECT_EQ(servers(), "[fd00::2]:20000");
  one.services[0].port = 8000;
  one.unhealthy_checks.emplace_back().service = "web";
  report(one);
  EXPECT_EQ(servers(), "[fd00::2]:20000");
  submit("a", {});
  EXPECT_EQ(servers(), "[fd00::2]:20000") << "the instances of the old version serve until they are replaced";
  apply(state::UpdateNodeStatus{"n0", model::NodeStatus::down, std::nullopt, {}, bench.world.now});
  pass();
  EXPECT_EQ(servers(), "");
}

TEST_F(IngressDuty, OrdersOneAtATimeAndRenewsAfterTwoThirds) {
  start_proxies();
  submit("a", {"x.test", "y.test"});
  EXPECT_TRUE(is_ordered() && !is_ordered("y.test"));
  answer(pem(90h));
  EXPECT_TRUE(read("certificates") && !read("orders") && !read("results") && is_ordered("y.test"));
  submit("a", {"x.test"});
  pass(58h);
  EXPECT_FALSE(is_ordered() || is_ordered("y.test"));
  pass(1h);
  EXPECT_TRUE(is_ordered());
  answer(pem(90h));
  enable("https://other-ca");
  EXPECT_TRUE(is_ordered());
}

TEST_F(IngressDuty, AFailingNameBacksOffAndChangesMachines) {
  start_proxies();
  submit("a", {"x.test"});
  std::set<std::string> allocs;
  for (int minute = 0; minute < 60; ++minute) {
    if (is_ordered()) {
      allocs.insert(read("orders").text("alloc"));
      answer("");
    }
    submit("a", minute % 2 == 0 ? std::vector<std::string>{} : std::vector<std::string>{"x.test"});
    pass(1min);
  }
  EXPECT_EQ(read("orders").number("attempts"), 4);
  EXPECT_EQ(read("orders").text("error"), "lego: refused again");
  EXPECT_EQ(allocs.size(), 2U);
  submit("a", {"x.test", "y.test"});
  EXPECT_TRUE(is_ordered("y.test"));
  pass(3min);
  EXPECT_THAT(read("orders", "y.test").text("error"), testing::HasSubstr("did not finish"));
}

TEST_F(IngressDuty, ADrainingMachineIsTheLastToOrder) {
  start_proxies();
  for (const std::string node : {"n0", "n1"}) {
    const std::string name = node + ".test";
    apply(state::DrainNode{.node_id = node, .drain = model::DrainStrategy{}, .meta = {}});
    submit("a", {name});
    EXPECT_NE(bench.state().alloc(read("orders", name.c_str()).text("alloc"))->node_id, node);
    answer(pem(90h), name.c_str());
    apply(state::DrainNode{.node_id = node, .drain = std::nullopt, .meta = {}});
  }
}

TEST_F(IngressDuty, KeepsABadResultFromTheProxies) {
  start_proxies();
  submit("a", {"x.test"});
  for (const std::string& bad : {std::string("text"), pem(90h, 'o'), pem(90h) + "#file public.cfg\n"}) {
    answer(bad);
    EXPECT_FALSE(read("certificates"));
  }
  answer(pem(61min));
  EXPECT_FALSE(is_ordered()) << "a certificate that is due at once must not cause a loop of orders";
}

}  // namespace
}  // namespace core::server::ingress
