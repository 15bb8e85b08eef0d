// The whole diagnosis as a flat list, for metrics, events and the webhook.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/api/api.hpp"
#include "core/model/announced_problem.hpp"

namespace core::api {

struct ProblemScan {
  static constexpr std::size_t max_listed = 500;

  bool is_complete = false;  // false if the scan ran out of its budget
  /// The first `max_listed` problems, critical ones first, and all others that are announced already. A group has at
  /// most one of each severity, whose ID does not depend on its text. So a crash loop is one problem while it lasts.
  std::vector<model::AnnouncedProblem> problems;
  std::size_t critical = 0;  // these two count the unlisted ones too
  std::size_t warnings = 0;
  /// The namespace and ID of up to `max_listed` service and system jobs with a problem and no serving instance.
  std::vector<std::pair<std::string, std::string>> jobs_down;
};

/// Returns the work that fills `result` from a copy of the view, with all rights.
std::shared_ptr<world::Work> scan_for_problems(const View& view, Now now, std::shared_ptr<ProblemScan> result);

}  // namespace core::api
