// One allocation on this node: its directory, its tasks and how they hang together (client-internals.md §5, §6).
//
// Invariants: what alloc() tells is told to the servers only once durable(); an allocation that is to stop has its
// tasks killed, leader first, sidecars last; poststop tasks run when all others have ended.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "core/client/client.hpp"
#include "core/client/network/alloc_network.hpp"
#include "core/client/network/cni_host.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/services/health.hpp"
#include "core/client/store.hpp"
#include "core/client/task/preparation.hpp"
#include "core/client/task/task_runner.hpp"

namespace core::client {

/// What one event of the client hands down to whoever deals with it.
struct Turn {
  Now now;
  world::Effects& out;
  Rng& rng;
  const Config& config;
  const model::Node& node;
  Store& store;
  DriverSet& drivers;
  WorkNumbers& work;
  Catalogue& catalogue;
  consul::Questions* consul;  // null: there is no Consul
  const std::map<std::string, std::string>& host_env;
  CniHost& cni;
  StepCounts& step_counts;
  Volumes& volumes;
};

class AllocRunner {
 public:
  /// An allocation as the servers placed it; or, when the agent was restarted, with its tasks as `stored` (empty when
  /// they were not found: they then wait for the servers' word all the same).
  AllocRunner(Turn& turn, model::Allocation alloc, const StoredTasks* stored);

  /// A newer word of the servers. What the client knows better (how its tasks are) stays.
  void update(Turn& turn, model::Allocation newer);
  /// The servers do not know it any more, or the agent ends and takes its tasks along: all tasks are killed.
  void destroy(Turn& turn);
  void servers_contacted(Turn& turn);
  void dir_made(Turn& turn, const std::string& error);
  void task_event(Turn& turn, const std::string& task, const TaskRunner::Event& event);
  /// The host has done a piece of work for a task.
  void work_done(Turn& turn, const std::string& task, const WorkAnswer& answer);
  /// Volumes of the node have changed, perhaps its own. False: that is nothing to this allocation.
  bool volumes_changed(Turn& turn, bool are_its_own);
  void network_held(Turn& turn, const drivers::NetworkHeld& held);
  /// An operator's word to a task, or to all that run: a signal, or without one to start again.
  void told(Turn& turn, const std::string& task, const std::string& signal);
  /// An operator wants all to begin again: tasks that have ended, too, in their order.
  void begin_again(Turn& turn);
  /// The checks of its services that are to run now.
  std::vector<Check> checks(const model::Node& node, const Config& config) const;
  /// A check has failed too often: the task starts again as its restart policy allows, or all that run where it is
  /// empty.
  void check_failed(Turn& turn, const std::string& task, const std::string& check);
  void set_health(Turn& turn, const Health::Verdict& verdict);
  /// Calls `offer` for each task that runs, and for the group, with their services and whose these are.
  using Offer = std::function<void(const TaskPlace&, const std::vector<model::Service>&, const std::string& workload)>;
  void each_offer(const model::Node& node, const Config& config, const Offer& offer) const;
  /// Null when there is none of that name.
  const model::Task* task(const std::string& name) const {
    return group_ == nullptr ? nullptr : group_->find_task(name);
  }
  /// Nothing starts while others on this node have to end first. `previous` has the data that this one takes over where
  /// its disk is sticky or migrates; empty: none.
  void hold_back(Turn& turn, bool held, const std::string& previous, bool previous_is_here);
  bool is_held_back() const { return held_back_; }
  bool has_folder() const { return dir_made_; }
  /// It was removed to make room. Only that of one which has ended, and whose data nobody takes over.
  bool lost_folder() const { return folder_lost_; }
  void lose_folder() { folder_lost_ = true; }
  bool may_lose_folder() const;
  WallTime ended_at() const;
  /// Its folder goes, and with it all that the drivers have kept of its tasks.
  void forget(Turn& turn);
  /// The batch of `token` is done. False: it was none of this allocation's.
  bool disk_done(Turn& turn, world::DiskToken token, const std::string& error);
  void wake(Turn& turn);
  /// All its drivers have told what they can do here.
  bool knows_drivers(const DriverSet& drivers) const;
  Instant deadline() const;

  const model::Allocation& alloc() const { return alloc_; }
  AllocCounts counts() const;
  /// How long after the last word with the servers its tasks may run; nothing: as long as they like.
  std::optional<Duration> may_run_alone() const;
  /// No task runs, and none will; nor has it a network any more.
  bool ended() const { return tasks_ended() && (!network_ || network_->is_gone()); }
  /// All that alloc() tells is on the disk.
  bool durable() const { return !write_ && !needs_write_ && retry_write_at_ == Instant::never(); }
  /// What servers are told of it: without what they know already.
  model::Allocation report(const model::Node& node, const Config& config) const;

