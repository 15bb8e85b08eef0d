// What allocations hold of a node that does not add up: host ports, whole CPU cores and devices.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/model/host_ports.hpp"
#include "core/model/job.hpp"
#include "core/model/node.hpp"
#include "core/state/exclusive_use.hpp"

namespace core::scheduler {

/// "22,80,8500-8600" as inclusive ranges. What cannot be read is left out: the client has validated it.
std::vector<std::pair<std::int32_t, std::int32_t>> parse_port_ranges(std::string_view text);
inline constexpr std::size_t max_port_ranges = 1024;

/// Megahertz of one core, what `cores = 1` stands for.
std::int64_t mhz_per_core(const model::Node& node);

/// The node must outlive it.
class Holdings {
 public:
  explicit Holdings(const model::Node& node) : Holdings(node, {}) {}
  Holdings(const model::Node& node, state::ExclusiveUse held);

  /// Takes what an allocation holds. Says what was held already: "reserved port collision: 8080", "cores" or
  /// "device oversubscribed".
  std::optional<std::string> add(const model::AllocatedResources& resources);
  /// Releases what was added, or passed to the constructor.
  void remove(const model::AllocatedResources& resources) { held_.remove(resources); }
  bool holds(const model::NodeDeviceGroup& group, std::string_view device_id) const;

  /// Why the group could not get its ports and cores here, as AllocMetric.dimension_exhausted has it
  /// ("network: reserved port collision http=8080"); empty when it can.
  std::optional<std::string> refuses(const model::TaskGroup& group) const;

  /// Completes `resources`, which has the group's tasks, with ports and cores. Only after refuses() was empty.
  /// Dynamic ports are drawn; cores are the lowest free ones.
  void assign(const model::TaskGroup& group, Rng& rng, model::AllocatedResources& resources);

 private:
  std::optional<std::string> collision_of(const model::AllocatedResources& resources) const;
  /// A port that is asked for with `shares` is not held by those that share it, too.
  bool held(std::string_view address, std::int32_t port, bool shares = false) const;
  bool reserved(std::string_view address, std::int32_t port) const;
  /// At least so many are free, on whichever address.
  std::int64_t free_dynamic_ports() const;
  using Wanted = std::set<std::pair<std::int32_t, std::string_view>>;  // static ports, with their addresses
  std::string_view alias_of(std::string_view host_network) const;
  /// The first one.
  std::string_view address_of(std::string_view host_network) const;
  /// The first address of its host network on which the port is free and not in `wanted`; empty: there is none.
  std::string_view free_address_for(const model::Port& port, const Wanted& wanted) const;
  std::vector<std::uint16_t> free_cores() const;
  std::int32_t draw_port(std::string_view address, Rng& rng);
  /// Those of the group's own network are added to `ports`.
  void take_static_ports(const model::TaskGroup& group, std::vector<model::AllocatedPort>& ports);
  /// Draws the dynamic ports.
  model::NetworkResource assign(const model::NetworkResource& ask, Rng& rng, std::vector<model::AllocatedPort>* ports);

  const model::Node* node_;
  using Ranges = std::vector<std::pair<std::int32_t, std::int32_t>>;
  Ranges reserved_;                                         // on all addresses
  std::map<std::string, Ranges, std::less<>> reserved_on_;  // by address: of the host network that has it
  state::ExclusiveUse held_;
  // What assign() has taken is kept apart, so that it does not copy the lists of `held_`.
  std::multimap<std::int32_t, model::HostPort> assigned_ports_;  // by number
  std::set<std::uint16_t> assigned_cores_;
};

/// Does the group ask for ports or cores at all?
bool asks_for_holdings(const model::TaskGroup& group);

}  // namespace core::scheduler
