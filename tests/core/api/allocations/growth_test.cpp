// Reads cost the same with ten times as many rows, and leave packed rows packed. The work is counted in steps of the
// request's budget, which every visit to a row is charged to, and in heap allocations.
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/api/admission.hpp"
#include "core/api/agent/metrics.hpp"
#include "core/api/limits.hpp"
#include "tests/core/api/fixture.hpp"
#include "tests/support/allocation_count.hpp"

namespace core::api::tests {
namespace {

// The lists of the web UI.
constexpr const char* sorted_allocs =
    R"(/v1/allocations?namespace=*&health=true&sort=-CreateIndex,Name&sort_first=DesiredStatus=="run"+and+)"
    R"(NextAllocation==""+and+ClientStatus!="complete"+and+Serving!="serving"&sort_first=ClientStatus=="running")";
constexpr const char* sorted_evals =
    R"(/v1/evaluations?sort=-CreateIndex&sort_first=Status=="blocked"+or+Status=="failed")";
constexpr const char* sorted_jobs =
    R"(/v1/jobs/health?sort=ID&sort_first=Health=="failing"&sort_first=Health=="degraded")";

class ReadGrowth : public Api {
 protected:
  void SetUp() override { fill(); }

  /// Adds jobs with `count` running allocations each.
  void add_jobs(std::size_t jobs, std::size_t count) {
    for (std::size_t added = 0; added < jobs; ++added) {
      const std::string id = fmt::format("app-{:04}", jobs_++);
      const std::string body = fmt::format(R"({{"Job": {{"ID": "{}", "TaskGroups": [{{"Name": "g", "Count": {},
          "Tasks": [{{"Name": "t", "Driver": "raw_exec", "Config": {{"command": "/bin/true"}}}}]}}]}}}})",
                                           id, count);
      ASSERT_EQ(write("PUT", "/v1/jobs", body).status, 200);
      add_allocs(id, count);
      now.wall = now.wall + 1ms;
    }
  }
  void add_allocs(const std::string& job_id, std::size_t count) {
    state::ApplyPlanResult plan{.job = view.held.job("default", job_id), .time = now.wall};
    for (std::size_t number = 0; number < count; ++number) {
      model::Allocation& alloc = plan.placements.emplace_back();
      alloc.id = last_alloc = rng.uuid();
      alloc.name = fmt::format("{}.g[{}]", job_id, number);
      alloc.task_group = "g";
      alloc.node_id = view.own_node->id;
      alloc.allocated_resources.shared.disk_mb = 1;
      alloc.client_status = model::ClientStatus::running;
      model::TaskState& task = alloc.task_states["t"];
      task.state = model::TaskRunState::running;
      task.started_at = now.wall;
      task.events = {{.type = "Task Setup", .details = {{"message", "Building Task Directory"}}}, {.type = "Started"}};
    }
    ASSERT_EQ(apply(plan).error, "");
    ASSERT_EQ(apply(state::UpdateAllocsFromClient{plan.placements, {}, now.wall}).error, "");
  }

  std::uint64_t steps_of(const std::string& target, const std::string& body = "") {
    const Request request{body.empty() ? "GET" : "POST", target, {}, body};
    Computation work(view, request, *admit(view, request, now, now.instant), {now, now.instant}, rng.fork(),
                     request_budget);
    work.run();
    EXPECT_EQ(answer_of(*work.take_outcome(0), target).status, 200) << target;
    return work.steps();
  }
  boost::json::value read(const std::string& target) { return boost::json::parse(get(target).body); }
  /// Pages of a sorted list have the rows and the total of `whole`, which is answered by a scan.
  void expect_pages_of(const std::string& list, const std::string& whole) {
    const boost::json::array expected = read(whole).as_array();
    boost::json::array all;
    for (std::optional<std::string> token = ""; token;) {
      const Answer page = get(list + "&per_page=4&next_token=" + *token);
      EXPECT_EQ(page.headers.at("X-Nomad-Total"), std::to_string(expected.size())) << list;
      const boost::json::value rows = boost::json::parse(page.body);
      all.insert(all.end(), rows.as_array().begin(), rows.as_array().end());
      const auto next = page.headers.find("X-Nomad-NextToken");
      token = next != page.headers.end() ? std::optional(next->second) : std::nullopt;
    }
    EXPECT_TRUE(all == expected) << list;
  }

  std::string last_alloc;

 private:
  std::size_t jobs_ = 0;
};

