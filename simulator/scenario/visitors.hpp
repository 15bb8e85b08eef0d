// The visitors of a scenario (drive/workload/visitors.hpp), and what they saw in a run.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "simulator/scenario/values.hpp"
#include "simulator/scenario/yaml.hpp"

namespace simulator {

/// Somebody who finds a service as programs do, and keeps sending requests to it.
struct VisitorPlan {
  Place place;
  std::string service;      // may end in "*"
  std::string via = "dns";  // or "name", "template", "balancer" or "api"
  std::string job;          // whose tasks are the callers or the balancers; may end in "*"; empty: any
  TextList on;              // the names of the machines whose tasks or agents it uses; empty: all
  core::Duration every{250'000'000};
  std::optional<core::Duration> from;  // when it starts to count failed requests; unset: at its first success
};

/// Expects how many of a visitor's requests fail in the whole run.
struct VisitorExpected {
  std::string visitor;
  std::optional<Span> fails_for;
  std::optional<core::Duration> not_after;  // no request fails after this time
};

/// What one visitor saw. A second in which a third of its requests fail counts as a third of a second.
struct Visits {
  core::Duration visited{};
  core::Duration failed{};
  std::optional<core::Duration> first_failure{};  // since the run began
  std::optional<core::Duration> last_failure{};
  std::map<std::string, core::Duration> excuses{};  // the parts of `failed`

  /// Keeps the worse of two runs: the one with more failed requests, and the later of their last failures.
  void keep_worst(const Visits& other);
  /// "3.2 s of failed requests in 190 s, the last at 69.3s".
  std::string text() const;
};
using VisitsByName = std::map<std::string, Visits>;

}  // namespace simulator
