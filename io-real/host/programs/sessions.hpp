// Runs exec sessions inside tasks (core/world/session.hpp). All calls are made on the loop's thread.
//
// Flow control limits both unacknowledged output and buffered input. An empty SessionOutput acknowledges one chunk of
// input, and an empty SendToSession acknowledges one chunk of output.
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

  /// `state_dir` is the Host's state directory, which contains the task records.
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
