// Tests TZif parsing with generated and corrupt files, and compares the system's files with the C library.
#include "core/cron/tzif.hpp"

#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "core/cron/cron.hpp"

namespace core::cron {
namespace {

constexpr std::int64_t january_2027 = 1'800'000'000;  // 2027-01-15T08:00:00Z
constexpr std::int64_t hours = 3600;

std::string big_endian_bytes(std::int64_t number, int size) {
  std::string out;
  while (size-- > 0) out += static_cast<char>(number >> (8 * size));
  return out;
}

/// Builds a TZif file. `offsets` must have one more element than `changes`.
std::string tzif(const std::vector<std::int64_t>& changes, const std::vector<std::int64_t>& offsets,
                 const std::string& rule) {
  const auto header = [](std::int64_t times, std::int64_t types) {
    return "TZif2" + std::string(27, '\0') + big_endian_bytes(times, 4) + big_endian_bytes(types, 4) +
           big_endian_bytes(0, 4);
  };
  std::string out = header(0, 1) + std::string(6, '\0') + header(std::ssize(changes), std::ssize(offsets));
  for (const std::int64_t time : changes) out += big_endian_bytes(time, 8);
  for (std::size_t i = 1; i < offsets.size(); ++i) out += static_cast<char>(i);
  for (const std::int64_t offset : offsets) out += big_endian_bytes(offset, 4) + std::string(2, '\0');
  return out + "\n" + rule + "\n";
}

TEST(Tzif, TheMachinesZoneReplacesTheBuiltInOne) {
  TimeZones zones;
  add_zone(zones, "America/Vancouver", tzif({january_2027 - 7000 * hours}, {-8 * hours, -7 * hours}, "MST7"),
           january_2027);
  add_zone(zones, "Asia/Tokyo", tzif({}, {9 * hours}, "JST-9"), january_2027);
  EXPECT_EQ(zones.by_name.size(), 1U) << "what is built in already is not kept";
  const auto noon = Cron::parse("0 12 * * *");
  EXPECT_EQ(noon->next(january_2027, *Zone::find("America/Vancouver")), january_2027 + 12 * hours);
  EXPECT_EQ(noon->next(january_2027, *Zone::find("America/Vancouver", &zones)), january_2027 + 11 * hours);
  EXPECT_TRUE(Zone::find("Asia/Tokyo", &zones));
}

TEST(Tzif, ChangesThatFollowNoRuleAreKept) {
  TimeZones zones;
  const std::int64_t change = january_2027 + 24 * hours;
  add_zone(zones, "New/Place", tzif({change, change + 48 * hours}, {hours, 0, 3 * hours}, "AAA-2BBB,0/0,J365/25"),
           january_2027);
  std::vector<std::int64_t> times{january_2027};
  for (int day = 0; day < 4; ++day)
    times.push_back(Cron::parse("0 12 * * *")->next(times.back(), *Zone::find("New/Place", &zones)).value());
  for (std::int64_t& time : times) time = (time - january_2027) / hours;
  EXPECT_EQ(times, (std::vector<std::int64_t>{0, 3, 28, 52, 73}));
}

TEST(Tzif, ADamagedFileIsRefusedOrGivesAZone) {
  const std::string whole = tzif({january_2027, january_2027 + 5}, {0, hours, 0}, "GMT0BST,M3.5.0/1,M10.5.0");
  ASSERT_TRUE(parse_tzif(whole, january_2027));
  for (std::size_t at = 0; at < whole.size(); ++at) {
    EXPECT_FALSE(parse_tzif(whole.substr(0, at), january_2027)) << at;
    std::string changed = whole;
    changed[at] = '\xFF';
    if (const auto data = parse_tzif(changed, january_2027)) {
      EXPECT_TRUE(Zone::parse(data->rule)) << at;
    }
  }
}

TEST(Tzif, AgreesWithTheCLibraryOnTheMachinesFiles) {
  for (const std::string name :
       {"Africa/Casablanca", "America/Vancouver", "America/Nuuk", "America/Havana", "Asia/Gaza", "Australia/Lord_Howe",
        "Europe/Dublin", "Europe/Berlin", "Asia/Kathmandu"}) {
    std::ifstream file("/usr/share/zoneinfo/" + name, std::ios::binary);
    if (!file) GTEST_SKIP() << "no tzdata";
    const auto data = parse_tzif(std::string(std::istreambuf_iterator<char>(file), {}), january_2027);
    ASSERT_TRUE(data) << name;
    const TimeZones zones{{{name, *data}}};
    const Zone zone = *Zone::find(name, &zones);
    ::setenv("TZ", name.c_str(), 1);
    ::tzset();
    for (std::time_t time = january_2027; time < january_2027 + 20 * 8760 * hours; time += 37 * hours) {
      std::tm local{};
      ASSERT_EQ(zone.offset_at(time), ::localtime_r(&time, &local)->tm_gmtoff) << name << " " << time;
    }
  }
}

}  // namespace
}  // namespace core::cron
