// The commands that operators run inside of tasks (core/world/session.hpp), from their start to their end. All calls
// are made on the loop's thread.
//
// Nothing runs ahead: so many outputs are told before the first of them has been taken, and so many bytes of input are
// held. An empty SessionOutput says that one piece of input has gone to the command; an empty SendToSession says that
// one piece of output has been taken.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>

#include "core/world/world.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::host {

class Sessions {
 public:
  /// Called on the loop's thread, never from within carry_out.
  using Deliver = std::function<void(core::world::Event)>;

  /// `state_dir` is the host's: tasks are found by the records in it.
  Sessions(boost::asio::io_context& loop, std::filesystem::path state_dir, Deliver deliver);
  ~Sessions();
  Sessions(const Sessions&) = delete;
  Sessions& operator=(const Sessions&) = delete;

  void carry_out(const core::world::OpenSession& effect);
  void carry_out(const core::world::SendToSession& effect);
  void carry_out(const core::world::ResizeSession& effect);
  void carry_out(const core::world::CloseSession& effect);

 private:
  class Running;

  boost::asio::io_context& loop_;
  std::filesystem::path state_dir_;
  Deliver deliver_;
  std::map<core::world::SessionId, std::shared_ptr<Running>> running_;
};

}  // namespace io_real::host
