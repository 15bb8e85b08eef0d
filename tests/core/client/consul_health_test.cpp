// Tests allocation health based on Consul checks.
#include <algorithm>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <malloc.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/client/services/check.hpp"
#include "core/model/serving.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

const std::string listed_alloc = "11111111-aaaa-bbbb-cccc-000000000001";

client::Config config_with_consul(bool expected) {
  client::Config config = Rig::default_config();
  config.consul = consul::Config{.expected = expected};
  return config;
}

model::Job job_with_consul_check(const std::string& on_update = "require_healthy", const std::string& type = "http") {
  model::Job job = Rig::job_of({Rig::task("t")});
  model::Service& service = job.task_groups[0].services.emplace_back();
  service.name = "web";
  service.provider = "consul";
  service.port_label = "8080";
  model::ServiceCheck& check = service.checks.emplace_back();
  check.name = "alive";
  check.type = type;
  check.path = "/health";
  check.command = "/bin/probe";
  check.task_name = "t";
  check.interval = 2s;
  check.timeout = 1s;
  check.on_update = on_update;
  job.task_groups[0].update = {
      .max_parallel = 1, .health_check = "checks", .min_healthy_time = 10s, .healthy_deadline = 1min};
  return job;
}

/// A client with a fake Consul. The test sets the status of the last registered check.
struct BesideConsul : Rig {
  explicit BesideConsul(bool is_there = true, bool expected = false) : Rig(config_with_consul(expected)) {
    http_bodies_["/v1/agent/self"] = R"({"Config": {"Datacenter": "dc1", "NodeName": "box", "Version": "1.20.0"}})";
    http_bodies_["/v1/agent/services"] = http_bodies_["/v1/agent/checks"] = "{}";
    set_there(is_there);
    run(1s);
  }
  void set_there(bool is_there) {
    for (const char* const path : {"/v1/agent/self", "/v1/agent/services", "/v1/agent/checks"})
      http_answers_[path] = is_there ? 200 : 503;
  }
  void deploy(model::Job job) {
    place(listed_alloc, std::move(job));
    placed(listed_alloc).deployment_id = "d1";
    run(1s);
  }
  void set_status(const std::string& status) {
    for (const world::Effect& effect : effects_seen_) {
      const auto* const call = core::base::get_if<world::CallHttp>(&effect);
      if (call == nullptr || !call->url.contains("/service/register")) continue;
      const boost::json::value service = boost::json::parse(call->body);
      boost::json::object checks;
      checks[service.at("Checks").at(0).at("CheckID").as_string()] = {{"ServiceID", service.at("ID")},
                                                                      {"Status", status}};
      http_bodies_["/v1/agent/checks"] = boost::json::serialize(checks);
    }
  }
  model::Serving serving_after(const std::string& status, Duration time = 1300ms) {
    set_status(status);
    run(time);
    return model::serving_if_reachable(told(listed_alloc));
  }
  std::optional<bool> healthy() const {
    const auto& status = told(listed_alloc).deployment_status;
    return status ? status->healthy : std::nullopt;
  }
};

TEST(ConsulHealth, WaitsUntilTheCheckHasPassedForMinHealthyTime) {
  BesideConsul rig;
  rig.deploy(job_with_consul_check());
  rig.set_status("critical");
  rig.run(30s);
  rig.set_status("passing");
  rig.run(9s);
  EXPECT_EQ(rig.healthy(), std::nullopt);
  rig.run(4s);
  EXPECT_EQ(rig.healthy(), true);
}

TEST(ConsulHealth, GoesByOnUpdate) {
  const auto verdict = [](const std::string& on_update, const std::string& status) {
    BesideConsul rig;
    rig.deploy(job_with_consul_check(on_update));
    if (!status.empty()) rig.set_status(status);
    rig.run(61s);
    return rig.healthy();
  };
  EXPECT_EQ(verdict("require_healthy", "critical"), false);
  EXPECT_EQ(verdict("require_healthy", "warning"), false);
  EXPECT_EQ(verdict("ignore_warnings", "warning"), true);
  EXPECT_EQ(verdict("ignore_warnings", "critical"), false);
  EXPECT_EQ(verdict("ignore", "critical"), true);
  EXPECT_EQ(verdict("ignore", ""), false);  // the check is missing in Consul
}

