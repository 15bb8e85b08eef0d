// Tests the web UI's routes: problems and their causes, topology, and the caller's permissions.
#include <gmock/gmock.h>

#include "core/api/overview/causes.hpp"
#include "core/api/overview/root_causes.hpp"
#include "core/model/event_details.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

model::TaskEvent event_of(std::string type, std::string text = "") {
  model::TaskEvent event;
  event.type = std::move(type);
  event.display_message = event.restart_reason = std::move(text);
  event.exit_code = 3;
  return event;
}

class Overview : public Api {
 protected:
  boost::json::value read(const std::string& target) {
    const Answer answer = get(target);
    EXPECT_EQ(answer.status, 200) << target << ": " << answer.body;
    return answer.status == 200 ? boost::json::parse(answer.body) : boost::json::value();
  }
  boost::json::value health() { return read("/v1/jobs/health?job=app").at(0); }

  void register_app(const std::string& type = "service", int count = 1) {
    const Answer answer =
        write("PUT", "/v1/jobs",
              R"({"Job": {"ID": "app", "Type": ")" + type + R"(", "TaskGroups": [{"Name": "g", "Count": )" +
                  std::to_string(count) +
                  R"(, "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}]}})");
    ASSERT_EQ(answer.status, 200) << answer.body;
    eval_id = boost::json::parse(answer.body).at("EvalID").as_string();
  }

  /// Places the allocation app.g[index] and applies a client update with the given status and task state.
  std::string place(model::ClientStatus status, const model::TaskState& task, const std::string& previous = "",
                    int index = 0) {
    model::Allocation alloc;
    alloc.id = rng.uuid();
    alloc.namespace_ = "default";
    alloc.name = "app.g[" + std::to_string(index) + "]";
    alloc.job_id = "app";
    alloc.task_group = "g";
    alloc.eval_id = eval_id;
    alloc.node_id = view.own_node.value_or(model::Node{}).id;
    alloc.previous_allocation = previous;
    alloc.allocated_resources.tasks["t"].memory.memory_mb = 300;
    EXPECT_EQ(
        apply(state::ApplyPlanResult{
                  .eval_id = eval_id, .job = view.held.job("default", "app"), .placements = {alloc}, .time = now.wall})
            .error,
        "");
    alloc.client_status = status;
    alloc.task_states["t"] = task;
    EXPECT_EQ(apply(state::UpdateAllocsFromClient{{alloc}, {}, now.wall}).error, "");
    return alloc.id;
  }

  model::TaskState task(model::TaskRunState state, std::uint64_t restarts, std::vector<model::TaskEvent> events) const {
    model::TaskState out;
    out.state = state;
    out.failed = state == model::TaskRunState::dead;
    out.restarts = restarts;
    out.started_at = now.wall;
    out.events = std::move(events);
    return out;
  }
  model::TaskState crashed() const {
    return task(model::TaskRunState::dead, 2,
                {event_of("Started"), event_of("Terminated"), event_of("Not Restarting")});
  }
  model::TaskState steady() const { return task(model::TaskRunState::running, 0, {event_of("Started")}); }

  std::string cause_of(const model::TaskState& state) const {
    model::Allocation alloc;
    alloc.task_states["t"] = state;
    return task_cause(alloc, now.wall).value_or(TaskCause{}).text;
  }

  void sign_in_with(const std::string& rules) {
    view.settings.enabled = true;
    token = boost::json::parse(write("PUT", "/v1/acl/bootstrap").body).at("SecretID").as_string();
    ASSERT_EQ(
        write("PUT", "/v1/acl/policy/p", boost::json::serialize(boost::json::object{{"Name", "p"}, {"Rules", rules}}))
            .status,
        200);
    token = boost::json::parse(write("PUT", "/v1/acl/token", R"({"Type": "client", "Policies": ["p"]})").body)
                .at("SecretID")
                .as_string();
  }

  std::string eval_id;
};

