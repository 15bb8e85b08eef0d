// Checks that the cost of every route grows at most linearly with its input, both in budgeted steps and bytes and in
// actual heap allocations.
//
// A loop that neither allocates nor charges the budget only shows in CPU time, which no test checks. To find one, run
// with COST_REPORT=10, which multiplies all sizes by 10 and prints each cost with its CPU time.
#include <cstdlib>
#include <ctime>
#include <string>

#include <fmt/format.h>

#include "tests/core/api/cost/cluster.hpp"

namespace core::api::tests {
namespace {

constexpr std::size_t usual_rows = 10;

const char* const cost_report = std::getenv("COST_REPORT");  // NOLINT(concurrency-mt-unsafe)
const std::size_t size_factor = cost_report != nullptr ? std::stoul(cost_report) : 1;

struct Measured {
  Served served;
  std::clock_t cpu = 0;
};

Measured measure(Cluster cluster, const Input& input, std::size_t size) {
  Request request = cluster.request_of(input, size);
  const std::clock_t began = std::clock();
  Served served = cluster.serve(std::move(request));
  const std::clock_t cpu = std::clock() - began;
  // Check the response, because a request that is rejected early would be cheap at any size and pass the test.
  const std::string_view refusal = expected_refusal(input.route);
  const Answer& answer = served.answer;
  EXPECT_TRUE(refusal.empty() ? answer.status < 400 : answer.body.contains(refusal))
      << answer.status << ' ' << answer.body.substr(0, 300);
  EXPECT_EQ(served.broken, "");
  return {std::move(served), cpu};
}

void expect_linear(const std::string& name, const Measured& usual, const Measured& tenfold) {
  const Served& a = usual.served;
  const Served& b = tenfold.served;
  // The input grows tenfold. The allowed factor is higher, because containers grow in steps and trees get deeper.
  constexpr std::uint64_t maximum = 13;
  EXPECT_LE(b.spent.steps, maximum * a.spent.steps);
  EXPECT_LE(b.spent.bytes, maximum * a.spent.bytes);
  EXPECT_LE(b.heap.allocations, maximum * a.heap.allocations);
  EXPECT_LE(b.heap.bytes, 20 * a.heap.bytes);  // a buffer may have just doubled
  if (cost_report == nullptr) return;
  fmt::print("{}: cpu {} -> {} us, steps {} -> {}, bytes {} -> {}, allocations {} -> {}, peak {} -> {}\n", name,
             usual.cpu, tenfold.cpu, a.spent.steps, b.spent.steps, a.spent.bytes, b.spent.bytes, a.heap.allocations,
             b.heap.allocations, a.heap.peak, b.heap.peak);
}

TEST(Growth, EveryRouteHasAnInput) {
  for (const Route& route : routes())
    EXPECT_FALSE(inputs_of(route).empty()) << "add " << name_of_route(route) << " to inputs.cpp";
}

TEST(Growth, CostGrowsNoFasterThanTheRequest) {
  const Cluster cluster(2);
  for (const Route& route : routes()) {
    for (const Input& input : inputs_of(route)) {
      const std::string name = input.route + ", " + input.what;
      SCOPED_TRACE(name);
      measure(cluster, input, input.size);  // warm up, so that one-time initialization is not counted
      const std::size_t size = input.size * size_factor;
      expect_linear(name, measure(cluster, input, size), measure(cluster, input, 10 * size));
    }
  }
}

TEST(Growth, APageByKeyCostsNothingForTheRowsBeforeIt) {
  Cluster cluster(200);
  for (const std::string list :
       {"/v1/jobs?", "/v1/jobs?namespace=*&", "/v1/jobs/health?", "/v1/nodes?", "/v1/vars?namespace=*&"}) {
    const auto get = [&](const std::string& query) {
      Request request = cluster.request_of({.route = "GET /v1/jobs"}, 0);
      request.target = list + query;
      return cluster.serve(std::move(request));
    };
    const auto page_after = [&](int rows) {
      const std::string token = get(fmt::format("per_page={}", rows)).answer.headers.at("X-Nomad-NextToken");
      return get("per_page=2&next_token=" + token).spent.steps;
    };
    EXPECT_LE(page_after(190), page_after(10) + 100) << list;
  }
}

TEST(Growth, CostGrowsNoFasterThanTheState) {
  const Cluster usual(usual_rows * size_factor);
  const Cluster tenfold(10 * usual_rows * size_factor);
  for (const Route& route : routes()) {
    const std::vector<Input> inputs = inputs_of(route);
    for (const Input& input : inputs) {
      if (&input != &inputs.front() && input.what != "filter") continue;
      const std::string name = input.route + ", " + input.what + ", rows";
      SCOPED_TRACE(name);
      measure(usual, input, input.size);
      expect_linear(name, measure(usual, input, input.size), measure(tenfold, input, input.size));
    }
  }
}

// Planning and registering compare the job with its stored version, so the test stores a version of the same size
// first.
TEST(Growth, CostGrowsNoFasterThanAJobThatIsChanged) {
  const Cluster empty(2);
  const auto route = std::ranges::find(routes(), "PUT /v1/job/:id", name_of_route);
  ASSERT_NE(route, routes().end());
  for (const Input& input : inputs_of(*route)) {
    const std::size_t size = input.size * size_factor;
    Cluster usual = empty;
    Cluster tenfold = empty;
    ASSERT_EQ(usual.serve(input, size).answer.status, 200) << input.what;
    ASSERT_EQ(tenfold.serve(input, 10 * size).answer.status, 200) << input.what;
    for (const Input& next : {input, Input{"PUT /v1/job/:id/plan", input.what, input.body},
                              Input{"GET /v1/job/:id/versions", input.what, "", "diffs=true"}}) {
      const std::string name = next.route + ", " + next.what + ", stored";
      SCOPED_TRACE(name);
      expect_linear(name, measure(usual, next, size + 1), measure(tenfold, next, 10 * size + 1));
    }
  }
}

}  // namespace
}  // namespace core::api::tests
