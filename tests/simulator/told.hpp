// Parses a scenario from a string and runs it once. Returns the result and the text summary of the run.
#pragma once

#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "simulator/run/run.hpp"
#include "tests/support/paths.hpp"

namespace simulator {

struct Told {
  RunResult result;
  std::string story;

  bool tells(std::string_view text) const { return story.find(text) != std::string::npos; }
  std::size_t times(std::string_view text) const {
    std::size_t out = 0;
    for (auto at = story.find(text); at != std::string::npos; at = story.find(text, at + 1)) ++out;
    return out;
  }
  std::string fallen() const {
    std::string out;
    for (const auto& violation : result.violations) out += violation.invariant + ": " + violation.what + "\n";
    return out;
  }
};

inline Told told(const std::string& text, std::uint64_t seed = 1) {
  const auto scenario = read_scenario(tests::source_dir() + "/scenarios/test.yaml", text);
  EXPECT_TRUE(scenario.has_value()) << scenario.error();
  Told out;
  if (!scenario) return out;
  char* bytes = nullptr;
  std::size_t size = 0;
  std::FILE* const file = open_memstream(&bytes, &size);
  out.result = run_once(*scenario, {.seed = seed, .story = file});
  std::fclose(file);
  out.story.assign(bytes, size);
  std::free(bytes);
  EXPECT_EQ(out.result.error, "");
  return out;
}

}  // namespace simulator
