// The ports, cores and devices that a node's allocations hold. Each is listed once for every holder.
//
// Copies share their value until one of them changes. A port takes four bytes of a sorted array.
#pragma once

#include <cstdint>
#include <string_view>
#include "core/model/compact.hpp"
#include "core/model/resources.hpp"

namespace core::state {

class ExclusiveUse {
 public:
  void add(const model::AllocatedResources& resources) { change(resources, true); }
  /// Ignores what is not held.
  void remove(const model::AllocatedResources& resources) { change(resources, false); }

  /// Whether a held port collides with this one, by the rule of model::collide().
  bool blocks_port(std::string_view address, std::int32_t number, bool shares) const;
  /// Counts a port once for each address and holder.
  std::int64_t port_count() const { return port_count_; }
  bool has_core(std::uint16_t core) const;
  bool has_device(std::string_view id, std::string_view vendor, std::string_view type) const;

  bool operator==(const ExclusiveUse& other) const;

 private:
  struct Lists;
  const Lists& lists() const;
  void change(const model::AllocatedResources& resources, bool adds);

  model::detail::Compact lists_;
  std::int64_t port_count_ = 0;
};

/// Whether the resources include a port, a core or a device.
bool holds_something_exclusive(const model::AllocatedResources& resources);

}  // namespace core::state
