// Tests what visitors count, and that the rule VISITOR fails for sites that are set up wrongly.
#include <chrono>
#include <string>

#include <gtest/gtest.h>

#include "tests/simulator/told.hpp"

namespace simulator {
namespace {

using namespace std::chrono_literals;

Told site_with(const std::string& actions, const std::string& more = "") {
  return told("include: parts/site.yaml\nuntil: 130s\nsettle: 60s\ntimeline: [" + actions + "]\n" + more);
}

double seconds_of(core::Duration span) { return std::chrono::duration<double>(span).count(); }

TEST(Visitors, CountTheShareOfRequestsThatCrossACutLink) {
  const Told run = site_with("{at: 60s, partition: client-1 | client-2, for: 45s}");
  ASSERT_EQ(run.result.verdict, Verdict::held) << run.fallen();
  // Two of three callers cannot reach one of three instances.
  for (const char* const name : {"browser", "web-name"}) {
    const Visits& visits = run.result.visits.at(name);
    EXPECT_NEAR(seconds_of(visits.failed), 45.0 * 2 / 9, 0.2) << name;
    EXPECT_NEAR(seconds_of(visits.first_failure.value()), 60, 0.5) << name;
    EXPECT_NEAR(seconds_of(visits.last_failure.value()), 105, 0.5) << name;
    EXPECT_EQ(visits.excuses.at("the link between the caller and the instance is cut"), visits.failed) << name;
  }
}

TEST(Visitors, SeeADeathBeforeTheServersDo) {
  const Told run = site_with("{at: 60s, power_loss: 1 random follower}");
  ASSERT_EQ(run.result.verdict, Verdict::held) << run.fallen();
  const Visits& by_dns = run.result.visits.at("web-name");
  EXPECT_LE(by_dns.first_failure.value(), 60500ms);
  EXPECT_GT(by_dns.excuses.at("a machine has just died"), 1s);
  // The balancer's template waits for a second.
  EXPECT_GE(run.result.visits.at("browser").last_failure.value(), by_dns.last_failure.value() + 500ms);
}

TEST(Visitors, MissABalancerWhileItRestarts) {
  const Told run = site_with("{at: 60s, run: jobs/site-web.nomad, count: 4}");
  ASSERT_EQ(run.result.verdict, Verdict::held) << run.fallen();
  EXPECT_EQ(run.result.visits.at("browser").failed, 0s);
  EXPECT_GT(run.result.visits.at("restarted").excuses.at("the balancer restarts for a new list"), 0s);
}

TEST(Visitors, FindABalancerThatNeverReloads) {
  const Told run = site_with(
      "{at: 30s, run: jobs/site-balancer.nomad, id: deaf, vars: {change_mode: noop}}, "
      "{at: 60s, run: jobs/site-web.nomad, count: 2}",
      "visitors: {unlucky: {service: web, via: balancer, job: deaf}}");
  EXPECT_TRUE(run.fallen().starts_with("VISITOR: the visitor unlucky of web (via balancer on ")) << run.fallen();
  EXPECT_TRUE(run.fallen().contains("is sent to web.web[2]")) << run.fallen();
}

TEST(Visitors, ExcuseASecondCopyOnlyForAnAgentThatNoServerHears) {
  const Told run = site_with("{at: 60s, crash: clients, for: 1s}, {at: 70s, crash: client-1, for: 50s}");
  EXPECT_EQ(run.result.verdict, Verdict::held) << run.fallen();
  EXPECT_GT(run.result.coverage.count("a lost allocation was replaced"), 0U);
}

TEST(Visitors, AreHeldToWhatTheScenarioExpects) {
  for (const std::string expected : {"fails_for: 0s", "fails_for: 1m..2m", "not_after: 65s"}) {
    const Told run = site_with("{at: 60s, partition: client-1 | client-2, for: 9s}",
                               "expect: [{visitor: browser, " + expected + "}]");
    EXPECT_TRUE(run.fallen().contains("not as expected of the visitor browser: 2.0 s of failed")) << run.fallen();
  }
}

TEST(Visitors, MeetNoExpectationIfTheyAreNeverServed) {
  const Told run = site_with("", "visitors: {lost: {service: wep}}\nexpect: [{visitor: lost, fails_for: 0s}]");
  EXPECT_TRUE(run.fallen().contains("the visitor lost: no request succeeded")) << run.fallen();
}

TEST(Visitors, ProveNothingIfTheyAreNeverServed) {
  EXPECT_FALSE(site_with("").result.unproven());
  for (const std::string plan : {"service: wep", "service: db, via: balancer, job: balancer", "service: db, from: 1h"})
    EXPECT_TRUE(site_with("", "visitors: {lost: {" + plan + "}}").result.unproven()) << plan;
}

TEST(Visitors, ThatOnlyReadFilesDoNotChangeARun) {
  const std::string death = "{at: 60s, power_loss: leader, for: 30s}";
  const Told with = site_with(death, "visitors: {more: {service: web, via: template, every: 70ms}}");
  EXPECT_GT(with.result.visits.at("more").failed, 0s);
  EXPECT_EQ(with.result.trace_hash, site_with(death).result.trace_hash);
}

TEST(Visitors, AreRefusedIfTheyCannotWork) {
  const auto refusal = [](const std::string& more) {
    const auto read =
        read_scenario(tests::source_dir() + "/scenarios/a.yaml", "include: parts/site.yaml\nuntil: 1m\n" + more);
    return read ? "" : read.error();
  };
  EXPECT_TRUE(refusal("visitors: {a: {service: web, via: dsn}}").contains("did you mean dns?"));
  EXPECT_TRUE(refusal("visitors: {a: {service: web, via: balancer}}").contains("a visitor without a balancer"));
  EXPECT_TRUE(refusal("visitors: {a: {service: web, job: ap}}").contains("\"ap\""));
  EXPECT_TRUE(refusal("visitors: {a: {service: web, on: client-9}}").contains("\"client-9\""));
  EXPECT_TRUE(refusal("visitors: {a: {service: web, every: 0s}}").contains("10ms to 5s"));
  EXPECT_TRUE(refusal("expect: [{visitor: browsr, fails_for: 0s}]").contains("did you mean browser?"));
  EXPECT_TRUE(refusal("expect: [{visitor: browser}]").contains("expects nothing"));
}

}  // namespace
}  // namespace simulator
