// One task of an allocation: its life (task_runner.hpp), joined to the steps of its start (preparation.hpp) and to its
// driver. It carries out what the TaskRunner asks for, except for writing to the disk: the allocation's runner looks at
// has_changes() and says when they are stored.
#pragma once

#include <optional>
#include <string>

#include "core/client/network/group_network.hpp"
#include "core/client/task/placement.hpp"
#include "core/client/task/preparation.hpp"
#include "core/client/task/task_runner.hpp"

namespace core::client {

class Task final : StepHost {
 public:
  /// `stored` is empty for a new task. With `waits_for_servers` it does not start before ServersContacted.
  Task(Turn& turn, const Facilities& facilities, const Placement& placement, const GroupNetwork& network,
       const model::Task& spec, const StoredTask& stored, bool waits_for_servers);

  void feed(Turn& turn, const TaskRunner::Event& event);
  /// Adds an event to the task's history.
  void note(Turn& turn, model::TaskEvent event) { feed(turn, TaskRunner::Noted{std::move(event)}); }
  void signal(Turn& turn, const std::string& signal, model::TaskEvent why);
  /// The placement has a newer job, with this task in it.
  void update(const model::Task& spec);
  void input_changed(Turn& turn, StepInput input);
  /// Only while the allocation's folder is whole. If it waits_to_prepare(), and network and driver can take it, its
  /// steps begin. False: nothing has changed.
  bool prepare_if_possible(Turn& turn);
  /// What its steps have put into its folder is gone.
  void forget_files() { preparation_.forget_stored(); }
  /// If it runs without cores of its own, it is moved to the shared ones.
  void follow_shared_cores(Turn& turn);
  /// It will not run again, and that is on the disk: its driver may remove what it has kept.
  void release_driver(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const;

  /// Since the last mark_saved().
  bool has_changes() const { return has_changes_; }
  StoredTask stored() const;
  /// stored() is on its way to the disk.
  void mark_saved() { has_changes_ = false; }

  const model::Task& spec() const { return *spec_; }
  const TaskRunner& runner() const { return runner_; }
  bool is_dead() const { return runner_.dead(); }
  bool is_running() const { return runner_.state().state == model::TaskRunState::running; }
  /// It has no process, and is not about to get one.
  bool is_idle() const { return runner_.dead() || runner_.waiting() || runner_.rests() || waits_to_prepare_; }
  bool waits_to_prepare() const { return waits_to_prepare_; }
  /// With all that its steps and its driver have added: what its services and checks are interpolated with.
  TaskPlace place() const;
  /// For the output of a check.
  std::string without_secrets(std::string text) const;

 private:
  void enter(Turn& turn, Work work) override;
  void with_steps(Turn& turn, Work work);
  void carry_out(Turn& turn, const TaskRunner::Effects& effects);
  void follow_wait(Turn& turn);
  bool waits_for_driver() const;
  bool was_interrupted(const TaskRunner::Exited& exited) const;
  world::TaskLimits limits() const;
  world::TaskStop stop() const;
  world::TaskKey key() const { return {placement_.alloc.id, spec_->name}; }
  void log(Turn& turn, std::string message, std::vector<world::LogField> fields) const;

  void carry_out(Turn&, const TaskRunner::Persist&) { has_changes_ = true; }
  void carry_out(Turn& turn, const TaskRunner::Prepare&);
  void carry_out(Turn& turn, const TaskRunner::StopPreparing&);
  void carry_out(Turn& turn, const TaskRunner::Start&);
  void carry_out(Turn& turn, const TaskRunner::Recover& recover);
  void carry_out(Turn& turn, const TaskRunner::SendSignal& send_signal);
  void carry_out(Turn& turn, const TaskRunner::KillNow&);
  void carry_out(Turn& turn, const TaskRunner::Emitted& emitted);
  void carry_out(Turn& turn, const TaskRunner::Restarting& restarting);
  void carry_out(Turn& turn, const TaskRunner::NotRestarting& not_restarting);
  void act_on(Turn& turn, StepNews& news);

  const Facilities& facilities_;
  const Placement& placement_;
  const GroupNetwork& network_;
  const model::Task* spec_;  // within the placement
  TaskRunner runner_;
  Preparation preparation_;
  SecretFilter secrets_;
  std::optional<Prepared> prepared_;             // what the steps have made of this run
  Variables remembered_;                         // TaskPlace::remembered
  world::TaskHandle handle_;                     // of its last run
  Instant serve_unfound_at_ = Instant::never();  // from then on it is taken to run, until its driver knows
  bool waits_to_prepare_ = false;                // before its steps begin
  std::optional<Instant> driver_awaited_until_;  // for this start; never(): the time is over
  std::optional<std::string> shared_cores_;      // that this run has; nothing: an earlier life of the agent knew
  bool has_changes_ = false;
  TaskRunner::Awaited awaited_ = TaskRunner::Awaited::nothing;
  std::optional<PendingEvent> pending_;  // tells operators of `awaited_`
};

}  // namespace core::client