 private:
  struct Task {
    const model::Task* spec;
    TaskRunner runner;
    Preparation preparation = {};
    std::optional<Prepared> prepared = {};  // once the steps have begun in this life of the agent
    bool unsaved = false;                   // Persist was asked for after the write under way began
    bool waits_for_network = false;         // to be prepared
  };

  void make_tasks(Turn& turn);
  void begin(Turn& turn, const StoredTasks* stored);
  void refuse(Turn& turn, std::string why);
  void feed(Turn& turn, const std::string& name, Task& task, const TaskRunner::Event& event);
  void carry_out(Turn& turn, const std::string& name, Task& task, const TaskRunner::Effects& effects);
  // alloc_tasks.cpp: what a task wants done
  void tell(Turn& turn, const std::string& name, Task& task, const TaskRunner::Effect& effect);
  void log(Turn& turn, const std::string& name, world::LogLevel level, std::string message,
           std::vector<world::LogField> fields) const;
  TaskPlace place_of(const Turn& turn, const Task& task) const;
  void prepare(Turn& turn, const std::string& name, Task& task);
  /// An answer for the steps, or null: something has come due.
  void go_on_preparing(Turn& turn, const std::string& name, Task& task, const WorkAnswer* answer);
  void steps_hear_of_start(Turn& turn, const std::string& name, Task& task);
  template <class Do>
  void with_steps(Turn& turn, const std::string& name, Task& task, Do what);
  void start(Turn& turn, const std::string& name, Task& task);
  /// Kills, starts and sums up until nothing more follows from how the tasks are; then writes.
  void settle(Turn& turn);
  bool kill_what_must_end(Turn& turn);
  bool kill_stage(Turn& turn);
  bool delay_of_group_is_over(const Turn& turn);
  bool has_run_too_long(const Turn& turn);
  bool start_what_may(Turn& turn);
  bool may_start(const Task& task) const;
  void sum_up();
  void make_dir(Turn& turn);
  /// The folders are there, with what is to be in them; or why they are not.
  void set_up(Turn& turn, const std::string& error);
  // alloc_data.cpp
  bool wants_data_of_another_node() const;
  void migrate(Turn& turn);
  void migrated(Turn& turn, const world::ProgramRan& ran);
  void stop_migrating(Turn& turn);
  // alloc_networking.cpp
  const model::NetworkResource* own_network() const;
  void find_network(Turn& turn, const StoredTasks* stored);
  bool has_task_of_host() const;
  bool none_runs() const;
  void settle_holder(Turn& turn);
  bool settle_network(Turn& turn);
  void make_network(Turn& turn);
  bool fail_setup(Turn& turn, const std::string& why);
  /// Why nobody could reach a service of the group. Nothing, once a task has started.
  std::optional<std::string> service_without_address(const Turn& turn) const;
  std::string hostname(const TaskEnv& env) const;
  void keep_health(model::Allocation& newer) const;  // alloc_checks.cpp
  void write(Turn& turn);
  void tell_persisted(Turn& turn);
  bool any_started() const;
  bool tasks_ended() const;
  std::vector<model::ServiceInstance> services(const model::Node& node, const Config& config) const;
  TaskRunner::Config runner_config(const Turn& turn, const model::Task& task) const;

  model::Allocation alloc_;
  const model::TaskGroup* group_ = nullptr;  // within alloc_.job
  std::map<std::string, Task> tasks_;
  std::unique_ptr<AllocNetwork> network_;  // where it has one of its own
  bool network_unsaved_ = false;           // it changed after the write under way began
  bool dir_made_ = false;
  bool dir_asked_ = false;
  bool folder_lost_ = false;
  bool known_on_disk_ = false;
  bool held_back_ = false;
  std::string previous_;                       // the allocation whose data this one takes over
  std::string data_from_;                      // the same if it is on this node, and its folders can be moved
  std::optional<world::WorkToken> migration_;  // data comes from another node
  Instant kill_at_ = Instant::never();         // when the group's shutdown delay is over
  Instant overdue_at_ = Instant::never();      // when it will have run for as long as its group allows
  bool overdue_ = false;                       // it has, and is killed for it
  bool killing_ = false;                       // all but poststop tasks
  bool destroying_ = false;                    // those too
  bool refused_ = false;                       // it is not run at all
  bool forgotten_ = false;                     // the drivers keep nothing of it any more
  bool needs_write_ = false;
  bool alloc_unsaved_ = true;
  std::optional<world::DiskToken> write_;  // under way
  Instant retry_write_at_ = Instant::never();
};

}  // namespace core::client
