// The steps that prepare a task before its driver starts it. Each step has its own file and a row in the ordered list
// in client.cpp.
//
// A step calls the host through its StepCalls and emits exactly one StepDone or StepFailed per begin(). It may then
// keep watching, as templates do, and request a task restart. begin() is called for each run of the task.
//
// There is no separate code path for agent restarts: the step is constructed from its last stored() value. If the task
// is still running and the step is long-lived, begin() is called with `task_runs` set, followed by started().
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/client/calls.hpp"
#include "core/client/counts.hpp"
#include "core/client/servers/catalogue.hpp"
#include "core/client/task/placement.hpp"
#include "core/client/task/secret_filter.hpp"
#include "core/client/task/task_env.hpp"
#include "core/consul/questions.hpp"

namespace core::client {

class ConsulTokens;

struct StepDone {};
struct StepFailed {
  model::TaskEvent event;
  bool recoverable = false;
};
/// Adds a task event.
struct StepNoted {
  model::TaskEvent event;
};
/// Requests a restart, because an input of the running task has changed.
struct RestartWanted {
  model::TaskEvent event;
  bool by_policy = false;  // the restart counts as a failure
};
/// Asks the leader for a turn to restart (model::RestartTurn). The request ends with the task's run, or with a
/// `max_parallel` of 0.
struct RestartTurnWanted {
  std::int32_t max_parallel = 0;
};
struct SignalWanted {
  std::string signal;
  model::TaskEvent event;
};
/// Requests that the task be killed and marked as failed.
struct FailWanted {
  model::TaskEvent event;
};
/// Requests that a program run inside the task. Its token comes from StepCalls::open.
struct RunWanted {
  world::RunProgram program;
};
/// The step changed the credentials in Prepared. All steps are notified with StepInput::credentials.
struct CredentialsChanged {};
using StepNews = std::variant<StepDone, StepFailed, StepNoted, RestartWanted, SignalWanted, FailWanted, RunWanted,
                              CredentialsChanged, RestartTurnWanted>;

/// An input that steps read without making a call themselves.
enum class StepInput {
  queries,       // the task's queries to the servers or Consul
  volumes,       // the group's volumes
  credentials,   // Prepared::credentials
  restart_turn,  // StepTurn::has_restart_turn, or the `max_parallel` of a template
  name_server,   // the address of the client's DNS server
};

/// A task's credential for an external service, for use by later steps.
struct Credential {
  std::string token;
  std::string scope;  // the namespace or account in which it is valid
};

/// The output of the steps, which is used to start the task.
struct Prepared {
  TaskEnv env;
  std::vector<world::TaskMount> mounts;
  std::map<std::string, Credential> credentials{};  // keyed by service name, such as "vault"
  std::vector<world::TaskDevice> devices{};
  Variables device_env{};             // the variables that device plugins have set
  std::size_t name_server_count = 1;  // see drivers::TaskOrder
  std::vector<std::string> name_searches{};
};

struct StepTurn;

/// The interface through which step callbacks reach their task.
class StepHost {
 public:
  using Work = base::FunctionRef<void(StepTurn&)>;
  /// Runs `work` and handles the StepNews that it emits.
  virtual void enter(Turn& turn, Work work) = 0;

 protected:
  ~StepHost() = default;
};

struct StepTurn {
  Turn& client;
  StepHost& host;
  Calls& calls;
  const TaskPlace& place;
  const Config& config;
  const drivers::Abilities& abilities;
  Prepared& prepared;
  std::vector<StepNews>& news;
  Catalogue& catalogue;
  consul::Questions* consul;  // null if Consul is not configured
  const ConsulTokens& consul_tokens;
  Volumes& volumes;
  Devices& devices;
  StepCounts& counts;
  /// A step adds each secret as soon as it is fetched. Task events are filtered automatically; a step must filter its
  /// own log lines.
  SecretFilter& secrets;
  /// True if the task has started and no exit has been observed since.
  bool is_running = false;
  /// Set in begin() if the task was started before the agent restarted, so the task is not waiting for the step.
  bool task_runs = false;
  Now now = client.now;
  Rng& rng = client.rng;
  world::Effects& out = client.out;
  /// True if the leader allows this run of the task to restart.
  bool has_restart_turn = false;

