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

// Returns the days that the day-of-week field matches, as digits. Sunday is 0.
std::string weekdays_of(const std::string& field) {
  constexpr std::int64_t day_length = 86400;
  constexpr std::int64_t sunday = 1'798'934'400;  // 3 January 2027
  std::string out;
  for (int day = 0; day < 7; ++day) {
    const std::int64_t midnight = sunday + day * day_length;
    if (next_of("UTC", "0 0 * * " + field, midnight - 1) == std::to_string(midnight)) out += std::to_string(day);
  }
  return out;
}

TEST(Cron, TakesSundayAtEitherEndOfARange) {
  // As in Nomad, "sun-sun" is the whole week.
  for (const char* const field : {"0-0", "sun-sun", "0-7"}) EXPECT_EQ(weekdays_of(field), "0123456") << field;
  EXPECT_EQ(weekdays_of("fri-sun"), "056");
  EXPECT_EQ(weekdays_of("7-2"), "012");
}

TEST(Cron, EndsAnOpenRangeOfWeekdaysWithSaturday) {
  EXPECT_EQ(weekdays_of("mon/2"), "135");
  EXPECT_EQ(weekdays_of("*/2"), "0246");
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