TEST(ConsulHealth, CountsForDrainsToo) {
  BesideConsul rig;
  rig.place(listed_alloc, job_with_consul_check());
  rig.run(1s);
  rig.set_status("critical");
  rig.run(1min);
  EXPECT_EQ(rig.healthy(), std::nullopt);
  rig.set_status("passing");
  rig.run(13s);
  EXPECT_EQ(rig.healthy(), true);
}

TEST(ConsulHealth, IsNotKnownWhileConsulIsAway) {
  BesideConsul rig;
  rig.deploy(job_with_consul_check());
  rig.set_status("passing");
  rig.run(8s);
  rig.set_there(false);
  rig.run(1min);
  EXPECT_EQ(rig.healthy(), false);
  EXPECT_EQ(rig.events(listed_alloc).back(),
            "Alloc Unhealthy: Services not healthy by deadline: web (no status from Consul)");
}

TEST(ConsulHealth, WaitsForAConsulThatWasSetUp) {
  BesideConsul rig(false, true);
  rig.deploy(job_with_consul_check());
  rig.run(61s);
  EXPECT_EQ(rig.healthy(), false);
}

TEST(ConsulHealth, IsFoundByTheClientWhereThereIsNoConsul) {
  for (const char* const type : {"http", "script"})
    for (const bool passes : {false, true}) {
      BesideConsul rig(false);
      rig.http_answers_["/health"] = passes ? 200 : 500;
      rig.program_exit_code_ = passes ? 0 : 2;
      rig.deploy(job_with_consul_check("require_healthy", type));
      EXPECT_TRUE(rig.client_->check_results(listed_alloc).empty());
      rig.run(61s);
      EXPECT_EQ(rig.healthy(), passes) << type;
    }
}

TEST(ConsulHealth, IsLeftToAConsulThatComesLate) {
  BesideConsul rig(false);
  rig.http_answers_["/health"] = 500;
  rig.deploy(job_with_consul_check());
  rig.set_there(true);
  rig.run(20s);
  rig.set_status("passing");
  rig.run(13s);
  EXPECT_EQ(rig.healthy(), true);
}

TEST(ConsulServing, FollowsTheCheckForTheWholeLifeAndKeepsItsVerdictWhileConsulIsAway) {
  BesideConsul rig;
  rig.deploy(job_with_consul_check());
  EXPECT_EQ(rig.serving_after("critical"), model::Serving::checks_pending);
  EXPECT_EQ(rig.serving_after("passing", 20s), model::Serving::serving);
  ASSERT_EQ(rig.healthy(), true);
  EXPECT_EQ(rig.serving_after("critical"), model::Serving::checks_failing);
  EXPECT_EQ(rig.serving_after("warning"), model::Serving::serving);
  rig.set_there(false);
  EXPECT_EQ(rig.serving_after("critical", 1min), model::Serving::serving);
}

// This Consul never shows an output, like one with `discard_check_output`.
TEST(ConsulServing, WaitsForOneRunOfACheckThatConsulHadLost) {
  BesideConsul rig;
  rig.deploy(job_with_consul_check());
  ASSERT_EQ(rig.serving_after("passing", 20s), model::Serving::serving);
  rig.http_bodies_["/v1/agent/checks"] = "{}";
  rig.run(2s);
  EXPECT_EQ(rig.serving_after("critical"), model::Serving::serving);
  EXPECT_EQ(rig.serving_after("critical", 3s), model::Serving::checks_failing);
}

TEST(ConsulServing, CostsOneRequestASecondAndNoReport) {
  BesideConsul rig;
  rig.deploy(job_with_consul_check());
  rig.serving_after("passing", 15s);
  rig.forget_history();
  rig.run(1min);
  const auto reads_checks = [](const world::Effect& effect) {
    const auto* const call = core::base::get_if<world::CallHttp>(&effect);
    return call != nullptr && call->url.ends_with("/v1/agent/checks");
  };
  EXPECT_LE(std::ranges::count_if(rig.effects_seen_, reads_checks), 61);
  EXPECT_TRUE(rig.calls<wire::rpc::AllocsUpdate>().empty());
}

