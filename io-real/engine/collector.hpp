// Starts a log collector (collect.hpp), or reattaches to one after an agent restart, and reports when it finishes.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "core/world/engine.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::engine {

struct CollectorPlace {
  std::filesystem::path alloc_dir;
  std::filesystem::path state_dir;
};

class Collector {
 public:
  /// Called once on the loop's thread, never from the constructor. An empty error means that all output was written.
  using Done = std::function<void(std::string error)>;

  Collector(boost::asio::io_context& loop, const CollectorPlace& place, const core::world::CollectContainerLogs& what,
            Done done);
  /// Cancels the callback. The process keeps running.
  ~Collector();
  Collector(const Collector&) = delete;
  Collector& operator=(const Collector&) = delete;

  /// Terminates the collector process once it is idle. Killing it immediately could lose the container's last lines.
  void stop();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace io_real::engine