TEST_F(ReadGrowth, APageInCreationOrderAndASearchReadNoOtherJobs) {
  const std::pair<std::string, std::string> requests[] = {
      {"/v1/allocations?per_page=20", ""}, {"/v1/allocations?per_page=20&reverse=true", ""},
      {"/v1/evaluations?per_page=5", ""},  {"/v1/evaluations?per_page=5&reverse=true", ""},
      {"/v1/evaluations/count", ""},       {"/v1/search?namespace=*", R"({"Prefix": "app-001", "Context": "all"})"},
  };
  add_jobs(20, 5);
  std::vector<std::uint64_t> of_few;
  for (const auto& [target, body] : requests) of_few.push_back(steps_of(target, body));
  add_jobs(180, 5);
  for (std::size_t at = 0; at < of_few.size(); ++at)
    EXPECT_LE(steps_of(requests[at].first, requests[at].second), of_few[at] * 6 / 5) << requests[at].first;
}

TEST_F(ReadGrowth, PagesInCreationOrderAddUpToTheList) {
  add_jobs(12, 3);
  add_allocs("app-0002", 4);
  for (const std::string list :
       {"/v1/allocations?", "/v1/allocations?reverse=true&", "/v1/evaluations?", "/v1/evaluations?reverse=true&"}) {
    boost::json::array all;
    for (std::optional<std::string> token = ""; token;) {
      const Answer page = get(list + "per_page=2&next_token=" + *token);
      const boost::json::value rows = boost::json::parse(page.body);
      all.insert(all.end(), rows.as_array().begin(), rows.as_array().end());
      const auto next = page.headers.find("X-Nomad-NextToken");
      token = next != page.headers.end() ? std::optional(next->second) : std::nullopt;
    }
    EXPECT_EQ(all, read(list).as_array()) << list;
  }
}

TEST_F(ReadGrowth, APageSortedByStatusReadsNoOtherJobs) {
  const std::string page = "&per_page=5";
  const std::string targets[] = {sorted_allocs + page, sorted_allocs + page + "&next_token=5",
                                 sorted_allocs + page + "&filter=ClientStatus==failed", sorted_evals + page};
  add_jobs(20, 5);
  std::vector<std::uint64_t> of_few;
  for (const std::string& target : targets) of_few.push_back(steps_of(target));
  add_jobs(180, 5);
  for (std::size_t at = 0; at < of_few.size(); ++at)
    EXPECT_LE(steps_of(targets[at]), of_few[at] * 6 / 5) << targets[at];
}

TEST_F(ReadGrowth, TheSortedListOfJobsReadsNoAllocationOutsideItsPage) {
  const std::string target = std::string(sorted_jobs) + "&per_page=1";
  add_jobs(20, 1);
  for (int job = 1; job < 20; ++job) add_allocs(fmt::format("app-{:04}", job), 1);  // one too many, so it is diagnosed
  const std::uint64_t of_few = steps_of(target);
  for (int job = 1; job < 20; ++job) add_allocs(fmt::format("app-{:04}", job), 9);
  EXPECT_LE(steps_of(target), of_few);
}

TEST_F(ReadGrowth, TheOverviewAndTheJobListReadNoJobThatIsRoutine) {
  const std::string page = std::string(sorted_jobs) + "&namespace=*&per_page=5";
  const std::string targets[] = {"/v1/overview?namespace=*", page, page + "&next_token=5",
                                 page + "&health=failing&health=degraded"};
  add_jobs(40, 2);
  std::vector<std::uint64_t> of_few;
  for (const std::string& target : targets) of_few.push_back(steps_of(target));
  const std::int64_t healthy = read("/v1/overview").at("Jobs").at("healthy").as_int64();
  add_jobs(360, 2);
  for (std::size_t at = 0; at < of_few.size(); ++at)
    EXPECT_LE(steps_of(targets[at]), of_few[at] * 6 / 5) << targets[at];
  EXPECT_EQ(read("/v1/overview").at("Jobs").at("healthy"), healthy + 360);
}

