// Executes core's HTTP and TCP calls (core/world/calls.hpp) concurrently, each on its own connection.
#pragma once

#include <functional>
#include <memory>

#include "core/world/calls.hpp"
#include "core/world/world.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::net::http {

class Calls {
 public:
  /// Called on the loop's thread, never from within carry_out.
  using Deliver = std::function<void(core::world::Event)>;

  /// `loop` must outlive this object. All calls must be made on the loop's thread.
  Calls(boost::asio::io_context& loop, Deliver deliver);
  ~Calls();
  Calls(const Calls&) = delete;
  Calls& operator=(const Calls&) = delete;

  void carry_out(const core::world::CallHttp& effect);
  void carry_out(const core::world::ConnectTcp& effect);
  /// Cancels the call. Unknown tokens are ignored.
  void carry_out(const core::world::EndWork& effect);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace io_real::net::http
