#include "core/cron/cron.hpp"

#include <fstream>
#include <sstream>
#include <string>

#include <gtest/gtest.h>

#include "tests/support/paths.hpp"

namespace {

using core::cron::Cron;
using core::cron::Zone;

std::string next_of(const std::string& zone, const std::string& expression, std::int64_t after) {
  const auto found = Zone::find(zone);
  const auto cron = Cron::parse(expression);
  if (!found || !cron) return "error";
  const auto next = cron->next(after, *found);
  return next ? std::to_string(*next) : "none";
}

TEST(Cron, HasTheTimesThatNomadHas) {
  std::ifstream file(tests::source_dir() + "/tests/core/cron/next.txt");
  int lines = 0;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with('#')) continue;
    std::istringstream parts(line);
    std::string zone, expression, after, next;
    std::getline(parts, zone, '|');
    std::getline(parts, expression, '|');
    std::getline(parts, after, '|');
    std::getline(parts, next);
    EXPECT_EQ(next_of(zone, expression, std::stoll(after)), next) << line;
    ++lines;
  }
  EXPECT_GT(lines, 90);
}

TEST(Cron, SaysWhatIsWrong) {
  for (const char* const wrong : {"", "* * *", "60 * * * *", "* 24 * * *", "* * 0 * *", "* * * 13 *", "* * * * 8",
                                  "5-1 * * * *", "*/0 * * * *", "@fortnightly", "a b c d e", "* * * * * * * *"}) {
    const auto parsed = Cron::parse(wrong);
    ASSERT_FALSE(parsed.has_value()) << wrong;
    EXPECT_FALSE(parsed.error().empty()) << wrong;
  }
}

TEST(Cron, EndsWhereNoDayFits) {
  EXPECT_EQ(next_of("UTC", "0 0 30 2 *", 1'800'000'000), "none");
  EXPECT_EQ(next_of("UTC", "0 0 1 1 * 2020", 1'800'000'000), "none");
}

TEST(Zone, IsThatOfAPlaceOrNone) {
  EXPECT_EQ(Zone::find("Europe/Berlin")->offset_at(1'782'000'000), 7200);  // June 2026
  EXPECT_EQ(Zone::find("Europe/Berlin")->offset_at(1'797'000'000), 3600);  // December
  EXPECT_EQ(Zone::find("")->offset_at(1'797'000'000), 0);
  EXPECT_FALSE(Zone::find("Europe/Atlantis"));
}

}  // namespace
