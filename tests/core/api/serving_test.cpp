// How the API shows whether allocations serve: services, allocations, job health, metrics and events.
#include <gmock/gmock.h>

#include "core/agent/requests/blocking.hpp"
#include "core/api/agent/events.hpp"
#include "core/api/agent/metrics.hpp"
#include "core/model/stop_reason.hpp"
#include "core/model/unresponsive.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

class ServingApi : public Api {
 protected:
  void SetUp() override {
    fill();
    ASSERT_EQ(write("PUT", "/v1/jobs", R"({"Job": {"ID": "app", "TaskGroups": [{"Name": "g", "Count": 3,
        "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}]}})")
                  .status,
              200);
    for (const std::string id : {"0", "1", "2"}) {
      model::Allocation& alloc = allocs.emplace_back();
      alloc.id = "11111111-aaaa-bbbb-cccc-00000000000" + id;
      alloc.name = "app.g[" + id + "]";
      alloc.task_group = "g";
      alloc.node_id = view.own_node->id;
      alloc.client_status = model::ClientStatus::running;
      alloc.task_states["t"].state = model::TaskRunState::running;
      alloc.task_states["t"].started_at = now.wall;
      alloc.services = {{id, "api", {}, "10.0.0.1", 80}};
    }
    plan();
    ASSERT_EQ(apply(state::UpdateAllocsFromClient{allocs, {}, now.wall}).error, "");
  }
  void plan() {
    ASSERT_EQ(apply(state::ApplyPlanResult{.job = view.held.job("default", "app"), .placements = allocs}).error, "");
  }
  state::Command check_fails(std::size_t which, bool pending = false) const {
    model::Allocation report = allocs.at(which);
    report.unhealthy_checks = {{"api", "alive", pending}};
    return state::UpdateAllocsFromClient{{report}, {}, now.wall};
  }
  state::Command node_becomes(model::NodeStatus status) const {
    return state::UpdateNodeStatus{view.own_node->id, status, std::nullopt, {}, now.wall};
  }
  boost::json::value read(const std::string& target) { return boost::json::parse(get(target).body); }
  boost::json::value health() { return read("/v1/jobs/health?job=app").at(0); }
  std::string ids(const std::string& target) {
    std::string out;
    const boost::json::value list = read(target);
    for (const auto& one : list.as_array()) out += one.at("ID").as_string();
    return out;
  }
  /// Whether the command ends a blocking query. It must both wake the query and raise its index, or do neither.
  bool ends_wait(const std::string& target, const state::Command& command) {
    const std::string blocking = target + "&index=" + get(target).headers.at("X-Nomad-Index");
    const Outcome waiting = ask("GET", blocking);
    const bool is_woken = agent::reads_any(base::get<Wait>(waiting).on, apply(command).touched);
    EXPECT_EQ(base::holds_alternative<Answer>(ask("GET", blocking)), is_woken) << target;
    return is_woken;
  }

  std::vector<model::Allocation> allocs;
};

TEST_F(ServingApi, ServicesAreSelectedBeforePagingFilteringAndChoosing) {
  apply(check_fails(0));
  plan();  // an in-place update from an older copy
  EXPECT_EQ(ids("/v1/service/api"), "012");
  EXPECT_EQ(ids("/v1/service/api?serving=true"), "12");
  EXPECT_EQ(ids("/v1/job/app/services?serving"), "12");
  EXPECT_EQ(ids("/v1/service/api?serving=true&per_page=1"), "1");
  EXPECT_EQ(ids("/v1/service/api?serving=true&filter=ID!=%221%22"), "2");
  apply(check_fails(1));
  for (const std::string key : {"a", "b", "c"}) EXPECT_EQ(ids("/v1/service/api?serving=true&choose=1%7C" + key), "2");
  apply(check_fails(2));
  EXPECT_EQ(get("/v1/services?serving=true").body, "[]");
  EXPECT_EQ(get("/v1/services?serving=maybe").status, 400);
}

TEST_F(ServingApi, AnUnresponsiveNodeIsLeftOutOnlyWhereOthersServe) {
  model::Node other = *view.own_node;
  other.id = allocs[2].node_id = "22222222-aaaa-bbbb-cccc-000000000000";
  ASSERT_EQ(apply(state::RegisterNode{other, {}, now.wall}).error, "");
  allocs[0].services[0].tags = {"primary"};
  plan();
  apply(state::UpdateAllocsFromClient{allocs, {}, now.wall});
  const auto responds = [&](bool does) {
    return state::UpdateNodeStatus{
        view.own_node->id, model::NodeStatus::ready, model::responsiveness_event(does, now.wall), {}, now.wall};
  };
  const std::string serving = "/v1/service/api?serving=true";
  EXPECT_TRUE(ends_wait(serving, responds(false)));
  EXPECT_EQ(ids(serving), "02") << "no other instance has the tag";
  EXPECT_EQ(ids("/v1/service/api"), "012");
  EXPECT_TRUE(ends_wait(serving, responds(true)));
  EXPECT_EQ(ids(serving), "012");
  apply(responds(false));
  apply(check_fails(2));
  EXPECT_EQ(ids(serving), "01");
}

