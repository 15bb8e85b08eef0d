// One request to a container engine, on a dedicated connection.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "core/world/engine.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::engine {

class Call {
 public:
  /// Called on the loop's thread, never from the constructor. An answer with `more` set to false is the last one.
  using Tell = std::function<void(core::world::EngineAnswered)>;

  Call(boost::asio::io_context& loop, std::filesystem::path alloc_dir, core::world::CallEngine what, Tell tell);
  /// Closes the connection. No further callbacks run.
  ~Call();
  /// Sends data on a two-way call. For flow control, an empty SendToEngine acknowledges a received chunk, and only a
  /// few chunks may be unacknowledged. Each sent message is acknowledged by an empty chunk.
  void give(const core::world::SendToEngine& word);
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace io_real::engine
