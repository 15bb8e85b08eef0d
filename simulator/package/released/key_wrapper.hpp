// The released header core/server/leader/key_wrapper.hpp: an adapter over KeyWrapping, with a timer of its own. It
// makes one attempt at a time, and pauses after a failure.
#pragma once

#include <functional>
#include <string>

#include "core/server/leader/key_wrapping.hpp"

namespace core::server {

class KeyWrapper {
 public:
  /// Receives the key as it is to be stored. It may be called before wrap() returns, and is not called after a failure.
  using Then = std::function<void(Now, model::RootKey, Effects&)>;

  explicit KeyWrapper(Leader& leader) : leader_(leader) {}

  /// Whether new keys go to a provider other than "aead".
  bool has_provider() const;
  /// Wraps a new key as this server's `keyring` blocks say. Does nothing during another attempt or a pause.
  void wrap(Now now, const std::function<model::RootKey()>& make, const Then& then, Effects& effects);
  /// Returns a key that is wrapped otherwise than the active key, or by an older version of its transit key. Returns
  /// null unless this server would wrap a new key like the active one.
  state::Ref<model::RootKey> find_outdated(Now now, const model::RootKey& active, Effects& effects);
  /// Wraps a result of find_outdated() again.
  void rewrap(Now now, const model::RootKey& key, const Then& then, Effects& effects);

  /// Asks for another look soon, because a provider has not decrypted a key yet.
  void look_again(Now now);
  /// When the duty is to look at the keys again, which it confirms with looked().
  Instant deadline() const { return look_at_; }
  void looked(Now now);

 private:
  bool is_ready(Now now) const { return !is_calling_ && now.instant >= pause_ends_; }
  void attempt(Now now, base::FunctionRef<Decision(const KeyWrapping::Store&)> begin, const Then& then,
               Effects& effects);
  void carry_out(Now now, Decision decision, Effects& effects);

  Leader& leader_;
  bool is_calling_ = false;
  Instant pause_ends_{};
  Instant look_at_ = Instant::never();
  std::string last_error_;
  std::string mismatch_told_;  // the ID of an active key about whose provider the log has warned
};

}  // namespace core::server