TEST_F(Overview, ShowsAHeldJobUntilItIsReleased) {
  register_app();
  ASSERT_EQ(write("PUT", "/v1/job/app/hold").status, 200);
  EXPECT_EQ(health().at("Health"), "held");
  const boost::json::value problem = read("/v1/overview").at("Problems").at(0);
  EXPECT_EQ(problem.at("Kind"), "held");
  EXPECT_EQ(problem.at("JobID"), "app");
  ASSERT_EQ(write("PUT", "/v1/job/app/release").status, 200);
  EXPECT_EQ(health().at("Health"), "starting");
  EXPECT_EQ(read("/v1/overview").at("ProblemCount"), 0);
}

TEST_F(Overview, NamesTheCauseInATasksEvents) {
  using enum model::TaskRunState;
  EXPECT_EQ(cause_of(crashed()), R"(Task "t" exited with code 3 and was restarted 2 times.)");
  EXPECT_EQ(cause_of(task(pending, 1, {event_of("Driver Failure", "no such image"), event_of("Restarting")})),
            R"(Task "t" cannot start: no such image)");
  model::TaskEvent waiting = event_of("Template", "Missing: kv.block(a), kv.block(b)");
  EXPECT_THAT(cause_of(task(pending, 0, {waiting})), testing::EndsWith("kv.block(a), kv.block(b)"));
  waiting.details[model::event_detail::missing_variable] = "app/db";
  EXPECT_EQ(cause_of(task(pending, 0, {waiting})), R"(Task "t" cannot start: a template needs the variable "app/db".)");
  model::TaskState starved = crashed();
  starved.events[1].details["oom_killed"] = "true";
  EXPECT_THAT(cause_of(starved), testing::HasSubstr("ran out of memory"));
  model::TaskEvent restart = event_of("Restart Signaled");
  // Older clients do not name the check.
  EXPECT_THAT(cause_of(task(dead, 1, {restart, event_of("Terminated"), event_of("Not Restarting")})),
              testing::HasSubstr("a failing check"));
  restart.details[model::event_detail::failed_check] = "up";
  EXPECT_THAT(cause_of(task(pending, 1, {restart, event_of("Terminated")})), testing::HasSubstr(R"(check "up")"));
}

TEST_F(Overview, NamesTheMemoryLimit) {
  fill();
  register_app();
  model::TaskState starved = crashed();
  starved.events[1].details["oom_killed"] = "true";
  place(model::ClientStatus::failed, starved);
  EXPECT_EQ(health().at_pointer("/Problems/0/Title"), "Out of memory");
  EXPECT_TRUE(health().at_pointer("/Problems/0/Cause").as_string().ends_with("Its limit is 300 MiB."));
}

