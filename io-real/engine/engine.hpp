// Sends core's requests to a container engine over HTTP and delivers the responses. Also checks mount paths
// (given_paths.hpp) and collects container logs (collect.hpp).
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "core/world/world.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::engine {

class Engine {
 public:
  struct Config {
    std::filesystem::path alloc_dir;  // holds a folder for each allocation
    std::filesystem::path state_dir;  // holds the task records of io_real::host
  };
  /// Called on the loop's thread, never from within carry_out.
  using Deliver = std::function<void(core::world::Event)>;

  /// `loop` must outlive the Engine. All calls must be made on the loop's thread.
  Engine(boost::asio::io_context& loop, Config config, Deliver deliver);
  ~Engine();
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  void carry_out(const core::world::CallEngine& effect);
  void carry_out(const core::world::EndEngineCall& effect);
  void carry_out(const core::world::SendToEngine& effect);
  void carry_out(const core::world::CollectContainerLogs& effect);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace io_real::engine
