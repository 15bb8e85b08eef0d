// The write of the Raft log that is under way. If the disk has no room for it, it is repeated until there is room. To
// Raft that is a slow disk: the server acknowledges nothing, a leader steps down, and nothing is lost.
#pragma once

#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/world/disk.hpp"

namespace core::server {

class LogWrite {
 public:
  void begin(Instant now, const world::DiskBatch& batch) {
    batch_ = batch;
    began_ = now;
  }
  /// Returns true if the write will be repeated. Otherwise it has ended.
  bool keep_trying(Instant now, const world::DiskBatchDone& done) {
    if (done.ops_to_retry == 0 || done.ops_to_retry > batch_.ops.size()) {
      *this = {};
      return false;
    }
    batch_.ops.erase(batch_.ops.begin(), batch_.ops.end() - done.ops_to_retry);
    error_ = done.error;
    retry_at_ = now + std::chrono::seconds(1);
    return true;
  }
  /// Call at retry_at().
  std::vector<world::DiskOp> retry() {
    retry_at_ = Instant::never();
    return batch_.ops;
  }

  /// The token of the first attempt.
  world::DiskToken token() const { return batch_.token; }
  /// Instant::never() if no write is under way.
  Instant began() const { return began_; }
  Instant retry_at() const { return retry_at_; }
  /// Why the last attempt failed, or an empty string.
  const std::string& error() const { return error_; }

 private:
  world::DiskBatch batch_;  // what is left to do
  Instant began_ = Instant::never();
  Instant retry_at_ = Instant::never();
  std::string error_;
};

}  // namespace core::server
