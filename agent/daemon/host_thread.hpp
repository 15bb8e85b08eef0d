// The host's carrier for the loop: what carries the host's effects out, on a thread of its own.
#pragma once

#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "io-real/fetch/fetch.hpp"
#include "io-real/host/host.hpp"
#include "io-real/host/plugins/plugins.hpp"
#include "io-real/loop/carrier.hpp"

namespace agent::daemon {

class HostThread final : public io_real::loop::HostCarrier {
 public:
  /// `deliver` and `when_handled` are called on the host's thread.
  HostThread(io_real::host::Host::Config config, io_real::fetch::Fetcher::Config fetches,
             std::function<void(core::world::Event)> deliver, io_real::host::Plugins::WhenHandled when_handled);
  ~HostThread() override;
  void carry_out(io_real::loop::WorkEffect effect) override;
  void carry_out(io_real::loop::ClientEffect effect) override;
  std::expected<int, std::string> open(const core::world::OpenTaskSocket& wanted) override;
  void remove(const core::world::CloseTaskSocket& gone) override;

 private:
  std::filesystem::path alloc_dir_;
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace agent::daemon
