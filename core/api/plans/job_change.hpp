// A change that an operator wants to make to a stored job, and how it is applied to a Forecast.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "core/api/plans/forecast.hpp"

namespace core::api {

struct JobChange {
  std::string namespace_;
  std::string job_id;
  std::string action;
  std::int64_t version = 0;            // for "revert"
  std::string group;                   // for "scale"
  std::int64_t count = 0;              // for "scale"
  std::vector<std::string> alloc_ids;  // for "stop-allocations"
};

/// Reads one item of "Changes". The caller must be allowed to read the job and to make the change.
std::expected<JobChange, Answer> job_change_in(const Call& call, const boost::json::value& item);

struct AppliedChange {
  /// Whether allocations follow the change in the steps of a deployment.
  bool deploys = false;
  std::optional<std::uint64_t> restored_version{};
  std::vector<std::string> warnings{};
};

/// Applies what the action's own route would write, without scheduling. The error says why that route would refuse.
std::expected<AppliedChange, std::string> apply_change(const Call& call, Forecast& forecast, const model::Job& job,
                                                       const JobChange& change);

}  // namespace core::api
