// Owns this client's allocation runners. Forwards events to them, starts waiting allocations, and removes allocations
// that no longer exist on the servers.
//
// A plan may give a new allocation the resources of allocations that it stops. A new allocation therefore waits:
// - until all changes in the servers' allocation list are applied;
// - while that list marks it as waiting for a previous allocation on another node;
// - while its previous allocation, or an allocation that it preempted, still runs here;
// - while another allocation holds one of its ports, cores or devices, or has a conflicting claim on a host volume;
// - while the node lacks the resources for it and some other allocation is stopping.
// Meanwhile it fetches its images and artifacts. In a model::Handover with overlap, it does not wait for the old
// allocation.
//
// An event visits only the allocations that it concerns and those that wait. Runners announce each change with
// AllocChanged, which keeps the timer queue and the indexes up to date.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/alloc/holdings.hpp"
#include "core/client/alloc/shared_cores.hpp"
#include "core/client/deadlines.hpp"
#include "core/client/network/cni_host.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/servers/queries.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/task/dynamic_users.hpp"
#include "core/client/volumes/volumes.hpp"

namespace core::client {

class Allocations {
 public:
  Allocations(const Config& config, Calls& calls, const Store& store, const LocalNode& node, Queries& queries,
              Drivers& drivers, CniHost& cni, const ConsulLink& consul, Volumes& volumes, Devices& devices);

  /// Adds or updates an allocation received from the servers.
  void put(Turn& turn, const model::Allocation& alloc);
  /// Allows the allocations in `list` to start, except those that it marks as waiting. Call this once, after all
  /// changed allocations in the list have been passed to put().
  void admit(Turn& turn, const wire::rpc::NodeAllocs& list);
  /// Removes an allocation that no longer exists on the servers. Kills its tasks, waits until their terminal state is
  /// persisted, deletes the directory and the record, and emits AllocRemoved.
  void remove(Turn& turn, const std::string& id);
  /// Kills all tasks for an agent shutdown and stops accepting allocations.
  void close(Turn& turn);

  using Hooks =
      parts::Hooks<parts::Timer, HostKnown, ClientStarted, NodeIdsInUse, AllocsListed, AllocsPulled, DriverDetected,
                   CniPluginsDetected, VolumesChanged, AllocProgressed, AllocChanged, TaskDataChanged, TasksTold,
                   world::AllocDirMade, world::TaskStarted, world::TaskStartFailed, world::TaskExited,
                   world::TaskAdjusted, world::TaskLost, world::TaskSocketFailed, drivers::Said, drivers::NotStarted,
                   drivers::NetworkHeld, drivers::Prefetched, NameServerMoved>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const NodeIdsInUse&);
  void on(Turn& turn, const AllocsListed&);
  void on(Turn& turn, const AllocsPulled&) { forget_removed(turn); }
  void on(Turn& turn, const DriverDetected&) { advance_all(turn); }
  void on(Turn& turn, const CniPluginsDetected&) { advance_all(turn); }
  void on(Turn& turn, const VolumesChanged& changed);
  void on(Turn& turn, const NameServerMoved&);
  void on(Turn& turn, const AllocProgressed& progressed);
  void on(Turn& turn, const AllocChanged& changed);
  void on(Turn& turn, const TaskDataChanged& changed);
  void on(Turn& turn, const TasksTold& request);
  void on(Turn& turn, const world::AllocDirMade& made);
  void on(Turn& turn, const world::TaskStarted& started);
  void on(Turn& turn, const world::TaskStartFailed& failed);
  void on(Turn& turn, const world::TaskExited& exited);
  void on(Turn& turn, const world::TaskAdjusted& adjusted);
  void on(Turn& turn, const world::TaskLost& lost);
  void on(Turn& turn, const world::TaskSocketFailed& failed);
  void on(Turn& turn, const drivers::Said& said);
  void on(Turn& turn, const drivers::NotStarted& refused);
  void on(Turn& turn, const drivers::NetworkHeld& held);
  void on(Turn& turn, const drivers::Prefetched& result);
  void wake(Turn& turn);
  Instant deadline() const;

  /// Returns all allocation runners, keyed by allocation ID.
  const std::map<std::string, std::unique_ptr<AllocRunner>>& all() const { return runners_; }
  /// The same without those that have ended and have persisted that.
  const std::map<std::string, AllocRunner*>& active() const { return active_; }
  /// Returns null if the allocation is not on this client.
  AllocRunner* find(const std::string& id) const;
  /// Returns the name of the task's driver, or "" if the task does not exist.
  std::string driver_of(const world::TaskKey& key) const;
  bool is_being_removed(const std::string& id) const { return to_remove_.contains(id); }
  /// True if all allocations have ended and their terminal state is persisted. If `but_system_jobs` is set, system
  /// allocations are ignored unless they have been asked to stop.
  bool have_all_ended(bool but_system_jobs = false) const;
  const StepCounts& step_counts() const { return step_counts_; }

 private:
  void add(const std::string& id, std::unique_ptr<AllocRunner> runner);
  void reindex(AllocRunner& runner);
  void tell_task(Turn& turn, const world::TaskKey& key, const TaskRunner::Event& event);
  void advance_all(Turn& turn);
  void release_if_free(Turn& turn, AllocRunner& runner);
  bool is_blocked(const model::Allocation& alloc, const std::vector<std::string>& predecessors) const;
  bool lacks_room(const model::Allocation& alloc) const;
  std::vector<std::string> predecessors_of(const model::Allocation& alloc) const;
  void forget_removed(Turn& turn);

  std::map<std::string, std::string> host_env_;
  std::string boot_id_;
  SharedCores shared_cores_;
  StepCounts step_counts_;
  DynamicUsers dynamic_users_;
  Facilities facilities_;
  Calls::Owner calls_;
  std::map<std::string, std::unique_ptr<AllocRunner>> runners_;
  std::map<std::string, AllocRunner*> active_;
  std::map<std::string, AllocRunner*> waiting_;
  Deadlines deadlines_;
  Holdings holdings_;
  std::set<std::string> to_remove_;
  std::set<std::string> admitted_;   // waiting allocations that may start, according to the servers
  std::set<std::string> held_back_;  // allocations that must wait for a previous allocation on another node
  bool is_closed_ = false;
};

}  // namespace core::client