// The first allocation is alone on `view.own_node`, and the job's service has `only_serving`.
class ServingApiOnTwoNodes : public ServingApi {
 protected:
  void SetUp() override {
    ServingApi::SetUp();
    model::Node other = *view.own_node;
    other.id = allocs[1].node_id = allocs[2].node_id = "22222222-aaaa-bbbb-cccc-000000000000";
    ASSERT_EQ(apply(state::RegisterNode{other, {}, now.wall}).error, "");
    run_job(3);
    plan();
  }
  void run_job(int count) {
    ASSERT_EQ(write("PUT", "/v1/jobs",
                    R"({"Job": {"ID": "app", "TaskGroups": [{"Name": "g", "Count": )" + std::to_string(count) + R"(,
        "Services": [{"Name": "api", "Provider": "nomad", "OnlyServing": true}],
        "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}]}})")
                  .status,
              200);
  }
  state::Command event(model::NodeEvent what, model::NodeStatus status = model::NodeStatus::ready) const {
    return state::UpdateNodeStatus{view.own_node->id, status, std::move(what), {}, now.wall};
  }
  void report(const model::Allocation& alloc) { apply(state::UpdateAllocsFromClient{{alloc}, {}, now.wall}); }
  void others_fail() {
    for (model::Allocation other : {allocs[1], allocs[2]}) {
      other.services.clear();
      report(other);
    }
  }
  /// The first allocation's node goes down, and a plan marks it lost.
  void lose(std::vector<model::Allocation> placements = {}) {
    apply(node_becomes(model::NodeStatus::down));
    const model::AllocStop stop{.alloc_id = allocs[0].id,
                                .desired_description = std::string(model::description_of(model::StopReason::node_lost)),
                                .client_status = model::ClientStatus::lost};
    state::ApplyPlanResult result{.job = view.held.job("default", "app"), .placements = std::move(placements)};
    result.stops = {stop};
    ASSERT_EQ(apply(result).error, "");
  }

  const std::string plain = "/v1/service/api?serving=false";
  const std::string serving = "/v1/service/api?serving=true";
  const std::string for_dns = serving + "&last_known=true";
};

TEST_F(ServingApiOnTwoNodes, OnlyServingAvoidsAnUnresponsiveNodeUnlessItIsTheLast) {
  EXPECT_TRUE(ends_wait(plain, event(model::responsiveness_event(false, now.wall))));
  EXPECT_EQ(ids(plain), "12");
  EXPECT_TRUE(ends_wait(plain, event(model::responsiveness_event(true, now.wall))));
  EXPECT_EQ(ids(plain), "012");
  apply(event(model::responsiveness_event(false, now.wall)));
  apply(node_becomes(model::NodeStatus::down));
  EXPECT_EQ(ids(plain), "12") << "it must not return until the scheduler has run";
  others_fail();
  EXPECT_EQ(ids(plain), "0");
}

TEST_F(ServingApiOnTwoNodes, AStoppedAgentStaysListedAndAMachineThatShutsDownDoesNot) {
  apply(event(model::stop_event({1, now.wall, 5min})));
  for (const std::string& list : {plain, serving, for_dns}) EXPECT_EQ(ids(list), "012") << list;
  others_fail();
  EXPECT_TRUE(ends_wait(plain, event(model::stop_event({1, now.wall, {}}))));
  for (const std::string& list : {plain, serving, for_dns}) EXPECT_EQ(ids(list), "") << list;
  apply(event(model::missed_heartbeat_event(*view.held.node(view.own_node->id), now.wall), model::NodeStatus::down));
  lose();
  EXPECT_EQ(ids(for_dns), "");
}