TEST(ConsulServing, DistrustsAStatusThatNoProbeOfThisRunProduced) {
  BesideConsul rig;
  model::Job job = job_with_consul_check();
  job.task_groups[0].services[0].checks[0].initial_status = "passing";
  rig.deploy(job);
  EXPECT_EQ(rig.serving_after("passing"), model::Serving::checks_pending);
  EXPECT_EQ(rig.serving_after("passing", 3s), model::Serving::serving);
  rig.tell(client::TasksTold{.alloc_id = listed_alloc, .task = "t"});
  EXPECT_EQ(rig.serving_after("passing", 2s), model::Serving::checks_pending);
  EXPECT_EQ(rig.serving_after("passing", 3s), model::Serving::serving);
}

TEST(ConsulServing, IsCheckedByTheClientWhereThereIsNoConsul) {
  BesideConsul rig(false);
  rig.deploy(job_with_consul_check());
  EXPECT_EQ(rig.serving_after("", 20s), model::Serving::serving);
  rig.http_answers_["/health"] = 500;
  EXPECT_EQ(rig.serving_after("", 3s), model::Serving::checks_failing);
}

TEST(ConsulServices, AreDeregisteredBeforeTheSignalUnlessConsulHangs) {
  for (const bool restarts : {false, true})
    for (const bool hangs : {false, true}) {
      BesideConsul rig;
      model::Job job = job_with_consul_check();
      job.task_groups[0].services[0].only_serving = restarts;
      rig.deploy(job);
      rig.http_bodies_["/v1/agent/services"] =
          fmt::format(R"({{"_nomad-task-{}-group-front-web-8080": {{}}}})", listed_alloc);
      std::optional<world::WorkToken> deregistration;
      rig.intercept_ = [&](const world::Effect& effect) {
        const auto* const call = core::base::get_if<world::CallHttp>(&effect);
        if (call == nullptr || !call->url.contains("/deregister/")) return false;
        deregistration = call->token;
        return true;
      };
      if (restarts)
        rig.tell(client::TasksTold{.alloc_id = listed_alloc, .task = "t"});
      else
        rig.stop(listed_alloc);
      rig.run(3s);
      ASSERT_TRUE(deregistration);
      EXPECT_TRUE(rig.processes_.at({listed_alloc, "t"}).front().running);
      if (!hangs) rig.tell(world::HttpAnswered{.token = *deregistration, .status = 200});
      rig.run(hangs ? 2100ms : 10ms);
      EXPECT_FALSE(rig.processes_.at({listed_alloc, "t"}).front().running);
    }
}

TEST(ConsulServices, StayFlatWhileAThousandAllocationsComeAndGoForAWeek) {
  constexpr std::size_t allocations = 1000;
  BesideConsul rig;
  boost::json::object listed;
  rig.intercept_ = [&](const world::Effect& effect) {
    const auto* const call = core::base::get_if<world::CallHttp>(&effect);
    if (call == nullptr || call->method != "PUT") return false;
    if (call->url.contains("/service/register")) {
      boost::json::value service = boost::json::parse(call->body);
      listed[service.at("ID").as_string()] = service;
    } else {
      listed.erase(call->url.substr(call->url.rfind('/') + 1));
    }
    rig.http_bodies_["/v1/agent/services"] = boost::json::serialize(listed);
    return false;
  };
  std::size_t early_waits = 0, early_bytes = 0;
  for (std::size_t number = 0; number < allocations; ++number) {
    const std::string id = fmt::format("11111111-aaaa-bbbb-cccc-{:012}", number);
    model::Job job = job_with_consul_check();
    job.task_groups[0].services[0].name = fmt::format("s{:04}", number);
    rig.place(id, std::move(job));
    rig.run(1s);
    ASSERT_EQ(listed.size(), 1U) << number;
    rig.now_ = {rig.now_.instant + 11min, rig.now_.wall + 11min};  // 1,000 rounds cover more than a week
    rig.purge(id);
    rig.run(1s);
    ASSERT_TRUE(listed.empty()) << number;
    rig.processes_.clear();
    std::erase_if(rig.http_bodies_, [](const auto& entry) { return entry.first.contains("/deregister/"); });
    rig.forget_history();
    if (number == allocations / 10) {
      early_waits = rig.client_->waits().size();
      early_bytes = mallinfo2().uordblks;
    }
  }
  EXPECT_LE(rig.client_->waits().size(), early_waits + 2);  // a heartbeat and an update may be in flight
  EXPECT_LE(mallinfo2().uordblks, early_bytes + 32'000);    // leaking one ID per round would use twice this allowance
}

}  // namespace
}  // namespace tests