TEST_F(ReadGrowth, TheOverviewFindsTheProblemsOfJobsThatHaveNotChangedForLong) {
  const std::string first_node = view.own_node->id;
  add_jobs(1, 2);
  view.own_node->id = rng.uuid();
  ASSERT_EQ(apply(state::RegisterNode{.node = *view.own_node}).error, "");
  apply(state::UpdateNodeStatus{view.own_node->id, model::NodeStatus::ready, std::nullopt, {}, now.wall});
  add_jobs(1, 2);
  model::Allocation failed = *view.held.alloc(last_alloc);
  add_jobs(60, 2);
  const auto health_of_all = [&] {
    boost::json::object counts;
    for (const boost::json::value jobs = read("/v1/jobs/health"); const auto& job : jobs.as_array()) {
      boost::json::value& count = counts[job.at("Health").as_string()];
      count = count.is_null() ? 1 : count.as_int64() + 1;
    }
    return counts;
  };
  const boost::json::object before = health_of_all();
  EXPECT_EQ(read("/v1/overview").at("Jobs"), before);
  failed.client_status = model::ClientStatus::failed;
  ASSERT_EQ(apply(state::UpdateAllocsFromClient{{failed}, {}, now.wall}).error, "");
  apply(state::UpdateNodeStatus{first_node, model::NodeStatus::down, std::nullopt, {}, now.wall});
  EXPECT_NE(health_of_all(), before);
  EXPECT_EQ(read("/v1/overview").at("Jobs"), health_of_all());
  expect_pages_of(sorted_jobs, sorted_jobs);
}

TEST_F(ReadGrowth, SortedPagesAddUpToTheList) {
  const std::string first_node = view.own_node->id;
  add_jobs(4, 3);
  view.own_node->id = rng.uuid();
  ASSERT_EQ(apply(state::RegisterNode{.node = *view.own_node}).error, "");
  apply(state::UpdateNodeStatus{view.own_node->id, model::NodeStatus::ready, std::nullopt, {}, now.wall});
  add_jobs(8, 3);
  add_allocs("app-0002", 4);
  state::UpdateAllocsFromClient reports{{}, {}, now.wall};
  view.held.allocs("", [&](const state::Ref<model::Allocation>& stored) {
    model::Allocation& alloc = reports.allocs.emplace_back(*stored);
    const std::size_t turn = reports.allocs.size() % 7;
    if (turn == 0) alloc.client_status = model::ClientStatus::failed;
    if (turn == 1) alloc.client_status = model::ClientStatus::complete;
    if (turn == 2) alloc.unhealthy_checks = {{"api", "alive", false}};
    return true;
  });
  ASSERT_EQ(apply(reports).error, "");
  const std::string allocs = sorted_allocs;
  for (const auto status : {model::NodeStatus::ready, model::NodeStatus::down}) {
    apply(state::UpdateNodeStatus{first_node, status, std::nullopt, {}, now.wall});
    for (const std::string& list :
         std::vector<std::string>{allocs, allocs + "&filter=Serving==serving", allocs + "&filter=ClientStatus!=running",
                                  allocs + R"(&filter=JobID=="app-0002")", "/v1/allocations?sort=CreateIndex",
                                  "/v1/allocations?sort=CreateIndex&namespace=other", sorted_evals})
      expect_pages_of(list, list);
    expect_pages_of(sorted_jobs, std::string(sorted_jobs) + "&filter=Label!=none");
  }
}

