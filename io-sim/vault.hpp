// A simulated Vault, shared by all machines, with the token and secret endpoints that clients use. It can be down,
// sealed or slow.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "core/world/calls.hpp"
#include "io-sim/clock.hpp"
#include "io-sim/outside/vault_secrets.hpp"

namespace io_sim {

class Vault {
 public:
  static constexpr const char* url = "http://vault.test:8200";
  enum class Trouble { none, away, sealed, slow };

  /// Computes the response as of `now`. Delivery may be delayed.
  core::world::HttpAnswered answer(const core::world::CallHttp& call, TrueTime now);
  void set(Trouble trouble) { trouble_ = trouble; }
  /// How long after its login a token can be renewed.
  void set_max_token_ttl(core::Duration ttl) { max_token_ttl_ = ttl; }
  void store(VaultSecrets secrets) { secrets_ = std::move(secrets); }
  Trouble trouble() const { return trouble_; }
  bool is_valid(const std::string& token, TrueTime now) const;

 private:
  struct Token {
    TrueTime born;
    TrueTime ends;
  };
  std::string lease(Token& token, const std::string& name, TrueTime now) const;

  Trouble trouble_ = Trouble::none;
  std::map<std::string, Token> tokens_;
  VaultSecrets secrets_;
  core::Duration max_token_ttl_{300'000'000'000};
};

}  // namespace io_sim
