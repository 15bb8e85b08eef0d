// Holds back the restart that a `change_mode` asks for, until the disk has shown that the task could start again. A
// task with an old configuration is better than none.
//
// A start writes to the state directory and to the task's directory, which may be on different disks. So the request is
// first persisted with the task, which also keeps it across an agent restart, and then a trial file is written.
//
//   open ──hold()──► storing ──persisted()──► trying ──success──► open, and the task restarts
//                       ▲                        └──error──► resting ──┐
//                       └──────────────────────────────────────────────┘
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/client/calls.hpp"
#include "core/client/task/task_runner.hpp"

namespace core::client {

class RestartGate {
 public:
  /// Receives the restart and the task events that report a delay.
  using Feed = std::function<void(Turn&, const TaskRunner::Event&)>;

  RestartGate(Calls& calls, world::TaskKey key, Feed feed)
      : calls_(calls), key_(std::move(key)), feed_(std::move(feed)) {}

  /// The caller must then persist reason(). A further request joins the one that is held.
  void hold(Instant now, const std::string& reason);
  /// Call when the run ends or is being stopped for another reason.
  void drop() { held_.reset(); }
  void persisted(Turn& turn);
  void persist_failed(Turn& turn, const std::string& error);
  /// Returns true if the caller must persist the task again.
  bool wake(Turn& turn);
  Instant deadline() const;

  /// Returns nullopt unless a restart is held.
  std::optional<std::string> reason() const { return held_ ? std::optional(held_->reason) : std::nullopt; }
  bool is_delayed() const { return held_ && held_->report_at == Instant::never(); }

 private:
  struct Held {
    std::string reason;
    Instant report_at;  // never() once the delay has been reported
    Instant retry_at = Instant::never();
    std::optional<Calls::Owner> trial{};  // set while trying and resting
  };

  void tried(Turn& turn, const std::string& error);
  void report(Turn& turn, const std::string& why);

  Calls& calls_;
  world::TaskKey key_;
  Feed feed_;
  std::optional<Held> held_;
};

}  // namespace core::client
