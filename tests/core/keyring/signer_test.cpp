// Tests reuse of a Signer and cached signatures.
#include "core/keyring/signer.hpp"

#include <set>
#include <string>

#include <gtest/gtest.h>

#include "core/keyring/root_keys.hpp"

namespace core::keyring {
namespace {

class SignatureSet final : public KnownSignatures {
 public:
  bool is_valid(const crypto::PublicKey& key, std::string_view token) const override {
    return valid.contains(key.der + std::string(token));
  }
  void add_valid(const crypto::PublicKey& key, std::string_view token) override {
    valid.insert(key.der + std::string(token));
  }
  std::set<std::string> valid;
};

TEST(Signer, KnowsOnlyWhatTheKeyHasSigned) {
  const WallTime now{1'795'349'799'000'000'000};
  const model::RootKey root = make_root_key("secret", "a", now);
  state::State state;
  ASSERT_EQ(state.apply(1, rotation(state, root, false, now)).error, "");
  SignatureSet known;
  Signer signer(&known);
  const std::string token = signer.sign(state, {{"sub", "one"}});
  const auto has_signed = [&](const model::RootKey& key, const std::string& text) {
    return signer.has_signed(key, text, crypto::parse_token(text).value_or(crypto::Token{}));
  };
  EXPECT_EQ(known.valid.size(), 1U);
  EXPECT_TRUE(has_signed(root, token));

  const std::string other = Signer().sign(state, {{"sub", "other"}});
  EXPECT_FALSE(has_signed(root, other.substr(0, other.rfind('.')) + token.substr(token.rfind('.'))));
  EXPECT_FALSE(has_signed(make_root_key("another secret", "a", now), token));
  model::RootKey damaged = root;
  damaged.wrapping_key.data[0] ^= 1;
  EXPECT_FALSE(has_signed(damaged, token));
  EXPECT_EQ(known.valid.size(), 1U);
  EXPECT_TRUE(has_signed(root, other));
  EXPECT_EQ(known.valid.size(), 2U);
}

}  // namespace
}  // namespace core::keyring
