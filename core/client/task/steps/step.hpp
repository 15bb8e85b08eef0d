// What a task goes through before its driver starts it: an ordered list of steps, one file each, with a row in
// steps.cpp.
//
// A step asks the host for what it needs by effects with a WorkToken and hears of them by handle(). It ends its part
// with StepDone or StepFailed, once for each begin(). After that it may go on watching (templates do) and ask for the
// task's restart. A step that has been done may begin again, when the task is started anew.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/variant.hpp"
#include "core/client/client.hpp"
#include "core/client/counts.hpp"
#include "core/client/servers/catalogue.hpp"
#include "core/client/task/task_env.hpp"
#include "core/consul/questions.hpp"
#include "core/vault/config.hpp"
#include "core/world/work.hpp"

namespace core::client {

/// The servers have said something new of the services that the task asked for.
struct ServicesHeard {};
/// A volume that the task waits for may be there now.
struct VolumesChanged {};

struct Volumes;
/// An answer of the host to a piece of work, or of the servers.
struct WorkAnswerKinds
    : base::Alternatives<world::ArtifactFetched, world::TaskFileWritten, world::TaskFileRead, world::ProgramRan,
                         ServicesHeard, world::NetworkNamespaceMade, world::NetworkNamespaceRemoved,
                         world::HttpAnswered, VolumesChanged, world::Computed> {};
using WorkAnswer = base::Variant<WorkAnswerKinds, base::Copies::yes>;

/// Whose a piece of work is.
class WorkNumbers {
 public:
  world::WorkToken next(const world::TaskKey& owner) {
    owners_.emplace(++last_, owner);
    return last_;
  }
  /// The owner of what is answered now, or null. It is forgotten with that.
  std::optional<world::TaskKey> take(world::WorkToken token) {
    const auto found = owners_.find(token);
    if (found == owners_.end()) return std::nullopt;
    world::TaskKey owner = std::move(found->second);
    owners_.erase(found);
    return owner;
  }
  void forget(world::WorkToken token) { owners_.erase(token); }

 private:
  std::map<world::WorkToken, world::TaskKey> owners_;
  world::WorkToken last_;
};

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
/// A program is to run in the task. Its answer comes back to the step that numbered it.
struct RunWanted {
  world::RunProgram program;
};
using StepNews = std::variant<StepDone, StepFailed, StepNoted, RestartWanted, SignalWanted, FailWanted, RunWanted>;

/// What the steps make of a task: its start is built from it.
struct Prepared {
  TaskEnv env;
  std::vector<world::TaskMount> mounts;
  std::optional<vault::Access> vault{};  // once the task has a token there
};

struct StepTurn {
  Now now;
  const TaskPlace& place;
  const Config& config;
  const drivers::Abilities& abilities;
  Prepared& prepared;
  WorkNumbers& work;
  Catalogue& catalogue;
  consul::Questions* consul;  // null: there is no Consul
  Rng& rng;
  world::Effects& out;
  std::vector<StepNews>& news;
  StepCounts* counts = nullptr;  // null: nobody counts
  Volumes& volumes;

  world::TaskKey key() const { return {place.alloc.id, place.task.name}; }
};

class Step {
 public:
  virtual ~Step() = default;
  virtual void begin(StepTurn& turn) = 0;
  virtual void handle(StepTurn& /*turn*/, const WorkAnswer& /*answer*/) {}
  virtual void wake(StepTurn& /*turn*/) {}
  virtual Instant deadline() const { return Instant::never(); }
  /// The task runs since an earlier life of the agent, and this step has never begun in this one.
  virtual void resume(StepTurn& /*turn*/) {}
  /// The task runs.
  virtual void started(StepTurn& /*turn*/) {}
  /// The task ends, or is not to start after all: open work is ended, and nothing is watched any more.
  virtual void stop(StepTurn& /*turn*/) {}

  /// What need not be done again in a later life of the agent, and what an earlier one has kept of it.
  virtual std::set<std::string> kept() const { return {}; }
  virtual void restore(const std::set<std::string>& /*kept*/) {}
};

struct StepRow {
  std::string_view name;
  bool (*wanted)(const model::TaskGroup& group, const model::Task& task);
  std::unique_ptr<Step> (*make)();
};
/// In the order in which they are gone through.
std::span<const StepRow> step_rows();

}  // namespace core::client