TEST_F(ServingApiOnTwoNodes, TheLastKnownInstanceStaysUntilItsReplacementHasServed) {
  model::Allocation next = allocs[1];
  next.id.back() = '3';
  next.previous_allocation = allocs[0].id;
  next.client_status = model::ClientStatus::pending;
  next.task_states.clear();
  next.services.clear();
  lose({next});
  EXPECT_EQ(ids(for_dns), "12");
  others_fail();
  EXPECT_EQ(ids(serving), "");
  EXPECT_EQ(ids(for_dns), "0");
  EXPECT_EQ(read(for_dns).at(0).at("Fallback"), 2);
  EXPECT_TRUE(get("/v1/services?serving=true&last_known=true").body.contains("api"));
  next.client_status = model::ClientStatus::running;
  next.task_states = allocs[1].task_states;
  next.services = {{"3", "api", {}, "10.0.0.2", 80}};
  next.unhealthy_checks = {{"api", "alive", true}};
  report(next);
  EXPECT_EQ(ids(for_dns), "0") << "its check has not passed yet";
  next.unhealthy_checks.clear();
  EXPECT_TRUE(ends_wait(for_dns, state::UpdateAllocsFromClient{{next}, {}, now.wall}));
  EXPECT_EQ(ids(for_dns), "3");
  next.unhealthy_checks = {{"api", "alive", false}};
  report(next);
  EXPECT_EQ(ids(for_dns), "") << "callers must not go back to the old one";
  next.unhealthy_checks = {{"api", "alive", true}};
  next.task_states["t"].restarts = 1;
  report(next);
  EXPECT_EQ(ids(for_dns), "");
}

TEST_F(ServingApiOnTwoNodes, AnUpdatedInstanceIsLastKnownWhileItsAgentIsStopped) {
  others_fail();
  apply(event(model::stop_event({1, now.wall, 5min})));
  model::Allocation next = allocs[1];
  next.id.back() = '3';
  next.previous_allocation = allocs[0].id;
  next.client_status = model::ClientStatus::pending;
  next.task_states.clear();
  next.services.clear();
  state::ApplyPlanResult update{.job = view.held.job("default", "app"), .placements = {next}};
  update.stops = {
      {.alloc_id = allocs[0].id, .desired_description = std::string(model::description_of(model::StopReason::update))}};
  ASSERT_EQ(apply(update).error, "");
  EXPECT_EQ(ids(serving), "");
  EXPECT_EQ(ids(for_dns), "0");
  apply(event(model::responsiveness_event(true, now.wall)));
  EXPECT_EQ(ids(for_dns), "");
}

TEST_F(ServingApiOnTwoNodes, TheLastKnownInstanceEndsWithItsRegistration) {
  others_fail();
  apply(node_becomes(model::NodeStatus::down));
  EXPECT_EQ(ids(for_dns), "0") << "before the scheduler has run";
  lose();
  EXPECT_EQ(write("DELETE", "/v1/service/api/0", "").status, 200);
  EXPECT_EQ(ids(for_dns), "");
}

TEST_F(ServingApiOnTwoNodes, TheLastKnownInstanceEndsWhenItsNodeReturnsOrItsJobChanges) {
  others_fail();
  lose();
  apply(node_becomes(model::NodeStatus::ready));
  EXPECT_EQ(ids(for_dns), "");
  apply(node_becomes(model::NodeStatus::down));
  EXPECT_EQ(ids(for_dns), "0");
  run_job(0);
  EXPECT_EQ(ids(for_dns), "");
}

TEST_F(ServingApiOnTwoNodes, AQueryForTheLastKnownInstanceWakesForItsJobNodeAndReplacement) {
  model::Allocation next = allocs[1];
  next.id.back() = '3';
  next.previous_allocation = allocs[0].id;
  next.client_status = model::ClientStatus::pending;
  next.task_states.clear();
  next.services.clear();
  others_fail();
  lose({next});
  EXPECT_TRUE(ends_wait(for_dns, node_becomes(model::NodeStatus::ready)));
  EXPECT_TRUE(ends_wait(for_dns, node_becomes(model::NodeStatus::down)));
  ASSERT_EQ(ids(for_dns), "0");
  next.client_status = model::ClientStatus::failed;
  next.task_states = allocs[1].task_states;
  EXPECT_TRUE(ends_wait(for_dns, state::UpdateAllocsFromClient{{next}, {}, now.wall}));
  EXPECT_EQ(ids(for_dns), "");
  EXPECT_TRUE(ends_wait(for_dns, state::DeregisterJob{.namespace_ = "default", .job_id = "app"}));
}

TEST_F(ServingApi, OnlyQueriesThatAskForServingWake) {
  for (const std::string route : {"/v1/service/api", "/v1/services", "/v1/job/app/services"})
    for (const bool asks : {false, true}) {
      const std::string target = route + (asks ? "?serving=true" : "?serving=false");
      EXPECT_EQ(ends_wait(target, check_fails(0)), asks);
      EXPECT_EQ(ends_wait(target, state::UpdateAllocsFromClient{allocs, {}, now.wall}), asks);
      EXPECT_EQ(ends_wait(target, node_becomes(model::NodeStatus::disconnected)), asks);
      EXPECT_EQ(get(target).body == "[]", asks);
      EXPECT_EQ(ends_wait(target, node_becomes(model::NodeStatus::ready)), asks);
    }
  EXPECT_FALSE(ends_wait("/v1/service/other?serving=true", check_fails(0)));
  EXPECT_TRUE(ends_wait("/v1/service/api?serving=true", state::DeregisterNodes{.node_ids = {view.own_node->id}}));
}

