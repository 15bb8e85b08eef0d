// Runs CNI CHECK on a network restored after an agent restart. A firewall reload or an operator may have changed the
// network in the meantime.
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
  /// Starts the check and emits AllocProgressed when it finishes. Destroying the object cancels the check.
  NetworkCheck(Turn& turn, Calls& calls, const CniHost& cni, CniNetwork network, CniAttachment attachment);
  NetworkCheck(const NetworkCheck&) = delete;
  NetworkCheck& operator=(const NetworkCheck&) = delete;
  ~NetworkCheck() = default;

  /// The fault that a plugin reported. A plugin that cannot run or returns "try again later" does not count as a fault.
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
