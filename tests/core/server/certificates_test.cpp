// Tests what the leader of a managed cluster does about CAs, certificates, tokens and strangers.
#include "core/server/leader/certificates.hpp"

#include "core/base/base64.hpp"
#include "core/crypto/certificate.hpp"
#include "core/trust/authority.hpp"
#include "tests/core/server/decision_table.hpp"

namespace tests::certificates {
namespace {

using core::server::Certificates;
namespace trust = core::trust;

struct Managed : testing::Test {
  DutyBench<Certificates> bench;
  World& world = bench.world;
  state::SetClusterTrust founders{{.region = "global", .certificate_ttl = 90 * 24h},
                                  {{.key_id = "k", .name = "name-n0"}}};

  Managed() {
    world.now = {1'800'000'000'000'000'000};
    trust::add_authority(founders.trust, std::string(32, 'a'), world.now);
    model::ClusterMember& member = founders.members.front();
    // Any public key will do, so the member gets that of the CA.
    member.public_key =
        core::base::to_base64(core::crypto::subject_of(founders.trust.authorities.front().certificate)->public_key);
    EXPECT_TRUE(trust::certify(founders.trust, member, std::string(32, 'b'), world.now));
  }
  void add_authority() {
    model::ClusterTrust next = *trust::trust_of(world.state);
    trust::add_authority(next, std::string(32, 'c'), world.now);
    bench.apply(state::SetClusterTrust{next});
  }
};

TEST_F(Managed, Decides) {
  expect_decisions<Certificates>(world, {{"the cluster is not managed", {}, ""}});
  expect_decisions<Certificates>(world, {{"it is being founded", {}, "trust 1 CAs"}}, [&](auto& fresh) {
    fresh.settings().founders = std::make_shared<const state::SetClusterTrust>(founders);
  });
  world.apply(founders);
  world.add_nodes(1);
  const auto token_expired = [&](core::Duration ago) {
    const model::JoinToken token{.id = "t", .expiration_time = world.now + -ago};
    world.apply(state::PutRows{{{state::JoinTokenRecord{std::make_shared<const model::JoinToken>(token)}}}, world.now});
  };
  expect_decisions<Certificates>(
      world, {
                 {"all is new", {}, ""},
                 {"a certificate is due", [&] { world.now = founders.members.front().renew_time; }, "renew 1"},
                 {"the CA is old", [&] { world.now = world.now + trust::authority_replaced_after; }, "trust 2 CAs"},
                 {"a member has the old CA's certificate", [&] { add_authority(); }, "renew 1"},
                 {"a node is no member", [&] { world.add(make_node("stranger")); }, "purge stranger"},
                 {"a token has just expired", [&] { token_expired(1h); }, ""},
                 {"a token expired a day ago", [&] { token_expired(24h); }, "delete 1"},
             });
}

TEST_F(Managed, RetiresAnOldCaAfterTheMembersHadTimeToFetchTheirCertificates) {
  bench.apply(founders);
  add_authority();
  for (int second = 1; second <= 7; ++second) {
    bench.wait(1s);
    bench.commit();
    EXPECT_EQ(trust::trust_of(world.state)->authorities.front().retired, second == 7) << second;
  }
}

}  // namespace
}  // namespace tests::certificates
