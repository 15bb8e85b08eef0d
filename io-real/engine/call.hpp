// One request to a container engine, over a connection of its own.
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
  /// Called on the loop's thread, never from within `begin`. An answer without `more` is the last.
  using Tell = std::function<void(core::world::EngineAnswered)>;

  Call(boost::asio::io_context& loop, std::filesystem::path alloc_dir, core::world::CallEngine what, Tell tell);
  /// Hangs up. Nothing is told any more.
  ~Call();
  /// For a call that goes both ways. Of what comes, so many pieces are told before the first is answered by an empty
  /// word; each word that has gone out is answered by an empty piece.
  void give(const core::world::SendToEngine& word);
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace io_real::engine
