// Holds step state that must survive an agent restart but must not be written to disk.
//
// The file is in the task's memory-backed `secrets` directory, so it lasts as long as the task can run. It is encrypted
// with a key derived from the node's secret ID, so the task can neither read nor forge it. If the task deletes the file
// or fills the directory, the step starts over.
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

  /// Reads and decrypts the file, and passes its contents to `then` (an empty object if there is no file). After a
  /// transient error, the read is retried at deadline().
  void load(StepTurn& turn, Loaded then);
  void wake(StepTurn& turn);
  Instant deadline() const { return retry_at_; }
  /// Calls `then` when the write completes, or immediately if the contents are unchanged. Only one save may be pending.
  void save(StepTurn& turn, const boost::json::object& contents, const std::function<void(StepTurn&)>& then);
  /// Cancels all pending callbacks.
  void cancel() {
    calls_.cancel_all();
    retry_at_ = Instant::never();
  }

 private:
  std::string path(const StepTurn& turn) const { return turn.place.task.name + "/secrets/" + name_; }
  std::string key(const StepTurn& turn) const;

  std::string name_;
  std::string digest_;  // digest of the contents last loaded or saved, or empty
  Loaded loaded_;
  Instant retry_at_ = Instant::never();
  StepCalls calls_;
};

}  // namespace core::client
