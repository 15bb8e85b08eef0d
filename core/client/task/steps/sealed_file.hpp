// What a step must know again after a restart of the agent, and must not write to the disk.
//
// It lies in the task's folder `secrets`, which is in memory, and so lasts as long as the task can run. It is sealed
// with a key that is derived from the node's secret ID, so the task can neither read nor forge it. The task can delete
// it or fill the folder: then the step finds nothing, and starts again.
#pragma once

#include <functional>
#include <string>

#include <boost/json/object.hpp>

#include "core/client/task/steps/step.hpp"

namespace core::client {

class SealedFile {
 public:
  using Loaded = std::function<void(StepTurn&, const boost::json::object&)>;

  explicit SealedFile(std::string name) : name_(std::move(name)) {}

  /// `then` gets an empty object if there is none. After an error of the host, the read is repeated at deadline().
  void load(StepTurn& turn, Loaded then);
  void wake(StepTurn& turn);
  Instant deadline() const { return retry_at_; }
  /// Calls `then` when the host has answered, or at once if there is nothing new. One call at a time.
  void save(StepTurn& turn, const boost::json::object& contents, const std::function<void(StepTurn&)>& then);
  /// No `then` is called any more.
  void cancel() {
    calls_.cancel_all();
    retry_at_ = Instant::never();
  }

 private:
  std::string path(const StepTurn& turn) const { return turn.place.task.name + "/secrets/" + name_; }
  std::string key(const StepTurn& turn) const;

  std::string name_;
  std::string digest_;  // of what was last loaded or saved; empty: nothing was
  Loaded loaded_;
  Instant retry_at_ = Instant::never();
  StepCalls calls_;
};

}  // namespace core::client
