// Finds the allocation that sent a DNS query, and decides what the sender may do.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/subnet.hpp"
#include "core/client/alloc/allocations.hpp"

namespace core::client {

/// The allocation that a mark identifies (world/dns_relay.hpp), and where its resolver settings come from.
struct DnsOwner {
  std::string alloc_id{};
  std::string engine{};                // see resolver_engine()
  std::vector<std::string> options{};  // of the group's `dns` block
  bool may_forward = true;
  std::string namespace_{};
  world::ServiceCaller caller{};
  friend bool operator==(const DnsOwner&, const DnsOwner&) = default;
};

inline constexpr const char* docker_bridge = "docker0";

class DnsAskers {
 public:
  DnsAskers(const Config& config, const Allocations& allocations);

  struct Asker {
    const model::Allocation* alloc = nullptr;  // null if the sender is not known to be a task
    bool may_resolve = false;                  // names in the cluster's domain
    bool may_forward = false;                  // other names
    const DnsOwner* owner = nullptr;
  };
  Asker identify(const world::DnsQueried& query) const;
  /// Whether the sender may be a task that identify() cannot recognise yet. A container can send a query before its
  /// engine has reported its address.
  bool may_be_new_task(const world::DnsQueried& query) const;
  bool has_started() const { return has_started_; }
  /// Increases whenever a result may have changed.
  std::uint64_t version() const { return version_; }
  /// By mark. `owners_version` increases whenever they change.
  const std::map<std::string, DnsOwner>& owners() const { return owners_; }
  const world::Shortcuts& shortcuts() const { return shortcuts_; }
  std::uint64_t owners_version() const { return owners_version_; }

  using Hooks = parts::Hooks<ClientStarted, AllocChanged, AllocRemoved>;
  void on(Turn& turn, const ClientStarted&);
  void on(Turn&, const AllocChanged& changed) { index(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { index(removed.alloc_id); }

 private:
  /// What one allocation adds.
  struct Entries {
    std::map<std::string, DnsOwner> owners;
    world::Shortcuts shortcuts;
    friend bool operator==(const Entries&, const Entries&) = default;
  };
  Entries entries_of(const AllocRunner& runner);
  void index(const std::string& alloc_id);

  const Config& config_;
  const DnsSettings& settings_;
  const Allocations& allocations_;
  std::vector<base::Subnet> allowed_;
  std::map<std::string, DnsOwner> owners_;
  std::uint64_t owners_version_ = 0;
  world::Shortcuts shortcuts_;
  std::map<std::string, Entries> entries_;  // by allocation ID
  std::set<std::string> starting_;
  bool has_started_ = false;
  std::uint64_t version_ = 0;
};

}  // namespace core::client
