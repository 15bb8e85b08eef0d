// Asks the CNI plugins whether a network that an earlier life of the agent has made is still as they left it. A reload
// of the firewall, or an operator, may have changed it meanwhile.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "core/client/calls.hpp"
#include "core/client/network/cni.hpp"

namespace core::client {

class CniHost;

class NetworkCheck {
 public:
  /// Begins at once. Destroying it cancels the call. It tells AllocProgressed when it has ended.
  NetworkCheck(Turn& turn, Calls& calls, const CniHost& cni, CniNetwork network, CniAttachment attachment);
  NetworkCheck(const NetworkCheck&) = delete;
  NetworkCheck& operator=(const NetworkCheck&) = delete;
  ~NetworkCheck() = default;

  /// What a plugin has found wrong. One that cannot run or asks to be called later has found nothing.
  const std::optional<std::string>& fault() const { return fault_; }
  bool has_passed() const { return !fault_ && !calls_.has_open(); }

 private:
  void ask(Turn& turn, std::size_t plugin);

  const CniHost& cni_;
  Calls::Owner calls_;
  CniNetwork network_;
  CniAttachment attachment_;
  std::optional<std::string> fault_;
};

}  // namespace core::client
