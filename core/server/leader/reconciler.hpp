// The loop of a duty that decides from the state. Such a duty names its keys, says which keys a write touches, and
// decides what to do for one key. This class owns the rest: the due keys, the timers, what is in flight, and retries.
//
// Invariants:
// - A key is not decided while its last decision is being carried out, and is always decided again afterwards.
// - A duty never sees a command, so a new leader decides as the old one would have. At rest, undecided() is empty.
#pragma once

#include <any>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/backoff.hpp"
#include "core/base/function_ref.hpp"
#include "core/server/leader/duty.hpp"

namespace core::server {

/// What to do for one key. It has commands, a call, a computation or an error, or else it says what to wait for. An
/// empty decision ends the key: it loses its memory, and is not followed until a write names it again.
struct Decision {
  /// Takes the decision that follows from a call's answer. It may be called before the call returns.
  using Resume = std::function<void(Now, Decision, Effects&)>;
  using Call = std::function<void(Now, const Resume&, Effects&)>;

  std::vector<state::Command> commands{};  // proposed in this order
  bool takes_instances = false;            // as in Proposal
  Call call{};                             // asks something outside the state, and then resumes exactly once
  /// Runs off the event loop. Keep its work in the key's memory, where the next decision finds the result.
  std::optional<world::Compute> computation{};
  std::string error{};  // the key is tried again, as after a refused command

  bool waits = false;  // for a write; the two times imply it
  Instant again = Instant::never();
  WallTime alarm{};  // like `again`, but it follows changes of the wall clock

  std::vector<world::Logged> notes{};  // for the log

  bool acts() const { return !commands.empty() || call || computation; }
  void set_alarm(WallTime time) { alarm = alarm.is_set() ? std::min(alarm, time) : time; }
};

class Reconciler : public Duty {
 public:
  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  bool computed(Now now, world::ComputeToken token, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return due_.empty() ? next_alarm_ : std::min(due_.begin()->first, next_alarm_); }

  /// Decides every key as a new leader would, and returns the decisions that act. Nothing is carried out. Call it only
  /// on a duty that has not begun.
  std::vector<std::pair<std::string, Decision>> undecided(Now now);

 protected:
  struct Pace {
    Duration gathering = gathering_window;  // from a write to the decision, so that several writes share one
    base::Backoff retry{1s, 1s};
    std::size_t keys_a_wake = 64;  // other events are handled between two wake-ups
  };
  /// What a duty keeps about a key while it is followed, such as the start of a timeout. A new leader has none.
  class Memory {
   public:
    template <class T>
    T& as() {
      return value_.has_value() ? *std::any_cast<T>(&value_) : value_.emplace<T>();
    }

   private:
    std::any value_;
  };
  /// The last attempt of a key, if it has failed.
  struct Failure {
    std::string error;
    Duration backoff{};
  };
  using VisitKey = base::FunctionRef<void(std::string_view)>;

  Reconciler(Leader& leader, Pace pace) : leader_(leader), pace_(pace) {}

  /// Names every key that may need a decision. It may repeat keys, as may keys_of().
  virtual void all_keys(VisitKey visit) = 0;
  /// Names the keys whose decision this row may have changed. It runs for every write, so it must be cheap.
  virtual void keys_of(const state::Touched& row, VisitKey visit) = 0;
  /// The key's rows may be gone.
  virtual Decision decide(Now now, const std::string& key, Memory& memory) = 0;

  Leader& leader() const { return leader_; }
  const state::State& state() const { return leader_.state(); }
  bool follows(std::string_view key) const { return keys_.contains(key); }
  void followed_keys(VisitKey visit) const;
  /// For a duty whose keys are those of jobs: names the followed ones that this row affects (touched_job.hpp).
  void followed_jobs_of(const state::Touched& row, VisitKey visit) const;
  Failure failure_of(std::string_view key) const;

 private:
  struct Followed {
    Instant due = Instant::never();
    WallTime alarm{};
    std::size_t in_flight = 0;  // commands, or the call or computation
    bool has_failed = false;    // in this attempt
    Failure failure{};
    Memory memory{};
  };
  using Keys = std::map<std::string, Followed, std::less<>>;
  using Key = Keys::iterator;  // stays valid while something is in flight

  void decide_by(std::string_view name, Instant when);
  void carry_out(Now now, Key key, Decision decision, Effects& effects);
  void wait(Key key, const Decision& decision);
  void landed(Now now, Key key, const std::string& error);

  Leader& leader_;
  Pace pace_;
  Keys keys_;
  std::set<std::pair<Instant, std::string_view>> due_;  // the views are of `keys_`
  std::set<std::pair<WallTime, std::string_view>> alarms_;
  Instant next_alarm_ = Instant::never();  // when the wall clock is read again
  std::map<world::ComputeToken, Key> computing_;
};

}  // namespace core::server
