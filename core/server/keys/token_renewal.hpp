// Renews the Vault tokens of the `keyring "transit"` blocks, on every server, for as long as Vault allows it.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/server/turn.hpp"

namespace core::server {

class TokenRenewal {
 public:
  TokenRenewal(const Config& config, Calls& calls);

  using Hooks = parts::Hooks<parts::Timer>;
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Renewal {
    const keyring::Provider* provider = nullptr;
    Instant due{};       // never() while a call is open, and once the token cannot be renewed
    Duration lease{};    // the longest that a renewal has granted
    std::string told{};  // the last warning, which is not repeated
  };
  static void answered(Turn& turn, Renewal& renewal, const world::HttpAnswered& answer);

  Calls::Owner calls_;
  std::vector<Renewal> renewals_;  // never resized after construction
};

}  // namespace core::server
