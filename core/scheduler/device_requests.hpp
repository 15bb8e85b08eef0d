// The `device` blocks of a group's tasks, compiled once and tried on many nodes.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/model/job.hpp"
#include "core/model/node.hpp"
#include "core/scheduler/device_matching.hpp"
#include "core/scheduler/device_rule.hpp"
#include "core/scheduler/holdings.hpp"

namespace core::scheduler {

/// Keys of AllocMetric, in Nomad's words.
inline constexpr std::string_view missing_devices = "missing devices";
inline constexpr std::string_view devices_in_use = "devices: no devices match request";
inline constexpr std::string_view zero_devices = "devices: invalid request of zero devices";

/// The devices that a group would get on one node.
struct DeviceOffer {
  std::vector<std::pair<std::string_view, model::AllocatedDevice>> by_task;  // one for each block, in the job's order
  double score = 0;                                                          // from the affinities; -1 to 1
};

class DeviceRequests {
 public:
  /// The group must outlive this object and its offers.
  explicit DeviceRequests(const model::TaskGroup& group);

  bool empty() const { return requests_.empty(); }
  bool has_affinities() const { return affinity_weights_ != 0; }

  /// Whether the node's healthy devices would suffice if none were in use.
  bool fit(const model::Node& node) const;
  /// Chooses healthy devices that `holdings` does not hold, or returns the exhausted dimension. The same arguments give
  /// the same devices.
  std::expected<DeviceOffer, std::string_view> offer(const model::Node& node, const Holdings& holdings) const;

 private:
  struct Request {
    std::string_view task;
    const model::RequestedDevice* block = nullptr;
    std::vector<DeviceRule> constraints{};
    std::vector<std::pair<DeviceRule, std::int32_t>> affinities{};  // with their weights
  };
  struct Unused;

  static DeviceOption option_in(const Request& request, const Unused& unused, std::uint32_t group);
  std::optional<DeviceMatch> match(const Unused& unused) const;

  std::vector<Request> requests_;
  std::int64_t affinity_weights_ = 0;
};

/// How many devices the group's tasks request, at most the largest `std::int32_t` for each block.
std::int64_t devices_requested(const model::TaskGroup& group);

}  // namespace core::scheduler
