// Makes calls, runs programs and reads files for an agent that runs no tasks, on a thread of its own.
#pragma once

#include <functional>
#include <memory>

#include "io-real/loop/carrier.hpp"

namespace agent::daemon {

class CallsThread final : public io_real::loop::HostCarrier {
 public:
  /// `deliver` is called on this thread.
  explicit CallsThread(std::function<void(core::world::Event)> deliver);
  ~CallsThread() override;
  void carry_out(io_real::loop::WorkEffect effect) override;
  /// Without a client there is nothing that these could concern.
  void carry_out(io_real::loop::ClientEffect /*effect*/) override {}

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace agent::daemon
