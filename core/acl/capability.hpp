// Defines the capabilities that a policy can grant. An unknown name in a string literal is a compile error; at run
// time, `find` returns no result for it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace core::acl {

/// The capability names for each kind of rule. Each table starts with "deny".
inline constexpr auto namespace_capabilities = std::to_array<std::string_view>({
    "deny",
    "list-jobs",
    "parse-job",
    "read-job",
    "submit-job",
    "register-job",
    "revert-job",
    "deregister-job",
    "purge-job",
    "evaluate-job",
    "plan-job",
    "tag-job-version",
    "stable-job",
    "dispatch-job",
    "force-periodic-job",
    "scale-job",
    "read-job-scaling",
    "list-scaling-policies",
    "read-scaling-policy",
    "submit-recommendation",
    "fail-deployment",
    "pause-deployment",
    "promote-deployment",
    "unblock-deployment",
    "cancel-deployment",
    "set-alloc-health-deployment",
    "read-logs",
    "read-fs",
    "alloc-exec",
    "alloc-node-exec",
    "alloc-lifecycle",
    "gc-allocation",
    "pause-allocation",
    "delete-service-registration",
    "csi-register-plugin",
    "csi-write-volume",
    "csi-read-volume",
    "csi-list-volume",
    "csi-mount-volume",
    "host-volume-create",
    "host-volume-register",
    "host-volume-read",
    "host-volume-write",
    "host-volume-delete",
    "sentinel-override",
});
inline constexpr auto node_pool_capabilities = std::to_array<std::string_view>({"deny", "delete", "read", "write"});
inline constexpr auto host_volume_capabilities =
    std::to_array<std::string_view>({"deny", "mount-readonly", "mount-readwrite"});
inline constexpr auto variable_capabilities =
    std::to_array<std::string_view>({"deny", "list", "read", "write", "destroy"});
inline constexpr auto operator_capabilities = std::to_array<std::string_view>(
    {"deny", "snapshot-save", "license-read", "keyring-rotate", "keyring-read", "keyring-delete", "read", "write"});
/// The number of operator capabilities that a policy can list by name. The last two, "read" and "write", can only be
/// granted through `policy = "..."`.
inline constexpr std::size_t written_operator_capabilities = operator_capabilities.size() - 2;
inline constexpr auto sentinel_capabilities =
    std::to_array<std::string_view>({"deny", "sentinel-read", "sentinel-submit", "sentinel-delete"});
/// For rules without fine-grained capabilities: agent, node, quota and plugin.
inline constexpr auto general_capabilities = std::to_array<std::string_view>({"deny", "list", "read", "write"});

/// A capability from one of the tables above. Construct it from a literal, or use `find` at run time.
template <const auto& names>
class Capability {
 public:
  consteval Capability(const char* name) : place_(place_of(name)) {
    if (place_ == 0 || place_ == names.size()) no_such_capability();
  }
  static constexpr std::optional<Capability> find(std::string_view name) {
    const std::size_t place = place_of(name);
    return place == names.size() ? std::nullopt : std::optional(Capability(place));
  }
  constexpr std::string_view name() const { return names[place_]; }
  constexpr std::uint64_t bit() const { return std::uint64_t{1} << place_; }

  friend constexpr bool operator==(Capability, Capability) = default;

 private:
  static_assert(names.size() < 64);
  explicit constexpr Capability(std::size_t place) : place_(static_cast<std::uint8_t>(place)) {}
  static constexpr std::size_t place_of(std::string_view name) {
    std::size_t place = 0;
    while (place < names.size() && names[place] != name) ++place;
    return place;
  }
  // Not constexpr, so that using an unknown name or "deny" is a compile error.
  static void no_such_capability() {}

  std::uint8_t place_;
};

using NamespaceCapability = Capability<namespace_capabilities>;
using NodePoolCapability = Capability<node_pool_capabilities>;
using HostVolumeCapability = Capability<host_volume_capabilities>;
using VariableCapability = Capability<variable_capabilities>;
using OperatorCapability = Capability<operator_capabilities>;
using GeneralCapability = Capability<general_capabilities>;

/// The capabilities granted on one resource, used as in `rights.in_namespace("default").may("read-job")`. Adding "deny"
/// overrides every other capability.
template <class C>
class Allowed {
 public:
  static constexpr Allowed everything() { return Allowed(~denied); }

  constexpr bool may(C capability) const { return (bits_ & capability.bit()) != 0; }
  constexpr bool may_anything() const { return (bits_ & ~denied) != 0; }

  constexpr void add(C capability) {
    if (bits_ != denied) bits_ = capability.bit() == denied ? denied : bits_ | capability.bit();
  }
  /// Returns the union of both sets, ignoring a deny in either.
  constexpr Allowed operator|(Allowed other) const { return Allowed((bits_ | other.bits_) & ~denied); }

  friend constexpr bool operator==(Allowed, Allowed) = default;
  constexpr Allowed() = default;

 private:
  static constexpr std::uint64_t denied = 1;  // the bit of "deny"
  explicit constexpr Allowed(std::uint64_t bits) : bits_(bits) {}

  std::uint64_t bits_ = 0;
};

}  // namespace core::acl