TEST_F(ServingApi, AQueryWakesWhenAPurgeTakesItsDatacenterAway) {
  const std::string plain = "/v1/service/api?serving=false";
  EXPECT_TRUE(ends_wait(plain, state::DeregisterNodes{.node_ids = {view.own_node->id}}));
  EXPECT_EQ(read(plain).at(0).at("Datacenter"), "");
  EXPECT_TRUE(ends_wait(plain, state::RegisterNode{*view.own_node, {}, now.wall, {}}));
}

TEST_F(ServingApi, AllocationsShowItOnRequest) {
  apply(check_fails(1));
  for (const std::string& route :
       std::vector<std::string>{"/v1/allocations", "/v1/job/app/allocations", "/v1/jobs/statuses",
                                "/v1/allocation/" + allocs[1].id, "/v1/node/" + view.own_node->id + "/allocations"}) {
    EXPECT_FALSE(get(route).body.contains("\"Serving\"")) << route;
    EXPECT_TRUE(get(route + "?health=true").body.contains(R"("Serving":"checks-failing","UnhealthyChecks":[{)"))
        << route;
  }
  EXPECT_EQ(ids("/v1/allocations?health=true&filter=Serving==%22checks-failing%22"), allocs[1].id);
  EXPECT_TRUE(ends_wait("/v1/job/app/allocations?health=true", node_becomes(model::NodeStatus::down)));
}

TEST_F(ServingApi, FailingChecksAreAProblemAndPendingOnesBecomeOne) {
  EXPECT_EQ(health().at("Health"), "healthy");
  apply(check_fails(0, true));
  EXPECT_EQ(health().at("Health"), "starting");
  apply(check_fails(1));
  EXPECT_EQ(health().at("Health"), "degraded");
  EXPECT_EQ(health().at("Serving"), 1);
  EXPECT_EQ(health().at_pointer("/Problems/0/Cause"),
            R"(Group "g" is running, but the check "alive" of service "api" fails.)");
  apply(check_fails(2));
  now.wall = now.wall + 1min;
  EXPECT_EQ(health().at("Health"), "failing");
  EXPECT_EQ(health().at("Failing"), 3);
}

TEST_F(ServingApi, GaugeFollowsChecksAndNodes) {
  const auto gauge = [&] {
    for (const Metric& metric : read_metrics(view).finish({}))
      if (metric.name.ends_with("job_summary.serving") &&
          std::ranges::any_of(metric.labels, [](const auto& label) { return label.second == "app"; }))
        return metric.value.sum;
    return -1.0;
  };
  EXPECT_EQ(gauge(), 3);
  apply(check_fails(0));
  EXPECT_EQ(gauge(), 2);
  apply(node_becomes(model::NodeStatus::down));
  EXPECT_EQ(gauge(), 0);
}

TEST_F(ServingApi, EventsReachOnlySubscribersThatNameTheTopic) {
  const auto events = [&](const state::Command& command, const std::string& topic) {
    server::EventLog log;
    log.before(command, view.held);
    const state::Applied result = apply(command);
    log.applied(index, command, result, view.held);
    return line_of(log.changes().back(), {.topics = {{topic, "app"}}, .namespace_ = "default"});
  };
  EXPECT_THAT(events(check_fails(0), "Serving"),
              testing::HasSubstr(R"("Status":"checks-failing","PreviousStatus":"serving")"));
  EXPECT_EQ(events(check_fails(0), "Serving"), "");
  EXPECT_FALSE(events(check_fails(1), "*").contains("ServingChanged"));
  EXPECT_THAT(events(node_becomes(model::NodeStatus::down), "Serving"), testing::HasSubstr("node-unreachable"));
}

TEST_F(ServingApi, OnlyServingIsRefusedWithConnect) {
  EXPECT_THAT(write("PUT", "/v1/jobs", R"({"Job": {"ID": "mesh", "TaskGroups": [{"Name": "g",
      "Services": [{"Name": "s", "PortLabel": "80", "TaskName": "t", "OnlyServing": true, "Connect": {"Native": true}}],
      "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}]}})")
                  .body,
              testing::HasSubstr("Service s cannot combine only_serving with connect"));
}

}  // namespace
}  // namespace core::api::tests
