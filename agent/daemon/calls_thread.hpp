// A thread that makes HTTP requests and TCP connections, runs programs and reads files for an agent without a client.
#pragma once

#include <functional>
#include <memory>

#include "io-real/loop/carrier.hpp"

namespace agent::daemon {

class CallsThread final : public io_real::loop::HostCarrier {
 public:
  /// `deliver` is called on the new thread with the result of each effect.
  explicit CallsThread(std::function<void(core::world::Event)> deliver);
  ~CallsThread() override;
  void carry_out(io_real::loop::WorkEffect effect) override;
  /// Client effects are ignored, because there is no client.
  void carry_out(io_real::loop::ClientEffect /*effect*/) override {}

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace agent::daemon
