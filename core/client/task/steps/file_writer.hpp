// Writes the files that a step keeps up to date while its task runs: templates, identities and the Vault token.
//
// A running task must outlive a disk that is full or hangs. So an error goes to the step only while a start waits for
// that step. At any other time the task keeps its old file, and the write is repeated until it succeeds. The step hears
// only of the success, and applies its `change_mode` then. A task event reports each delay and its end.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/client/task/steps/step.hpp"

namespace core::client {

class FileWriter {
 public:
  static constexpr Duration retry_interval = 5s;
  static constexpr Duration slow_after = 10s;  // a write without an answer is reported then

  struct Written {
    std::string error;         // only while a start waits
    bool was_delayed = false;  // the contents may be outdated by now
  };
  using Then = std::function<void(StepTurn&, const Written&)>;

  /// `start_waits` is a member of the step, and is true while the task's start waits for the step.
  explicit FileWriter(const bool& start_waits) : start_waits_(start_waits) {}

  /// Takes the place of an unfinished write with the same `id`, whose `then` is dropped.
  void write(StepTurn& turn, const std::string& id, world::WriteTaskFile file, Then then);
  /// Drops all retries and callbacks. A write that has been sent is still made, because a poststop task may read it.
  void forget() { unwritten_.clear(); }
  void wake(StepTurn& turn);
  Instant deadline() const;

  bool is_idle() const { return unwritten_.empty(); }
  /// True from when a delay is reported until the write ends.
  bool is_delayed() const;

 private:
  struct Unwritten {
    world::WriteTaskFile file;
    Then then;
    parts::Ticket attempt;
    Instant retry_at = Instant::never();
    Instant report_at;  // never() once the delay has been reported
  };

  void send(StepTurn& turn, const std::string& id, Unwritten& one);
  void answered(StepTurn& turn, const std::string& id, const world::TaskFileWritten& answer);
  static void report(StepTurn& turn, Unwritten& one, const std::string& why);

  const bool& start_waits_;
  std::map<std::string, Unwritten> unwritten_;  // by ID
  StepCalls calls_;
};

}  // namespace core::client
