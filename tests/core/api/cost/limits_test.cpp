// A request over a limit is rejected with an error that names the limit, and nothing is written.
#include <string>

#include <fmt/format.h>

#include "core/hcl/limits.hpp"
#include "tests/core/api/cost/cluster.hpp"

namespace core::api::tests {
namespace {

Served expect_refused(Cluster cluster, Request request, std::string_view named, base::Cost limit = request_budget) {
  const std::uint64_t before = cluster.state().index();
  Served served = cluster.serve(std::move(request), limit);
  EXPECT_GE(served.answer.status, 400);
  EXPECT_TRUE(served.answer.body.contains(named)) << "wanted " << named << " in " << served.answer.body.substr(0, 300);
  EXPECT_EQ(cluster.state().index(), before);
  return served;
}

std::size_t body_limit_of(const Route& route) {
  if (route.max_body != 0) return route.max_body;
  if (core::base::holds_alternative<needs::Nothing>(route.needs) ||
      core::base::holds_alternative<needs::AnyToken>(route.needs))
    return max_open_body_bytes;
  return route.is_computed ? max_body_bytes : max_loop_body_bytes;
}

TEST(Limits, EveryRouteRefusesALargeBodyBeforeItIsSent) {
  Cluster cluster(2);
  for (const Route& route : routes()) {
    SCOPED_TRACE(name_of_route(route));
    const std::size_t limit = body_limit_of(route);
    Request head = cluster.request_of({name_of_route(route), "head"}, 0);
    head.body_follows = true;
    head.headers["content-length"] = std::to_string(limit);
    EXPECT_EQ(cluster.serve(head).answer.status, 100);
    head.headers["content-length"] = std::to_string(limit + 1);
    EXPECT_EQ(expect_refused(cluster, head, std::to_string(limit)).answer.status, 413);
    if (limit > max_loop_body_bytes) continue;
    expect_refused(cluster, {head.method, head.target, {}, std::string(limit + 1, ' ')}, std::to_string(limit));
  }
}

TEST(Limits, EveryLargeBodyIsRefusedUnparsedIfItHasTooManyValues) {
  Cluster cluster(2);
  const std::string body = cluster.request_of({"PUT /", "values", R"({"a": [<<,1>>]})"}, max_body_values).body;
  for (const Route& route : routes()) {
    if (route.method == Method::get || body_limit_of(route) != max_body_bytes) continue;
    SCOPED_TRACE(name_of_route(route));
    Request request = cluster.request_of({name_of_route(route), "values"}, 0);
    request.body = body;
    EXPECT_LT(expect_refused(cluster, request, std::to_string(max_body_values)).heap.peak, 2 * body.size());
  }
}

TEST(Limits, ABodyThatIsNestedTooDeeplyIsRefused) {
  Cluster cluster(2);
  const Input input{"PUT /v1/job/:id/evaluate", "levels", R"({"JobID": "web", "Unread": <<[>>1<<]>>})"};
  EXPECT_EQ(cluster.serve(input, max_body_depth - 1).answer.status, 200);
  expect_refused(cluster, cluster.request_of(input, max_body_depth), fmt::format("{} levels", max_body_depth));
}

TEST(Limits, AJobFileThatIsTooLargeIsRefused) {
  Cluster cluster(2);
  const Input input{"PUT /v1/jobs/parse", "bytes", R"({"JobHCL": "<<        >>job \"a\" {}"})"};
  expect_refused(cluster, cluster.request_of(input, hcl::max_source_bytes / 8), std::to_string(hcl::max_source_bytes));
}

// Each of these requests is small but would expand to gigabytes.
TEST(Limits, WhatIsCopiedToEachPartOfAJobIsRefusedBeforeItIsCopied) {
  Cluster cluster(2);
  const std::string large = "<<" + std::string(256, 'x') + ">>";
  const std::string steps = std::to_string(hcl::max_evaluation_steps);
  const std::pair<Input, std::string> cases[] = {
      {{"PUT /v1/jobs", "the job's ID in each service", job_body(large, "", R"("Services": [<<,{}>>])")}, "1024"},
      {{"PUT /v1/jobs/parse", "a vault block in each task",
        R"({"JobHCL": "job \"a\" {\nvault {\nrole = \")" + large + R"(\"\n}\n<<task \"t#\" {}\n>>}"})"},
       steps},
      {{"PUT /v1/jobs/parse", "a list in each task",
        R"({"JobHCL": "locals {\na = [\")" + large + R"(\"]\n}\njob \"a\" {\n)" +
            R"(<<task \"t#\" {\nconfig {\nargs = local.a\n}\n}\n>>}"})"},
       steps},
      {{"PUT /v1/jobs/parse", "blocks in a dynamic block",
        R"({"JobHCL": "job \"a\" {\ndynamic \"group\" {\nfor_each = [<<,1>>]\nlabels = [\"g\"]\n)"
        R"(content {\n<<constraint {}\n>>}\n}\n}"})"},
       steps},
  };
  for (const auto& [input, named] : cases) {
    SCOPED_TRACE(input.what);
    EXPECT_LT(expect_refused(cluster, cluster.request_of(input, 3000), named).heap.peak, std::uint64_t{128} << 20);
  }
}

TEST(Limits, WhatIsTooLargeToBeStoredIsRefused) {
  const Cluster cluster(2);
  for (const auto& [input, limit] : edges()) {
    SCOPED_TRACE(input.route + ", " + input.what);
    const std::size_t margin = 2 + input.size / 100;
    Cluster copy = cluster;
    expect_refused(cluster, copy.request_of(input, input.size + margin), std::to_string(limit));
    const Served within = copy.serve(input, input.size - margin);
    EXPECT_EQ(within.answer.status, 200) << within.answer.body.substr(0, 300);
    EXPECT_EQ(within.broken, "");
    EXPECT_GT(copy.state().index(), cluster.state().index());
  }
}

// Runs each request with a budget of half the steps that it needs, and again with half the bytes that it needs.
TEST(Limits, EveryRouteStopsAtItsBudget) {
  const Cluster cluster(5);
  std::size_t stopped = 0;
  for (const Route& route : routes()) {
    for (const Input& input : inputs_of(route)) {
      SCOPED_TRACE(input.route + ", " + input.what);
      Cluster copy = cluster;
      const Request request = copy.request_of(input, input.size);
      const base::Cost needed = copy.serve(request).spent;
      if (route.is_computed && !request.body.empty()) {
        EXPECT_GE(needed.steps, request.body.size());
      }
      if (needed.steps > 0) {
        const base::Cost limit{needed.steps / 2, request_budget.bytes};
        expect_refused(cluster, request, fmt::format("{} steps", limit.steps), limit);
        ++stopped;
      }
      if (needed.bytes > 0) {
        const base::Cost limit{request_budget.steps, needed.bytes / 2};
        expect_refused(cluster, request, fmt::format("{} bytes", limit.bytes), limit);
      }
    }
  }
  EXPECT_GT(stopped, routes().size());
}

}  // namespace
}  // namespace core::api::tests
