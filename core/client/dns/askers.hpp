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

class DnsAskers {
 public:
  DnsAskers(const Config& config, const Allocations& allocations);

  struct Asker {
    const model::Allocation* alloc = nullptr;  // null if the sender is not known to be a task
    bool may_resolve = false;                  // names in the cluster's domain
    bool may_forward = false;                  // other names
  };
  Asker identify(const world::DnsQueried& query) const;
  /// Whether the sender may be a task that identify() cannot recognise yet. A container can send a query before its
  /// engine has reported its address.
  bool may_be_new_task(const world::DnsQueried& query) const;
  bool has_started() const { return has_started_; }
  /// Increases whenever a result may have changed.
  std::uint64_t version() const { return version_; }

  using Hooks = parts::Hooks<ClientStarted, AllocChanged, AllocRemoved>;
  void on(Turn& turn, const ClientStarted&);
  void on(Turn&, const AllocChanged& changed) { index(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { index(removed.alloc_id); }

 private:
  void index(const std::string& alloc_id);
  const AllocRunner* owner_of(std::string_view mark) const;
  const AllocRunner* sender_of(const world::DnsQueried& query) const;

  const DnsSettings& settings_;
  const Allocations& allocations_;
  std::vector<base::Subnet> allowed_;
  // A mark identifies an allocation: the bytes of an IP address, or a slash and the name of a cgroup.
  std::map<std::string, std::string, std::less<>> owners_;  // allocation IDs by mark
  std::map<std::string, std::vector<std::string>> marks_;   // by allocation ID
  std::set<std::string> starting_;
  bool has_started_ = false;
  std::uint64_t version_ = 0;
};

}  // namespace core::client
