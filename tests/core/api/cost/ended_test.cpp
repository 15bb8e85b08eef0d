// Listing packed dead jobs gives the same responses, without unpacking all of them in memory at once.
#include <string>

#include "tests/core/api/cost/cluster.hpp"

namespace core::api::tests {
namespace {

constexpr std::size_t ended_job_count = 400;

Served get_from(Cluster cluster, bool is_cold, const std::string& target) {
  cluster.set_dead_jobs_cold(is_cold);
  Request request = cluster.request_of({.route = "GET /v1/jobs"}, 0);
  request.target = target;
  Served served = cluster.serve(std::move(request));
  EXPECT_EQ(served.answer.status, 200) << served.answer.body;
  return served;
}

Cluster cluster_with_ended_jobs() {
  Cluster cluster(2);
  cluster.add_ended_jobs(ended_job_count);
  return cluster;
}

TEST(EndedJobs, AreListedTheSameWhenTheyArePacked) {
  const Cluster cluster = cluster_with_ended_jobs();
  for (const std::string list : {"/v1/jobs?", "/v1/jobs/statuses?", "/v1/allocations?", "/v1/evaluations?",
                                 "/v1/evaluations?status=complete&"}) {
    for (const std::string order : {"", "reverse=true&", "filter=Namespace+%3D%3D+default&"}) {
      SCOPED_TRACE(list + order);
      const std::string target = list + order;
      EXPECT_EQ(get_from(cluster, true, target).answer.body, get_from(cluster, false, target).answer.body);
      std::string token;
      for (int page = 0; page < 3; ++page) {
        std::string paged = target;
        paged.append("per_page=7&next_token=").append(token);
        const Answer cold = get_from(cluster, true, paged).answer;
        const Answer hot = get_from(cluster, false, paged).answer;
        EXPECT_EQ(cold.body, hot.body);
        token = hot.headers.at("X-Nomad-NextToken");
        EXPECT_EQ(cold.headers.at("X-Nomad-NextToken"), token);
      }
    }
  }
}

#ifndef NOMAD_SANITIZER_ALLOCATES
TEST(EndedJobs, AreNotHeldByAListThatLeavesThemOut) {
  constexpr std::uint64_t bytes_of_a_row = 500;  // minimum size of an unpacked row
  const Cluster cluster = cluster_with_ended_jobs();
  for (const std::string target :
       {"/v1/jobs?filter=Name+%3D%3D+web", "/v1/jobs/statuses?filter=Name+%3D%3D+web",
        "/v1/allocations?filter=JobID+%3D%3D+web", "/v1/evaluations?filter=JobID+%3D%3D+web"}) {
    const std::uint64_t of_hot = get_from(cluster, false, target).heap.peak;
    EXPECT_LE(get_from(cluster, true, target).heap.peak, of_hot + ended_job_count * bytes_of_a_row) << target;
  }
}

TEST(EndedJobs, AddNothingToTheCostOfASearchOrOfAPageOfStatuses) {
  const auto cost_with = [](std::size_t jobs, const std::string& method, const std::string& target) {
    Cluster cluster(2);
    cluster.add_ended_jobs(jobs);
    cluster.set_dead_jobs_cold(true);
    Request request = cluster.request_of({.route = "GET /v1/jobs"}, 0);
    request.method = method;
    request.target = target;
    if (method == "POST") request.body = R"({"Prefix": "ffff", "Context": "all"})";
    const Served served = cluster.serve(std::move(request));
    EXPECT_EQ(served.answer.status, 200) << served.answer.body;
    return served.heap.allocations;
  };
  for (const auto& [method, target] :
       {std::pair{"POST", "/v1/search"}, std::pair{"GET", "/v1/jobs/statuses?per_page=5"}}) {
    cost_with(40, method, target);  // warm up
    EXPECT_LE(cost_with(400, method, target), cost_with(40, method, target) * 6 / 5) << target;
  }
}

TEST(EndedJobs, AreUnpackedForAPageOnlyIfItHasAPlaceForThem) {
  const Cluster cluster = cluster_with_ended_jobs();
  for (const std::string list : {"/v1/allocations?", "/v1/evaluations?"}) {
    const auto unpacking = [&](const std::string& target) {
      get_from(cluster, false, target);  // warm up, so that one-time initialization is not counted
      return get_from(cluster, true, target).heap.allocations - get_from(cluster, false, target).heap.allocations;
    };
    EXPECT_LE(5 * unpacking(list + "per_page=2"), unpacking(list)) << list;
  }
}
#endif

}  // namespace
}  // namespace core::api::tests
