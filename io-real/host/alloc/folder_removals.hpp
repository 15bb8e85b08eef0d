// Removes the folders of allocations, and retries if that fails. RemoveAllocDir has no answer, so core cannot retry.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "io-real/host/aside.hpp"
#include "io-real/host/tasks/launch.hpp"

namespace io_real::host {

class FolderRemovals {
 public:
  FolderRemovals(boost::asio::io_context& loop, const LaunchPad& pad, Aside aside)
      : loop_(loop), pad_(pad), aside_(std::move(aside)) {}

  /// Replaces any earlier removal of the same allocation.
  void start(const std::string& alloc_id);
  /// Ends the retries. Call this before the folders are made again.
  void cancel(const std::string& alloc_id) { removals_.erase(alloc_id); }

 private:
  struct Removal {
    boost::asio::steady_timer pause;
    int retries = 0;
  };

  /// `removal` expires when the removal is cancelled or replaced, or this object is destroyed.
  void attempt(const std::string& alloc_id, const std::weak_ptr<Removal>& removal);
  void attempted(const std::string& alloc_id, const std::weak_ptr<Removal>& removal, bool is_removed);

  boost::asio::io_context& loop_;
  const LaunchPad& pad_;
  Aside aside_;
  std::map<std::string, std::shared_ptr<Removal>> removals_;  // by allocation
};

}  // namespace io_real::host
