// Groups the problems of all jobs and nodes by root cause, for the overview.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>

#include "core/api/overview/cluster_facts.hpp"
#include "core/api/overview/job_health.hpp"

namespace core::api {

/// Returns the problem of one node for which is_missed() holds.
Problem node_problem(const model::Node& node);
/// The same, with the advice that fits the cluster.
Problem node_problem(const state::State& state, const model::Node& node);

class RootCauses {
 public:
  /// Pass only jobs that the API caller may see. The job must outlive this object.
  void add(const model::Job& job, const JobHealth& health);
  /// Call after all jobs, and only if the caller may read nodes. With `only_with_jobs`, an outage that affects none of
  /// the added jobs is left out.
  void add(const Outage& outage, bool only_with_jobs);

  /// Adds the problem of one machine to the cause with its root key.
  void add(const Problem& problem);

  std::size_t size() const { return causes_.size(); }

  /// Returns the causes, most important first. The query parameter `cause` selects one by its ID. With it or with
  /// `all`, no list is shortened.
  boost::json::array json(const Call& call) const;

 private:
  struct AffectedJob {
    const model::Job* job;
    std::string_view health;
    std::string_view label;
    std::int64_t allocs = 0;
  };
  struct Cause {
    std::string key;
    std::vector<Problem> problems{};  // those of the first job
    std::vector<AffectedJob> jobs{};
    const Outage* outage = nullptr;
    bool is_critical = false;
    std::int64_t time = 0;  // of the oldest problem
  };

  Cause& cause_with(const std::string& key);
  static boost::json::object json_of(const Cause& cause, std::size_t max_members);

  std::vector<Cause> causes_;
  std::map<std::string, std::size_t, std::less<>> by_key_;
};

}  // namespace core::api
