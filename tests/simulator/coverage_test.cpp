#include "simulator/rules/coverage/coverage.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "simulator/run/run.hpp"
#include "tests/simulator/told.hpp"
#include "tests/support/paths.hpp"

namespace simulator::coverage {
namespace {

namespace fs = std::filesystem;

TEST(Coverage, EachPointIsThereOnceAndHasASentenceOfItsOwn) {
  std::set<std::string_view> seen;
  for (const std::string_view point : points) {
    EXPECT_TRUE(seen.insert(point).second) << point;
    EXPECT_EQ(points[find_point(point).value()], point);
  }
  EXPECT_GE(point_count, 40U);
  EXPECT_EQ(find_point("nothing of the kind"), std::nullopt);
}

// A point that no watcher looks for is never reached, and a scenario that required it would fail for ever.
TEST(Coverage, EachPointIsLookedForSomewhere) {
  namespace fs = std::filesystem;
  std::string sources;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(tests::source_dir() + "/simulator")) {
    if (entry.path().extension() != ".cpp") continue;
    std::ifstream in(entry.path());
    sources.append(std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>());
  }
  for (const std::string_view point : points)
    EXPECT_NE(sources.find(fmt::format("\"{}\"", point)), std::string::npos) << point;
}

TEST(Coverage, CountsAndAdds) {
  Coverage a;
  Coverage b;
  a.reached("a leader was elected");
  b.reached("a leader was elected", 2);
  b.reached("a log was cut");
  a.add(b);
  EXPECT_EQ(a.count("a leader was elected"), 3U);
  EXPECT_EQ(a.count("a log was cut"), 1U);
  EXPECT_EQ(a.distinct(), 2U);
}

// Connections are closed, leaders leave in good order and clients, too: nothing went wrong.
TEST(Coverage, WhatSpeaksOfFaultsCountsUnderFaultsOnly) {
  const std::string cluster =
      "cluster: {servers: 3, clients: 3}\nuntil: 60s\nsettle: 3m\n"
      "timeline:\n"
      "  - {at: 8s, run: jobs/fleet.nomad, count: 3}\n"
      "  - {at: 20s, leave: 1 random client}\n"
      "  - {at: 22s, leave: leader, for: 10s}\n";
  const Told calm = told(cluster);
  EXPECT_EQ(calm.fallen(), "");
  for (const std::string_view point : points_of_faults)
    EXPECT_EQ(calm.result.coverage.count_at(find_point(point).value()), 0U) << point;
  const Told faults = told(cluster + "  - {at: 45s, crash: leader, for: 2s}\n");
  EXPECT_EQ(faults.fallen(), "");
  EXPECT_GT(faults.result.coverage.count("a connection broke"), 0U);
  EXPECT_GT(faults.result.coverage.count("a leader died"), 0U);
  EXPECT_GT(faults.result.coverage.count("an entry was committed while there were faults"), 0U);
  EXPECT_LT(faults.result.coverage.count("an entry was committed while there were faults"),
            faults.result.coverage.count("an entry was committed"));
}

// It hears of the others' leader when the cut has ended.
TEST(Coverage, WhatFaultsLeaveBehindCounts) {
  const Told run =
      told("cluster: {servers: 3}\nuntil: 30s\nsettle: 3m\ntimeline: [{at: 15s, partition: leader | rest, for: 5s}]\n");
  EXPECT_GT(run.result.coverage.count("a leader was deposed"), 0U);
}

}  // namespace
}  // namespace simulator::coverage
