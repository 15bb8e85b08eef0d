// Has the `keyring` providers decrypt the wrapping keys of the root keys in the state, on every server, and attaches
// the results to the state. They stay in memory, so a running server does not need its provider for old keys.
//
// Nothing waits for this part. Until a key is unwrapped, only the requests that need it fail, and they say why.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/server/consensus/replica.hpp"

namespace core::server {

class KeyUnwrapping {
 public:
  KeyUnwrapping(const Config& config, Calls& calls, Replica& replica)
      : config_(config), calls_(calls), replica_(replica) {}

  using Hooks = parts::Hooks<parts::Timer, Started, Consensus::Applied, Consensus::StateReplaced>;
  void on(Turn& turn, const Started&) { follow_state(turn); }
  void on(Turn& turn, const Consensus::Applied&);
  void on(Turn& turn, const Consensus::StateReplaced&) { follow_state(turn); }
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  /// A key that is not unwrapped yet, and whose provider is configured.
  struct Attempts {
    const keyring::Provider* provider = nullptr;
    std::string ciphertext;
    Instant due;  // never() while a call is open
    std::uint32_t failures = 0;
  };

  void follow_state(Turn& turn);
  void begin(Turn& turn, const model::RootKey& key);
  void answered(Turn& turn, const std::string& key_id, const std::string& ciphertext,
                const world::HttpAnswered& answer);
  /// Returns false if the key had this error already.
  bool note_error(Turn& turn, const std::string& key_id, std::string error);
  void publish(Turn& turn);

  const Config& config_;
  Calls::Owner calls_;
  Replica& replica_;
  std::uint64_t seen_index_ = 0;  // of the table of root keys
  model::UnwrappedKeys keys_;
  std::map<std::string, Attempts> waiting_;  // by key ID
  std::size_t open_calls_ = 0;
};

}  // namespace core::server