  world::TaskKey key() const { return {place.alloc.id, place.task.name}; }
};

/// A step's outgoing calls (see calls.hpp). `then(StepTurn&, const Answer&)` receives the response, and the task name
/// is appended to `what`. File owners are set by set_owner (placement.hpp). Destroying the object cancels the calls.
class StepCalls {
 public:
  template <class Answer, class Effect, class Then>
  parts::Ticket send(StepTurn& turn, Effect effect, const std::string& what, Then then, parts::Ticket reserved = {}) {
    const parts::Ticket ticket = open<Answer>(turn, effect, what, std::move(then), reserved);
    turn.out.emplace_back(std::move(effect));
    return ticket;
  }
  /// Like send(), but only assigns a call token to `effect`. The caller must send the effect.
  template <class Answer, class Effect, class Then>
  parts::Ticket open(StepTurn& turn, Effect& effect, const std::string& what, Then then, parts::Ticket reserved = {}) {
    if constexpr (std::same_as<Effect, world::WriteTaskFile>) set_owner(effect, turn.place);
    return open_call<Answer>(
        turn.client, owner(turn), effect, what + " for " + task_label(turn.key()),
        [host = &turn.host, then = std::move(then)](Turn& next, const Answer& answer) {
          host->enter(next, [&](StepTurn& steps) { then(steps, answer); });
        },
        reserved);
  }
  /// Returns a ticket for a later send() or open().
  parts::Ticket reserve(StepTurn& turn) { return owner(turn).reserve(); }
  void cancel_all() { owner_.reset(); }
  bool has_open() const { return owner_ && owner_->has_open(); }

 private:
  Calls::Owner& owner(StepTurn& turn) { return owner_ ? *owner_ : owner_.emplace(turn.calls); }

  std::optional<Calls::Owner> owner_;
};

/// The state that a step persists across agent restarts.
using StoredStep = std::set<std::string>;

class Step {
 public:
  virtual ~Step() = default;
  virtual void begin(StepTurn& turn) = 0;
  /// May be called before the task has a directory (task/prefetch.hpp). Only the artifacts step acts on it, and emits
  /// StepDone or StepFailed.
  virtual void prefetch(StepTurn& /*turn*/, bool /*is_awaited*/) {}
  virtual void input_changed(StepTurn& /*turn*/, StepInput /*input*/) {}
  virtual void wake(StepTurn& /*turn*/) {}
  virtual Instant deadline() const { return Instant::never(); }
  /// Called when the task is running.
  virtual void started(StepTurn& /*turn*/) {}
  /// Called when the task ends or its start is cancelled. Must cancel pending work and stop all watches.
  virtual void stop(StepTurn& /*turn*/) {}
  virtual StoredStep stored() const { return {}; }
  /// After begin() with `task_runs`, returns true while later steps must wait for this step's output.
  virtual bool holds_later_steps() const { return false; }
  /// Returns FileWriter::is_delayed(), if the step has such a writer.
  virtual bool has_outdated_file() const { return false; }
};

enum class StepSpan {
  before_start,  // the step is finished when the task starts
  whole_run,     // the step stays active while the task runs
};

struct StepRow {
  std::string_view name;  // used in metrics and persisted state
  StepSpan span;
  bool (*wanted)(const model::TaskGroup& group, const model::Task& task);
  std::unique_ptr<Step> (*make)(const StoredStep& stored);
  bool (*wanted_by_all)(const Config& config) = nullptr;  // if true, `wanted` does not matter
};
/// Returns the steps in execution order.
std::span<const StepRow> step_rows();

}  // namespace core::client
