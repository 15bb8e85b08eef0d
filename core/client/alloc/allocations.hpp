// The allocations that this client holds. It passes events on to their runners, decides when one that waits may begin,
// and forgets those that the servers do not know any more.
//
// A plan may give an allocation the room of those that it stops. So a new allocation waits:
// - until all changes of the servers' list have been taken up, and the list names no predecessor on another node;
// - while its predecessor, or one that it preempted, still runs here;
// - while another has one of its ports or cores, or writes to one of its host volumes;
// - while it does not fit the node beside those that run, and some of them are ending.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/alloc/shared_cores.hpp"
#include "core/client/network/cni_host.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/servers/queries.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/volumes/volumes.hpp"

namespace core::client {

class Allocations {
 public:
  Allocations(const Config& config, Calls& calls, const Store& store, const LocalNode& node, Queries& queries,
              Drivers& drivers, CniHost& cni, const ConsulLink& consul, Volumes& volumes);

  /// The servers have placed it here, or have another version of it.
  void put(Turn& turn, const model::Allocation& alloc);
  /// All that this list tells of has been put(). Those that it does not name as waiting may begin.
  void admit(Turn& turn, const wire::rpc::NodeAllocs& list);
  /// The servers do not know it. Its tasks are killed; when their end is on the disk, its folder and its record go, and
  /// AllocRemoved is told.
  void remove(Turn& turn, const std::string& id);
  /// The agent ends and takes its tasks along: all are killed, and no allocation is added any more.
  void close(Turn& turn);

  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const NodeIdsInUse&);
  void on(Turn& turn, const AllocsListed&);
  void on(Turn& turn, const AllocsPulled&) { forget_removed(turn); }
  void on(Turn& turn, const DriverDetected&) { advance_all(turn); }
  void on(Turn& turn, const CniPluginsDetected&) { advance_all(turn); }
  void on(Turn& turn, const VolumesChanged& changed);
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
  void wake(Turn& turn);
  Instant deadline() const;

  /// By ID.
  const std::map<std::string, std::unique_ptr<AllocRunner>>& all() const { return runners_; }
  /// Null: it is not held.
  AllocRunner* find(const std::string& id) const;
  /// Empty: there is no such task.
  std::string driver_of(const world::TaskKey& key) const;
  bool is_being_removed(const std::string& id) const { return to_remove_.contains(id); }
  /// And that is on the disk.
  bool have_all_ended(bool but_system_jobs = false) const;
  const StepCounts& step_counts() const { return step_counts_; }

 private:
  void tell_task(Turn& turn, const world::TaskKey& key, const TaskRunner::Event& event);
  void advance_all(Turn& turn);
  void release_if_free(Turn& turn, AllocRunner& runner);
  bool lacks_room(const model::Allocation& alloc) const;
  std::vector<std::string> predecessors_of(const model::Allocation& alloc) const;
  void forget_removed(Turn& turn);

  std::map<std::string, std::string> host_env_;
  std::string boot_id_;
  SharedCores shared_cores_;
  StepCounts step_counts_;
  Facilities facilities_;
  Calls::Owner calls_;
  std::map<std::string, std::unique_ptr<AllocRunner>> runners_;
  std::set<std::string> to_remove_;
  std::set<std::string> admitted_;   // of those that wait: by the last list
  std::set<std::string> held_back_;  // by the last list, for a predecessor on another node
  bool is_closed_ = false;
};

}  // namespace core::client
