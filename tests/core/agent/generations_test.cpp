// What a machine of a managed cluster believes about generations, and whom it obeys.
#include <gtest/gtest.h>

#include "core/agent/rpc/admissions.hpp"
#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/server/founding/founding.hpp"
#include "core/server/founding/stored_state.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/generation.hpp"
#include "core/trust/invitation.hpp"

namespace core::agent {
namespace {

class ClusterGenerations : public testing::Test {
 protected:
  static constexpr WallTime now = WallTime{0} + 57 * 365 * 24h;

  static std::string key_of(const std::string& name) {
    return crypto::generate_key(crypto::KeyKind::ecdsa, crypto::sha256(name));
  }
  static model::ClusterMember machine(const std::string& name, bool is_server) {
    const std::string address = name == "first" ? "10.0.0.1:4647" : "10.0.0.2:4647";
    const model::ClusterMember wanted{
        .name = name, .server = is_server, .http_address = address, .rpc_address = address, .serf_address = address};
    return trust::read_join_request(trust::join_request(wanted, key_of(name), "")).value();
  }
  static server::Founder founder(const std::string& name) { return {machine(name, true), crypto::sha256(name), now}; }
  static state::State state_of(const server::Founded& founded) {
    world::DirectoryRead snapshots;
    snapshots.files = {founded.snapshot};
    return server::stored_state({}, snapshots).value();
  }
  static server::Backup backup_of(const server::Founded& founded) {
    return server::open_backup(server::archive_of(state_of(founded), now).value(), now).value();
  }
  static trust::Credentials client_of(const server::Founded& founded) {
    const state::State state = state_of(founded);
    model::ClusterMember member = machine("client", false);
    EXPECT_TRUE(trust::certify(*trust::trust_of(state), member, "client", now));
    return trust::credentials_of(state, member);
  }
  server::Founded restored_on(const std::string& name) const {
    return server::begin_generation(founder(name), backup_of(first)).value();
  }

  Admissions admissions_of(const trust::Credentials& credentials) const {
    Config config;
    config.credentials = trust::credentials_text(credentials);
    return {config, no_server};
  }
  /// Returns the peer's role, or "" if it is refused.
  std::string handshake(Admissions& own, const std::string& chain, bool is_dialled) {
    streams += 2;
    world::StreamSecured event;
    event.stream = {streams + (is_dialled ? 0 : 1)};
    event.chain = chain;
    return own.judge(event).names.front();
  }

  const server::Founded first =
      server::found_cluster(founder("first"), {.region = "global", .certificate_ttl = 24h}).value();
  Rng rng{1};
  Calls calls;
  ServerHalf no_server{Config{}, rng, calls};
  std::uint64_t streams = 0;
};

TEST_F(ClusterGenerations, AClientThatHasMetANewerOneDropsAndRefusesTheOlderAlsoAfterARestart) {
  Admissions client = admissions_of(client_of(first));
  EXPECT_EQ(handshake(client, first.credentials.certificate, true), "server.global.nomad");
  EXPECT_EQ(handshake(client, restored_on("second").credentials.certificate, true), "server.global.nomad");
  EXPECT_TRUE(client.take_news());
  ASSERT_EQ(client.review().size(), 1U);

  client.replace(client_of(first));
  Admissions restarted = admissions_of(*client.own());
  EXPECT_EQ(handshake(restarted, first.credentials.certificate, true), "");
}

TEST_F(ClusterGenerations, AnOlderServerThatCallsHasOnlyAClientsRights) {
  Admissions second = admissions_of(restored_on("second").credentials);
  EXPECT_EQ(handshake(second, first.credentials.certificate, false), "client.global.nomad");
}

TEST_F(ClusterGenerations, TwoRestoresOfOneBackupAreRivals) {
  const server::Founded left = restored_on("left");
  const server::Founded right = restored_on("right");
  Admissions admissions = admissions_of(left.credentials);
  EXPECT_FALSE(admissions.successor_of(left.generation));
  EXPECT_EQ(handshake(admissions, client_of(right).certificate, false), "client.global.nomad");
  EXPECT_EQ(admissions.successor_of(left.generation).value().generation, right.generation);
}

TEST_F(ClusterGenerations, AMemberCannotDeposeTheClusterWithAClaimThatItHasSignedItself) {
  crypto::CertificateRequest forged;
  forged.common_name = forged.secret = "client.global.nomad";
  forged.subject = {{"O", trust::generation_text({7, "abc"})}};
  forged.not_before = forged.not_after = now;
  forged.key = key_of("client");
  Admissions admissions = admissions_of(first.credentials);
  handshake(admissions, crypto::issue_certificate(forged).value(), false);
  EXPECT_FALSE(admissions.successor_of(first.generation));
}

TEST_F(ClusterGenerations, ADrillAndItsOriginalDoNotMeet) {
  const server::Founded second = restored_on("second");
  const server::Founded drill = server::found_copy(founder("drill"), backup_of(second)).value();
  EXPECT_EQ(drill.credentials.servers.size(), 1U);
  EXPECT_TRUE(trust::trust_of(state_of(drill))->former_servers.empty());
  Admissions admissions = admissions_of(first.credentials);
  EXPECT_EQ(handshake(admissions, drill.credentials.certificate, false), "");
  EXPECT_FALSE(admissions.successor_of(first.generation));
}

TEST_F(ClusterGenerations, ARecoveryOutranksAllThatItsMachineHasMetAndReusesNoIndex) {
  server::Founder survivor = founder("first");
  survivor.credentials = first.credentials;
  survivor.credentials->newest_generation = 4;
  const server::Founded recovered = server::begin_generation(survivor, backup_of(first)).value();
  EXPECT_EQ(trust::Peer(recovered.credentials.certificate).generation.number, 5U);
  EXPECT_GT(state_of(recovered).index(), state_of(first).index() + 1'000'000);
  EXPECT_TRUE(server::is_newer_than(state_of(recovered), backup_of(first)));
  EXPECT_FALSE(server::is_newer_than(state_of(first), backup_of(first)));
}

}  // namespace
}  // namespace core::agent