TEST_F(Overview, BlamesAContainersPortOnlyIfItIsNotPublished) {
  fill();
  model::TaskEvent restart = event_of("Restart Signaled");
  restart.details[model::event_detail::failed_check] = "up";
  std::string previous;
  for (const std::string more : {"", R"(, "ports": ["http"])", R"(, "network_mode": "host")"}) {
    const Answer answer = write("PUT", "/v1/jobs",
                                R"({"Job": {"ID": "app", "TaskGroups": [{"Name": "g",
        "Networks": [{"DynamicPorts": [{"Label": "http"}]}],
        "Services": [{"Name": "api", "Provider": "nomad", "PortLabel": "http",
                      "Checks": [{"Name": "up", "Type": "tcp", "Interval": 2000000000, "Timeout": 1000000000}]}],
        "Tasks": [{"Name": "t", "Driver": "docker", "Config": {"image": "web:1")" +
                                    more + "}}]}]}}");
    ASSERT_EQ(answer.status, 200) << answer.body;
    eval_id = boost::json::parse(answer.body).at("EvalID").as_string();
    previous = place(model::ClientStatus::failed, task(model::TaskRunState::dead, 1, {restart, event_of("Terminated")}),
                     previous);
    const std::string cause(health().at_pointer("/Problems/0/Cause").as_string());
    EXPECT_EQ(cause.ends_with(R"(No container publishes the port "http".)"), more.empty()) << cause;
  }
}

TEST_F(Overview, ShowsWhatNodesReportAboutThemselves) {
  model::Node node;
  node.status = model::NodeStatus::ready;
  node.drivers["docker"] = {.detected = true, .health_description = "no answer"};
  node.drivers["qemu"] = {};
  for (const char* const name : {"one", "two"}) {
    node.id = rng.uuid();
    node.name = name;
    ASSERT_EQ(apply(state::RegisterNode{.node = node, .time = now.wall}).error, "");
    node.attributes["unique.nomad.warning.disk_low"] = "inodes";
  }
  std::map<std::string, std::int64_t> nodes_by_cause;
  const boost::json::value overview = read("/v1/overview");
  for (const auto& cause : overview.at("RootCauses").as_array())
    nodes_by_cause[std::string(cause.at("Cause").as_string())] = cause.at("NodeCount").as_int64();
  EXPECT_THAT(nodes_by_cause,
              testing::ElementsAre(testing::Pair(R"(Driver "docker" is unhealthy: no answer)", 2),
                                   testing::Pair(R"(The data disk of "two" is running out of inodes.)", 1)));

  node.attributes["unique.nomad.warning.cert_ends"] = "1000";
  node.status_updated_at = 999;
  EXPECT_THAT(node_problem(node).cause, testing::HasSubstr("Check its agent"));
  node.status_updated_at = 1000;
  EXPECT_THAT(node_problem(node).cause, testing::HasSubstr("Its TLS certificate expired"));
}

TEST_F(Overview, WhatWasAskedForOrIsOverIsNoProblem) {
  using enum model::TaskRunState;
  EXPECT_EQ(
      cause_of(task(pending, 5,
                    {event_of("Started"), event_of("Restart Signaled", "User requested"), event_of("Terminated")})),
      "");
  EXPECT_EQ(cause_of(task(running, 2, {event_of("Driver Failure"), event_of("Started")})), "");
  const model::TaskState looping = task(running, 2, {event_of("Terminated"), event_of("Started")});
  EXPECT_NE(cause_of(looping), "");
  now.wall = now.wall + recovery_time + 1s;
  EXPECT_EQ(cause_of(looping), "");
}

TEST_F(Overview, AReplacementKeepsTheProblemUntilItHasRunForAWhile) {
  fill();
  register_app();
  const std::string failed = place(model::ClientStatus::failed, crashed());
  EXPECT_EQ(health().at("Health"), "failing");
  place(model::ClientStatus::running, steady(), failed);
  EXPECT_EQ(health().at("Failing"), 1);
  EXPECT_EQ(health().at_pointer("/Problems/0/AllocID").as_string(), failed);
  now.wall = now.wall + recovery_time;
  EXPECT_EQ(health().at("Health"), "healthy");
  EXPECT_EQ(health().at("Running"), 1);
}

TEST_F(Overview, RepeatedFailuresAreShownUntilTheNextOneIsOverdue) {
  fill();
  register_app();
  std::vector<model::TaskEvent> events;
  for (int round = 0; round < 2; ++round) {
    now.wall = now.wall + 20min;
    events.emplace_back(event_of("Terminated")).time = now.wall.unix_ns;
    events.push_back(event_of("Started"));
  }
  place(model::ClientStatus::running, task(model::TaskRunState::running, 2, events));
  now.wall = now.wall + 39min;
  EXPECT_EQ(health().at("Health"), "degraded");
  EXPECT_EQ(health().at("Label"), "unstable");
  EXPECT_EQ(health().at("Running"), 1);
  EXPECT_EQ(health().at_pointer("/Problems/0/Failures"), 2);
  now.wall = now.wall + 1min;
  EXPECT_EQ(health().at("Health"), "healthy");
  EXPECT_EQ(health().at("Problems"), boost::json::array());
}

TEST_F(Overview, AFailedAllocationWhoseReplacementIsQueuedIsCountedOnce) {
  fill();
  register_app();
  place(model::ClientStatus::failed, crashed());
  model::Evaluation eval = *view.held.eval(eval_id);
  eval.status = model::EvalStatus::complete;
  eval.queued_allocations["g"] = 1;
  eval.failed_tg_allocs["g"].dimension_exhausted["memory"] = 1;
  ASSERT_EQ(apply(state::UpdateEvals{{eval}, now.wall}).error, "");
  EXPECT_EQ(health().at("Failing"), 1);
  EXPECT_EQ(health().at("Unplaced"), 0);
  EXPECT_TRUE(health().at_pointer("/Problems/1").as_object().contains("Largest"));
  sign_in_with(R"(namespace "default" { policy = "read" })");
  EXPECT_FALSE(health().at_pointer("/Problems/1").as_object().contains("Largest"));
}

TEST_F(Overview, AReplacementThatAFailedDeploymentGaveUpIsNotUnplaced) {
  fill();
  register_app();
  place(model::ClientStatus::failed, crashed());
  const auto job = view.held.job("default", "app");
  const auto deployment = std::make_shared<model::Deployment>();
  deployment->id = rng.uuid();
  deployment->namespace_ = "default";
  deployment->job_id = "app";
  deployment->job_create_index = job->create_index;
  deployment->status = model::DeploymentStatus::failed;
  ASSERT_EQ(
      apply(state::ApplyPlanResult{.eval_id = eval_id, .job = job, .time = now.wall, .deployment = deployment}).error,
      "");
  model::Evaluation eval = *view.held.eval(eval_id);
  eval.status = model::EvalStatus::complete;
  eval.failed_tg_allocs["g"].dimension_exhausted["memory"] = 1;
  ASSERT_EQ(apply(state::UpdateEvals{{eval}, now.wall}).error, "");
  const boost::json::value shown = health();
  std::vector<std::string> kinds;
  for (const auto& problem : shown.at("Problems").as_array()) kinds.emplace_back(problem.at("Kind").as_string());
  EXPECT_THAT(kinds, testing::ElementsAre("crash-loop", "deployment-failed"));
}

TEST_F(Overview, AFailedAllocationIsForgottenWhenItsPlaceIsGoneOrTheJobIsStopped) {
  fill();
  register_app();
  place(model::ClientStatus::failed, crashed());
  register_app("service", 0);
  EXPECT_EQ(health().at("Problems"), boost::json::array());
  register_app();
  ASSERT_EQ(write("DELETE", "/v1/job/app").status, 200);
  EXPECT_EQ(health().at("Health"), "stopped");
}

TEST_F(Overview, AServiceWithoutInstancesIsStopped) {
  register_app("service", 0);
  model::Evaluation eval = *view.held.eval(eval_id);
  eval.status = model::EvalStatus::complete;
  ASSERT_EQ(apply(state::UpdateEvals{{eval}, now.wall}).error, "");
  EXPECT_EQ(health().at("Health"), "stopped");
}

TEST_F(Overview, AServiceThatHasFailedForGoodStaysAProblemWhenItsAllocationsAreCollected) {
  fill();
  register_app();
  const std::string id = place(model::ClientStatus::failed, crashed());
  model::Evaluation eval = *view.held.eval(eval_id);
  eval.status = model::EvalStatus::complete;
  ASSERT_EQ(apply(state::UpdateEvals{{eval}, now.wall}).error, "");
  state::DeleteEvals collected;
  collected.eval_ids = {eval_id};
  collected.alloc_ids = {id};
  ASSERT_EQ(apply(collected).error, "");
  EXPECT_EQ(health().at("Label"), "failed");
  EXPECT_EQ(health().at_pointer("/Problems/0/Kind"), "service-ended");
}

TEST_F(Overview, AnEvaluationThatNobodyFinishesIsAProblemAfterAMinute) {
  register_app();
  now.wall = now.wall + 59s;
  EXPECT_EQ(read("/v1/overview").at("ProblemCount"), 0);
  now.wall = now.wall + 1s;
  EXPECT_EQ(health().at_pointer("/Problems/0/Kind"), "stalled");
  EXPECT_EQ(health().at_pointer("/Problems/0/Cause").as_string(),
            "No scheduler has finished evaluation " + eval_id.substr(0, 8) + ".");
  EXPECT_EQ(health().at("Health"), "starting");
}

TEST_F(Overview, ATaskThatDoesNotStartIsAProblemAfterAMinuteUnlessItDownloads) {
  fill();
  register_app();
  model::TaskState waiting;
  waiting.events = {event_of("Downloading Artifacts")};
  const std::string id = place(model::ClientStatus::pending, waiting);
  now.wall = now.wall + 5min;
  EXPECT_TRUE(health().at("Problems").as_array().empty());

  model::Allocation alloc = *view.held.alloc(id);
  waiting.events.push_back(event_of("Driver", "Waiting for the driver's plugin to start"));
  alloc.task_states["t"] = waiting;
  ASSERT_EQ(apply(state::UpdateAllocsFromClient{{alloc}, {}, now.wall}).error, "");
  now.wall = now.wall + 59s;
  EXPECT_TRUE(health().at("Problems").as_array().empty());
  now.wall = now.wall + 1s;
  EXPECT_EQ(health().at_pointer("/Problems/0/Kind"), "stalled");
  EXPECT_EQ(health().at_pointer("/Problems/0/Cause"),
            R"(Task "t" has not started. Its last event: Waiting for the driver's plugin to start)");
}

TEST_F(Overview, ANewReasonForTheSameWaitIsNoProgress) {
  fill();
  register_app();
  model::TaskState waiting;
  waiting.events = {event_of("CSI Volume", "It is claimed by one allocation")};
  model::Allocation alloc = *view.held.alloc(place(model::ClientStatus::pending, waiting));
  now.wall = now.wall + 59s;
  waiting.events.push_back(event_of("CSI Volume", "It is claimed by another"));
  alloc.task_states["t"] = waiting;
  ASSERT_EQ(apply(state::UpdateAllocsFromClient{{alloc}, {}, now.wall}).error, "");
  now.wall = now.wall + 1s;
  EXPECT_EQ(health().at_pointer("/Problems/0/Kind"), "stalled");
}

// A client reports its ended allocations again whenever it starts.
TEST_F(Overview, ARepeatedReportOfAnEndedAllocationIsNoProgress) {
  fill();
  register_app();
  const model::Allocation lost = *view.held.alloc(place(model::ClientStatus::lost, {}));
  model::TaskState stopped;
  stopped.state = model::TaskRunState::dead;
  stopped.finished_at = now.wall;
  const model::Allocation ended = *view.held.alloc(place(model::ClientStatus::complete, stopped, lost.id));
  model::TaskState waiting;
  waiting.events = {event_of("Vault", "Vault is sealed")};
  place(model::ClientStatus::pending, waiting, ended.id);
  now.wall = now.wall + 59s;
  ASSERT_EQ(apply(state::UpdateAllocsFromClient{{lost, ended}, {}, now.wall}).error, "");
  now.wall = now.wall + 1s;
  ASSERT_EQ(health().at("Problems").as_array().size(), 1U);
  EXPECT_EQ(health().at_pointer("/Problems/0/Kind"), "stalled");
}

TEST_F(Overview, ADrainThatTheJobForbidsIsAProblemHoweverManyInstancesAreSteady) {
  fill();
  const Answer answer = write("PUT", "/v1/jobs", R"({"Job": {"ID": "app", "TaskGroups": [{"Name": "g", "Count": 20,
      "Migrate": {"MaxParallel": 0}, "Update": {"MaxParallel": 0},
      "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}]}})");
  ASSERT_EQ(answer.status, 200) << answer.body;
  eval_id = boost::json::parse(answer.body).at("EvalID").as_string();
  for (int index = 0; index < 20; ++index) place(model::ClientStatus::running, steady(), "", index);
  ASSERT_EQ(health().at("Health"), "healthy");
  ASSERT_EQ(
      apply(state::DrainNode{.node_id = view.own_node->id, .drain = model::DrainStrategy{}, .time = now.wall}).error,
      "");
  EXPECT_EQ(health().at_pointer("/Problems/0/Kind"), "drain-blocked");
}

TEST_F(Overview, SaysWhatBlocksAPlacement) {
  register_app();
  model::Evaluation eval = *view.held.eval(eval_id);
  eval.status = model::EvalStatus::complete;
  eval.queued_allocations["g"] = 1;
  eval.failed_tg_allocs["g"].dimension_exhausted["memory"] = 2;
  eval.failed_tg_allocs["g"].constraint_filtered["missing drivers"] = 1;
  ASSERT_EQ(apply(state::UpdateEvals{{eval}, now.wall}).error, "");
  EXPECT_EQ(read("/v1/overview").at_pointer("/Problems/0/Cause"),
            R"(Group "g" cannot be placed: there is not enough free memory (300 MiB needed) on 2 nodes; )"
            "a driver (raw_exec) is missing or unhealthy on 1 node.");
}

TEST_F(Overview, JobsAreSelectedAndPaged) {
  fill();
  register_app();
  place(model::ClientStatus::failed, crashed());
  const Answer first = get("/v1/jobs/health?per_page=2");
  EXPECT_EQ(read("/v1/jobs/health?next_token=" + first.headers.at("X-Nomad-NextToken")).at(0).at("ID"), "web");
  EXPECT_EQ(read("/v1/jobs/health?search=OBI").at(0).at("ID"), "toobig");
  EXPECT_EQ(read("/v1/jobs/health?health=stopped&health=failing").at(0).at("ID"), "app");
  EXPECT_EQ(read("/v1/jobs/health?type=periodic"), boost::json::array());
}

TEST_F(Overview, ACallerSeesOnlyWhatItsTokenAllows) {
  fill();
  register_app();
  place(model::ClientStatus::running, steady());
  const boost::json::value whole = read("/v1/nodes/topology?jobs=true&first=pp").at(0);
  EXPECT_EQ(whole.at_pointer("/Jobs/0/ID"), "app");
  EXPECT_EQ(whole.at_pointer("/Jobs/0/MemoryMB"), 300);
  sign_in_with("node { policy = \"read\" }\nnamespace \"default\" { capabilities = [\"list-jobs\"] }");
  const boost::json::value node = read("/v1/nodes/topology?jobs=true").at(0);
  EXPECT_EQ(node.at("Jobs"), boost::json::array());
  EXPECT_EQ(node.at("AllocatedMemoryMB"), whole.at("AllocatedMemoryMB"));
  EXPECT_THAT(get("/v1/overview?namespace=*").body, testing::Not(testing::HasSubstr("\"app\"")));
  EXPECT_EQ(get("/v1/jobs/health").status, 403);
  const boost::json::value allowed = read("/v1/acl/capabilities");
  EXPECT_EQ(allowed.at("Namespaces"), boost::json::parse(R"({"default": ["list-jobs", "csi-list-volume"]})"));
  EXPECT_EQ(allowed.at("MayWriteVariables"), false);
}

TEST_F(Overview, TheRightsOnAVariableDependOnItsPath) {
  sign_in_with("namespace \"default\" {\nvariables {\npath \"app/*\" { capabilities = [\"write\"] }\n}\n}");
  EXPECT_EQ(read("/v1/acl/capabilities").at("MayWriteVariables"), true);
  EXPECT_THAT(get("/v1/acl/capabilities?variable=app/db").body, testing::HasSubstr("\"write\""));
  EXPECT_EQ(read("/v1/acl/capabilities?variable=other").at("Variable"), boost::json::array());
}

TEST_F(Overview, TheIndexWaitsForAChangeOfAnyTable) {
  fill();
  const std::string waiting = "/v1/status/index?index=" + get("/v1/status/index").headers.at("X-Nomad-Index");
  const Outcome outcome = ask("GET", waiting);
  EXPECT_NE(core::base::get_if<Wait>(&outcome), nullptr);
  ASSERT_EQ(write("PUT", "/v1/namespace/new", R"({"Name": "new"})").status, 200);
  EXPECT_EQ(read(waiting).at("Index"), index);
}

TEST_F(Overview, NamesLikelyMistakesInTheBlockOfAFailingTask) {
  fill();
  const auto cause_with = [&](const std::string& of_task, const std::string& mode = "host") {
    write("DELETE", "/v1/job/app?purge=true");
    const Answer answer = write(
        "PUT", "/v1/jobs",
        R"({"Job": {"ID": "app", "TaskGroups": [{"Name": "g", "Networks": [{"Mode": ")" + mode +
            R"(", "DynamicPorts": [{"Label": "my-http"}]}], "Tasks": [{"Name": "t", "Driver": "docker", "Config": {"image": "x"}, )" +
            of_task + "}]}]}}");
    eval_id = boost::json::parse(answer.body).at("EvalID").as_string();
    place(model::ClientStatus::failed, crashed());
    return std::string(health().at("Problems").at(0).at("Cause").as_string());
  };
  using testing::EndsWith;
  const std::string local = R"("Env": {"DB": "postgres://me:secret@localhost/db"})";
  EXPECT_THAT(cause_with(local), EndsWith("2 times. DB names localhost, which is only the task's own container."));
  EXPECT_THAT(cause_with(local, "bridge"), EndsWith("2 times."));
  const std::string file =
      R"("Templates": [{"DestPath": "secrets/app.env", "EmbeddedTmpl": "# keys\nKEY=secret\nURL=x")";
  EXPECT_THAT(cause_with(file + "}]"),
              EndsWith(R"(The template "secrets/app.env" sets KEY and URL, but only in a file.)"));
  EXPECT_THAT(cause_with(file + R"(, "Envvars": true}])"), EndsWith("2 times."));
  EXPECT_THAT(cause_with(file + R"(}], "Env": {"ENV_FILE": "/secrets/app.env"})"), EndsWith("2 times."));
  EXPECT_THAT(cause_with(R"("Env": {"KEY": "${KEY}"})"),
              EndsWith("KEY refers to ${KEY}, which the job does not define."));
  EXPECT_THAT(cause_with(R"("Env": {"A": "${B}/${NOMAD_JOB_ID}/${meta.rack}", "B": "b"})"), EndsWith("2 times."));
  EXPECT_THAT(cause_with(R"("Env": {"PORT": "${NOMAD_PORT_web}"})"), EndsWith(R"(but its group has no port "web".)"));
  EXPECT_THAT(cause_with(R"("Env": {"PORT": "${NOMAD_PORT_my_http}"})"), EndsWith("2 times."));
}

TEST_F(Overview, AWaitForAJobThatDoesNotExistIsAProblemBeforeItsTimeout) {
  register_app("batch");
  model::Job job = *view.held.job("default", "app");
  write("DELETE", "/v1/job/app?purge=true");
  job.id = job.name = "next";
  job.dependencies.emplace().jobs.push_back({.name = "migrations"});
  const Answer answer =
      write("PUT", "/v1/jobs", boost::json::serialize(boost::json::object{{"Job", describe::to_json(job)}}));
  ASSERT_EQ(answer.status, 200) << answer.body;
  EXPECT_EQ(read("/v1/overview").at("ProblemCount"), 0) << "the other file may be the next to arrive";
  now.wall = now.wall + 1min;
  const boost::json::value problem = read("/v1/overview").at("Problems").at(0);
  EXPECT_EQ(problem.at("Kind"), "dependency-missing");
  EXPECT_EQ(problem.at("Cause"), R"(The job waits for job "migrations", which does not exist.)");
}

}  // namespace
}  // namespace core::api::tests