TEST_F(ReadGrowth, TheOverviewReadsNoAllocationOfAHealthyJob) {
  add_jobs(3, 20);
  const std::uint64_t of_few = steps_of("/v1/overview");
  const std::int64_t running = read("/v1/overview").at("Allocations").at("running").as_int64();
  for (const std::string job : {"app-0000", "app-0001", "app-0002"}) add_allocs(job, 180);
  EXPECT_LE(steps_of("/v1/overview"), of_few * 6 / 5);
  EXPECT_EQ(read("/v1/overview").at("Allocations").at("running"), running + 540);

  model::Allocation sick = *view.held.alloc(last_alloc);
  sick.unhealthy_checks = {{"api", "alive", false}};
  apply(state::UpdateAllocsFromClient{{sick}, {}, now.wall});
  EXPECT_EQ(read("/v1/jobs/health?job=app-0002").at(0).at("Failing"), 1);
  apply(state::UpdateNodeStatus{view.own_node->id, model::NodeStatus::down, std::nullopt, {}, now.wall});
  EXPECT_EQ(read("/v1/jobs/health?job=app-0000").at(0).at("Failing"), 200);
}

TEST_F(ReadGrowth, GaugesAndTheFuzzySearchBuildNothingForEachJob) {
  const auto allocations_of = [](const auto& work) {
    const ::tests::AllocationCount before = ::tests::allocations_so_far();
    work();
    return (::tests::allocations_so_far() - before).allocations;
  };
  const auto on_loop = [&] { read_metrics(view); };
  const auto gauges = [&] { telemetry::summary_json_text(read_metrics(view).summarize({}), false); };
  const auto fuzzy = [&] { ask("POST", "/v1/search/fuzzy", R"({"Text": "P-001", "Context": "jobs"})"); };
  add_jobs(20, 1);
  const std::uint64_t of_few[] = {allocations_of(on_loop), allocations_of(gauges), allocations_of(fuzzy)};
  add_jobs(180, 1);
  EXPECT_TRUE(read_metrics(view).is_large);
  EXPECT_LE(allocations_of(on_loop), of_few[0]);
  // The keys of three lookups for each job, and buffers that double.
  EXPECT_LE(allocations_of(gauges), of_few[1] + std::uint64_t{180} * 3 + 20);
  EXPECT_LE(allocations_of(fuzzy), of_few[2] + 10);
}

TEST_F(ReadGrowth, AFuzzySearchDoesNotReadEachJobThatMatches) {
  const auto steps = [&](const std::string& text) {
    return steps_of("/v1/search/fuzzy", fmt::format(R"({{"Text": "{}", "Context": "jobs"}})", text));
  };
  add_jobs(200, 1);
  const std::uint64_t of_few[] = {steps("app"), steps("true")};
  add_jobs(1800, 1);
  EXPECT_LE(steps("app"), of_few[0] * 5 / 4);
  EXPECT_LE(steps("true"), of_few[1] * 5 / 4);
}

TEST_F(ReadGrowth, NoReadLeavesEventsUnpacked) {
  add_jobs(1, 2);
  model::Allocation failed = *view.held.alloc(last_alloc);
  failed.client_status = model::ClientStatus::failed;
  failed.task_states["t"].failed = true;
  failed.task_states["t"].state = model::TaskRunState::dead;
  apply(state::UpdateAllocsFromClient{{failed}, {}, now.wall});
  const auto& events = view.held.alloc(last_alloc)->task_states.at("t").events;
  for (const std::string& target :
       {std::string("/v1/allocations"), std::string("/v1/job/app-0000/allocations"), "/v1/allocation/" + last_alloc,
        std::string("/v1/allocations?filter=any+TaskStates.t.Events+as+e+{e.Type==none}"), std::string("/v1/overview"),
        std::string("/v1/jobs/health"), std::string("/v1/job/app-0000/instances")}) {
    EXPECT_EQ(get(target).status, 200) << target;
    // There is a temporary to read only while the stored value is packed.
    EXPECT_NE(model::CompactList<model::TaskEvent>::packing()->unpacked(&events), nullptr) << target;
  }
  EXPECT_EQ(read("/v1/allocations?prefix=" + last_alloc).at(0).at("TaskStates"),
            read("/v1/allocation/" + last_alloc).at("TaskStates"));
}

}  // namespace
}  // namespace core::api::tests
