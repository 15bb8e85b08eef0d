// Compares the search for an assignment with trying every one.
#include "core/scheduler/device_matching.hpp"

#include <gtest/gtest.h>

#include <bit>
#include <map>
#include <set>

#include "core/base/rng.hpp"

namespace {
using core::scheduler::DeviceDemand;
using core::scheduler::DeviceOption;
using core::scheduler::match_devices;

constexpr std::uint32_t devices_a_group = 3;
constexpr std::uint32_t groups = 3;

std::int64_t draw(core::Rng& rng, std::int64_t least, std::int64_t most) { return rng.between(least, most); }

std::vector<DeviceDemand> random_demands(core::Rng& rng, bool weighs_single_devices) {
  std::vector<DeviceDemand> demands(static_cast<std::size_t>(draw(rng, 1, 5)));
  for (DeviceDemand& demand : demands) {
    demand.count = rng.chance(0.6) ? 1 : static_cast<std::uint64_t>(draw(rng, 2, 3));
    for (std::uint32_t group = 0; group < groups; ++group) {
      if (rng.chance(0.3)) continue;
      DeviceOption& option = demand.options.emplace_back(DeviceOption{group, {}});
      const std::int64_t weight = rng.chance(0.5) ? 0 : draw(rng, -3, 3);
      for (std::uint32_t device = 0; device < devices_a_group; ++device)
        if (rng.chance(0.7))
          option.candidates.push_back(
              {group * devices_a_group + device, weighs_single_devices ? draw(rng, -3, 3) : weight});
    }
  }
  return demands;
}

// The highest weight of any assignment of the demands from `first` on, with the devices in `used` taken.
std::optional<double> brute_force(const std::vector<DeviceDemand>& demands, std::size_t first, unsigned used) {
  if (first == demands.size()) return 0;
  std::optional<double> best;
  const DeviceDemand& demand = demands[first];
  for (const DeviceOption& option : demand.options)
    for (unsigned subset = 0; subset < 1U << option.candidates.size(); ++subset) {
      if (std::cmp_not_equal(std::popcount(subset), demand.count)) continue;
      unsigned taken = 0;
      double weight = 0;
      for (std::size_t i = 0; i < option.candidates.size(); ++i) {
        if ((subset >> i & 1U) == 0) continue;
        taken |= 1U << option.candidates[i].device;
        weight += static_cast<double>(option.candidates[i].weight) / static_cast<double>(demand.count);
      }
      const auto rest = (taken & used) == 0 ? brute_force(demands, first + 1, used | taken) : std::nullopt;
      if (rest && (!best || weight + *rest > *best)) best = weight + *rest;
    }
  return best;
}

void expect_valid(const std::vector<DeviceDemand>& demands, const core::scheduler::DeviceMatch& match) {
  ASSERT_EQ(match.shares.size(), demands.size());
  std::set<std::uint32_t> given;
  for (std::size_t i = 0; i < demands.size(); ++i) {
    const auto option = std::ranges::find(demands[i].options, match.shares[i].group, &DeviceOption::group);
    ASSERT_NE(option, demands[i].options.end());
    EXPECT_EQ(match.shares[i].devices.size(), demands[i].count);
    for (const std::uint32_t device : match.shares[i].devices) {
      EXPECT_TRUE(given.insert(device).second);
      EXPECT_EQ(std::ranges::count(option->candidates, device, &core::scheduler::DeviceCandidate::device), 1);
    }
  }
}

TEST(DeviceMatching, AgreesWithBruteForce) {
  std::map<bool, int> outcomes;
  for (std::uint64_t seed = 1; seed <= 4000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    core::Rng rng(seed);
    const bool weighs_single_devices = seed % 2 == 0;
    const std::vector<DeviceDemand> demands = random_demands(rng, weighs_single_devices);
    const auto best = brute_force(demands, 0, 0);
    const auto match = match_devices(demands, std::size_t{groups} * devices_a_group);
    ASSERT_EQ(match.has_value(), best.has_value());
    ++outcomes[best.has_value()];
    if (!match) continue;
    expect_valid(demands, *match);
    // Requests that compete for single devices of one group are served in turn.
    if (!weighs_single_devices || demands.size() == 1) {
      EXPECT_NEAR(match->weight, *best, 1e-9);
    }
  }
  EXPECT_GT(outcomes[true], 500);
  EXPECT_GT(outcomes[false], 500);
}

std::vector<DeviceDemand> equal_demands(std::size_t demands, std::uint64_t count, std::uint32_t all,
                                        std::uint32_t each) {
  DeviceDemand demand{count, {}};
  for (std::uint32_t device = 0; device < all; ++device) {
    if (device % each == 0) demand.options.push_back({device / each, {}});
    demand.options.back().candidates.push_back({device, 0});
  }
  std::vector<DeviceDemand> out(demands, demand);
  return out;
}

// Without the limit this would try 30! orders.
TEST(DeviceMatching, GivesUpOnAHopelessSearch) { EXPECT_FALSE(match_devices(equal_demands(31, 2, 90, 3), 90)); }

TEST(DeviceMatching, ServesManyRequestsWithinItsLimit) {
  const auto demands = equal_demands(200, 5, 1000, 10);
  const auto match = match_devices(demands, 1000);
  ASSERT_TRUE(match);
  expect_valid(demands, *match);
}

}  // namespace
