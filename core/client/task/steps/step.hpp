// What a task goes through before its driver starts it: an ordered list of steps, one file each, with a row in
// client.cpp.
//
// A step asks the host for what it needs through its StepCalls. It ends its part with StepDone or StepFailed, once for
// each begin(). After that it may go on watching (templates do) and ask for the task's restart. It begins again for
// each run of the task.
//
// A restart of the agent has no path of its own. The step is made from what stored() last said. If the task still runs
// and the step lasts for the whole run, it gets begin() with `task_runs` set, and then started().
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
/// To be told among the task's events.
struct StepNoted {
  model::TaskEvent event;
};
/// What the task was started with has changed.
struct RestartWanted {
  model::TaskEvent event;
  bool by_policy = false;  // it counts as a failure
};
struct SignalWanted {
  std::string signal;
  model::TaskEvent event;
};
/// It cannot go on.
struct FailWanted {
  model::TaskEvent event;
};
/// A program is to run in the task. It has its token from StepCalls::open.
struct RunWanted {
  world::RunProgram program;
};
/// The step has put other credentials into Prepared. All steps hear of it as StepInput::credentials.
struct CredentialsChanged {};
using StepNews = std::variant<StepDone, StepFailed, StepNoted, RestartWanted, SignalWanted, FailWanted, RunWanted,
                              CredentialsChanged>;

/// Something that steps read without a call of their own.
enum class StepInput {
  queries,      // what the task has asked of the catalogue, or of Consul
  volumes,      // of its group
  credentials,  // in Prepared
};

/// What a task has been given by an outside service, for later steps to use there.
struct Credential {
  std::string token;
  std::string scope;  // where it is valid: a namespace, an account
};

/// What the steps make of a task: its start is built from it.
struct Prepared {
  TaskEnv env;
  std::vector<world::TaskMount> mounts;
  std::map<std::string, Credential> credentials{};  // by service: "vault"
};

struct StepTurn;

/// The task, as far as the answers to its steps need it.
class StepHost {
 public:
  using Work = base::FunctionRef<void(StepTurn&)>;
  /// Runs `work`, and acts on its news.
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
  consul::Questions* consul;  // null: there is no Consul
  const ConsulTokens& consul_tokens;
  Volumes& volumes;
  StepCounts& counts;
  /// A step adds each secret as soon as it has it. Events pass through it by themselves; a step's log lines do not.
  SecretFilter& secrets;
  /// The task has started, and has not been seen to end since.
  bool is_running = false;
  /// In begin(): an earlier life of the agent has started the task. Nothing waits for the step.
  bool task_runs = false;
  Now now = client.now;
  Rng& rng = client.rng;
  world::Effects& out = client.out;

  world::TaskKey key() const { return {place.alloc.id, place.task.name}; }
};

/// The calls of a step, as in calls.hpp. Files get their owner by set_owner (placement.hpp). `then(StepTurn&, const
/// Answer&)` hears the answer; `what` need not name the task. Destroying it cancels them.
class StepCalls {
 public:
  template <class Answer, class Effect, class Then>
  parts::Ticket send(StepTurn& turn, Effect effect, const std::string& what, Then then) {
    const parts::Ticket ticket = open<Answer>(turn, effect, what, std::move(then));
    turn.out.emplace_back(std::move(effect));
    return ticket;
  }
  /// Gives the effect its token, and leaves it to the caller to send it.
  template <class Answer, class Effect, class Then>
  parts::Ticket open(StepTurn& turn, Effect& effect, const std::string& what, Then then) {
    if constexpr (std::same_as<Effect, world::WriteTaskFile>) set_owner(effect, turn.place.task);
    if (!owner_) owner_.emplace(turn.calls);
    return open_call<Answer>(turn.client, *owner_, effect, what + " for " + task_label(turn.key()),
                             [host = &turn.host, then = std::move(then)](Turn& next, const Answer& answer) {
                               host->enter(next, [&](StepTurn& steps) { then(steps, answer); });
                             });
  }
  void cancel_all() { owner_.reset(); }
  bool has_open() const { return owner_ && owner_->has_open(); }

 private:
  std::optional<Calls::Owner> owner_;
};

/// All that a step keeps over a restart of the agent.
using StoredStep = std::set<std::string>;

class Step {
 public:
  virtual ~Step() = default;
  virtual void begin(StepTurn& turn) = 0;
  virtual void input_changed(StepTurn& /*turn*/, StepInput /*input*/) {}
  virtual void wake(StepTurn& /*turn*/) {}
  virtual Instant deadline() const { return Instant::never(); }
  /// The task runs.
  virtual void started(StepTurn& /*turn*/) {}
  /// The task ends, or is not to start after all: open work is ended, and nothing is watched any more.
  virtual void stop(StepTurn& /*turn*/) {}
  virtual StoredStep stored() const { return {}; }
  /// After begin() with `task_runs`: the steps after this one cannot begin yet, because they read what it provides.
  virtual bool holds_later_steps() const { return false; }
};

enum class StepSpan {
  before_start,  // its work is done when the task starts
  whole_run,     // it serves or watches the task while that runs
};

struct StepRow {
  std::string_view name;  // in metrics and on the disk
  StepSpan span;
  bool (*wanted)(const model::TaskGroup& group, const model::Task& task);
  std::unique_ptr<Step> (*make)(const StoredStep& stored);
};
/// In the order in which they are gone through.
std::span<const StepRow> step_rows();

}  // namespace core::client
