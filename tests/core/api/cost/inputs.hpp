// Requests that can be made in any size.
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
  std::string route;  // as name_of_route() gives it
  std::string what;   // what grows
  std::string body{};
  std::string query{};
  std::size_t size = 100;  // the usual one
};

/// An input whose `size` is within a few percent of a limit.
struct Edge {
  Input input;
  std::size_t limit;  // the number that the refusal names
};

/// "PUT /v1/job/:id".
std::string name_of_route(const Route& route);
/// Its path, with the ID of something that the cluster has.
std::string path_of_route(std::string_view route);
/// Empty for a route that is not listed. The first input is the route's ordinary request.
std::vector<Input> inputs_of(const Route& route);
/// A part of the answer, if the test's cluster cannot carry out the route's requests. Otherwise empty.
std::string_view expected_refusal(std::string_view route);
/// Writes at the limits of what is stored.
const std::vector<Edge>& edges();

/// A body that registers a job with one group `g` and one task `t`. Each of the three gets these further members.
std::string job_body(std::string_view id, std::string_view of_job = "", std::string_view of_group = "",
                     std::string_view of_task = "");

}  // namespace core::api::tests
