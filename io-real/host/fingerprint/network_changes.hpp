// Tells when the host's addresses or its default route change (rtnetlink(7)). It has a thread of its own, because
// listing the interfaces can wait for the kernel.
#pragma once

#include <functional>
#include <thread>

#include "core/world/host.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

class NetworkChanges {
 public:
  /// Calls `report` on its thread: once at the start, and then after each change.
  explicit NetworkChanges(std::function<void(core::world::NetworkChanged)> report);
  ~NetworkChanges();

  /// False if the kernel refuses the subscription. Then nothing is reported.
  bool is_watching() const { return thread_.joinable(); }

 private:
  void run() const;
  bool await_change() const;

  std::function<void(core::world::NetworkChanged)> report_;
  Fd netlink_;
  Fd stop_;
  std::thread thread_;
};

}  // namespace io_real::host
