// Runs external plugins and carries their gRPC calls (core/world/plugin.hpp). It never looks into a message.
//
// Until the first StartPlugin it has no thread and loads no library. Destroying it kills the plugins; their tasks go
// on.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "core/world/plugin.hpp"
#include "core/world/world.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::host {

class Plugins {
 public:
  /// Called on the loop's thread, never from within carry_out.
  using Deliver = std::function<void(core::world::Event)>;
  /// Calls its argument, on any thread, once core has handled all events that were delivered before.
  using WhenHandled = std::function<void(std::function<void()>)>;

  /// Begins to kill the plugins that an earlier agent left behind. `loop` must outlive this object; all calls are made
  /// on its thread.
  Plugins(boost::asio::io_context& loop, const std::filesystem::path& state_dir, Deliver deliver,
          WhenHandled when_handled);
  ~Plugins();
  Plugins(const Plugins&) = delete;
  Plugins& operator=(const Plugins&) = delete;

  void carry_out(const core::world::StartPlugin& effect);
  /// These are ignored for a plugin that has ended.
  void carry_out(const core::world::StopPlugin& effect);
  void carry_out(const core::world::CallPlugin& effect);
  void carry_out(const core::world::SendToPlugin& effect);
  void carry_out(const core::world::EndPluginCall& effect);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace io_real::host
