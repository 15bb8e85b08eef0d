// Request templates that scale to any size.
//
// In a pattern, `<<text>>` stands for the text repeated `size` times, and `<<,text>>` for the same with commas between.
// In that text `#` is a number that differs in each repetition, and `^` is that number less one. The numbers begin at
// 1000000, and the seed chooses their order. Words such as `$NODE` stand for IDs (Cluster::with_ids).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/route.hpp"
#include "core/base/rng.hpp"

namespace core::api::tests {

std::string expand(std::string_view pattern, std::size_t size, Rng& rng);

struct Input {
  std::string route;  // as returned by name_of_route()
  std::string what;   // the part of the request that grows
  std::string body{};
  std::string query{};
  std::size_t size = 100;  // the default size
};

/// An input whose `size` is within a few percent of a limit.
struct Edge {
  Input input;
  std::size_t limit;  // the limit stated in the error message
};

/// Returns a name such as "PUT /v1/job/:id".
std::string name_of_route(const Route& route);
/// Returns the route's path with the ID of an existing object filled in.
std::string path_of_route(std::string_view route);
/// Returns the request templates of a route, starting with its typical request. Returns an empty list for a route
/// without templates.
std::vector<Input> inputs_of(const Route& route);
/// Returns a substring of the expected error if the test cluster cannot execute the route, or else an empty string.
std::string_view expected_refusal(std::string_view route);
/// Returns write requests near the limits on stored data.
const std::vector<Edge>& edges();

/// Returns a request body that registers a job with group `g` and task `t`. `of_job`, `of_group` and `of_task` are
/// extra JSON members for the job, the group and the task.
std::string job_body(std::string_view id, std::string_view of_job = "", std::string_view of_group = "",
                     std::string_view of_task = "");

}  // namespace core::api::tests
