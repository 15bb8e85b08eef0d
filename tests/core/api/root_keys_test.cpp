// An operator rotates or deletes a root key while the leader adds an RSA key to it.
#include "core/keyring/root_keys.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

class RootKeyRace : public Api {
 protected:
  state::PutRows rotation, rsa;  // both commands are built from the same state

  void SetUp() override {
    ASSERT_EQ(apply(keyring::rotation(view.held, {.key_id = "old"}, false, now.wall)).error, "");
    rotation = keyring::rotation(view.held, {.key_id = "new"}, false, now.wall);
    model::RootKey signing = *old();
    signing.wrapped_rsa = {"rsa"};
    rsa = {{keyring::row_of(signing)}, now.wall};
  }
  state::Ref<model::RootKey> old() const { return view.held.row<state::RootKeys>("old"); }
};

TEST_F(RootKeyRace, BothChangesStayInEitherOrder) {
  const state::State before = view.held;
  for (const bool rotation_first : {true, false}) {
    view.held = before;
    apply(rotation_first ? rotation : rsa);
    apply(rotation_first ? rsa : rotation);
    EXPECT_EQ(old()->state, model::RootKeyState::inactive);
    EXPECT_EQ(old()->wrapped_rsa.data, "rsa");
  }
}

TEST_F(RootKeyRace, ADeletedKeyStaysDeleted) {
  apply(rotation);
  EXPECT_EQ(write("DELETE", "/v1/operator/keyring/key/old").status, 200);
  apply(rsa);
  EXPECT_EQ(old(), nullptr);
}

}  // namespace
}  // namespace core::api::tests
