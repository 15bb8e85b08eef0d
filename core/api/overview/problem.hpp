// One thing that is wrong with a job or a node.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "core/api/overview/causes.hpp"

namespace core::api {

struct Problem {
  std::string_view kind;
  std::string_view title;
  bool is_critical = true;  // false for a warning
  std::string cause;
  std::int64_t time = 0;   // Unix nanoseconds
  std::int64_t count = 1;  // number of affected allocations
  std::string namespace_{};
  std::string job_id{};
  std::string group{};
  std::string task{};
  std::string alloc_id{};
  std::string node_id{};
  std::string node_name{};
  CauseFacts facts{};
  /// Equal for all problems with one root cause. Of a job's problems with one key, the first one is the cause and the
  /// others are its consequences.
  std::string root_key{};
  /// The part of `count` that no other problem counts.
  std::int64_t own_count = 0;
  std::int64_t runs = 0;  // for a periodic or parameterized job, the number of children that have the problem
  std::string server{};   // the name of the server that has the problem, without its region

  bool is(model::ProblemKind other) const { return kind == other->name(); }
};

boost::json::value problem_json(const Problem& problem);
/// The ID that the API shows for a root key.
std::string cause_id(const std::string& root_key);

/// Words the kind's row with a machine's name and one more fact.
Problem machine_problem(model::ProblemKind kind, std::string_view machine, std::string_view fact, std::string root_key);
Problem job_problem(const model::Job& job, model::ProblemKind kind, std::string cause, std::int64_t time);
/// For a kind that is not in the table.
Problem job_problem(const model::Job& job, std::string_view kind, std::string_view title, std::string cause,
                    std::int64_t time);
Problem alloc_problem(const model::Allocation& alloc, TaskCause cause);

/// Adds a problem, or merges it into one that has the same kind, group and root key. The newer one is then described.
void add_problem(std::vector<Problem>& problems, Problem problem);

}  // namespace core::api
