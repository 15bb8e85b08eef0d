// Gives each of several requests its own devices, all from one group. It knows devices and groups only by number.
//
// Serving the requests in turn is not enough: the first may take a device that only a later one can use. So the search
// backtracks over each request's group, and within a group it moves earlier requests along augmenting paths.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace core::scheduler {

/// Choosing groups is bin packing, so the search is bounded. It returns the best result found within this many steps.
/// A request that finds enough unused devices costs one step.
inline constexpr std::size_t max_device_matching_steps = 50'000;

struct DeviceCandidate {
  std::uint32_t device = 0;
  std::int64_t weight = 0;  // the sum of the request's affinities that the device satisfies
};

/// The devices of one group that a request may use. No device is listed twice.
struct DeviceOption {
  std::uint32_t group = 0;
  std::vector<DeviceCandidate> candidates;
};

struct DeviceDemand {
  std::uint64_t count = 0;
  std::vector<DeviceOption> options;
};

struct DeviceMatch {
  struct Share {
    std::uint32_t group = 0;
    std::vector<std::uint32_t> devices;  // ascending
  };
  std::vector<Share> shares;  // one for each demand
  double weight = 0;          // the sum over the demands of their devices' mean weight
};

/// Devices are numbered below `devices`, and every count is positive. Prefers a higher weight, then groups with fewer
/// candidates, which leaves large groups to large requests. Returns nullopt if no assignment was found.
std::optional<DeviceMatch> match_devices(std::vector<DeviceDemand> demands, std::size_t devices);

}  // namespace core::scheduler
