// Starts the process that writes a container's output to files (collect.hpp), or finds the one that an earlier life of
// the agent started, and tells when it is done.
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
  /// Called once, on the loop's thread, never from within the constructor: all of it is in the files, or the error.
  using Done = std::function<void(std::string error)>;

  Collector(boost::asio::io_context& loop, const CollectorPlace& place, const core::world::CollectContainerLogs& what,
            Done done);
  /// Nothing is told any more. The process goes on.
  ~Collector();
  Collector(const Collector&) = delete;
  Collector& operator=(const Collector&) = delete;

  /// Ends the process, too, once the engine has fallen silent: the last lines may still be on their way.
  void stop();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace io_real::engine
