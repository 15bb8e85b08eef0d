// Helpers that list the checkout's scenarios and describe a failed run.
#pragma once

#include <string>

#include "simulator/run/run.hpp"
#include "tests/support/paths.hpp"

namespace simulator {

inline std::string scenario_path(const std::string& name) {
  return tests::source_dir() + "/scenarios/" + name + ".yaml";
}

inline std::string why(const RunResult& result) {
  std::string out = result.error;
  for (const auto& violation : result.violations) out += violation.invariant + ": " + violation.what + "\n";
  return out;
}

}  // namespace simulator
