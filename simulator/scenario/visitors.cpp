#include "simulator/scenario/visitors.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>

#include <fmt/format.h>

namespace simulator {

void Visits::keep_worst(const Visits& other) {
  const auto latest = std::max(last_failure, other.last_failure);
  if (std::tie(other.failed, other.visited) > std::tie(failed, visited)) *this = other;
  last_failure = latest;
}

std::string Visits::text() const {
  const auto seconds = [](core::Duration span) { return std::chrono::duration<double>(span).count(); };
  if (visited == core::Duration{}) return "no request succeeded";
  if (!last_failure) return fmt::format("no failed request in {:.0f} s", seconds(visited));
  return fmt::format("{:.1f} s of failed requests in {:.0f} s, the last at {:.1f}s", seconds(failed), seconds(visited),
                     seconds(*last_failure));
}

}  // namespace simulator
