// Tests certificate-based authorization, and migrating connections to TLS without losing calls.
#include <algorithm>
#include <tuple>

#include <gtest/gtest.h>

#include "core/agent/rpc/transport.hpp"

namespace core::agent {
namespace {

using wire::rpc::Envelope;
using wire::rpc::Failure;
using wire::rpc::Hello;

constexpr world::RpcTls strict{.enabled = true, .upgrade = false, .verify_names = true};
constexpr world::RpcTls upgrading{.enabled = true, .upgrade = true, .verify_names = true};
constexpr world::StreamId theirs{1};  // an inbound stream

Hello hello_of(const std::string& region) {
  Hello hello;
  hello.region = region;
  return hello;
}

struct Endpoint {
  explicit Endpoint(const world::RpcTls& tls) : transport({.hello = hello_of("global"), .tls = tls}) {}

  void accept() { transport.accepted(now, theirs, *Address::parse("10.0.0.9:5000")); }
  void secure(world::StreamId stream, std::vector<std::string> names, std::string problem = "") {
    transport.secured(now, {stream, std::move(names), std::move(problem)}, out, effects);
  }
  void hear(world::StreamId stream, const Envelope& what, bool first = false) {
    transport.received(now, stream, (first ? std::string(1, wire::rpc::protocol_byte) : "") + encode_frame(what), out,
                       effects);
  }
  wire::rpc::CallId ask(const char* whom = "10.0.0.1:4647") {
    return transport.call(now, *Address::parse(whom), wire::rpc::RaftPeersWanted{}, 1h, next_stream, effects);
  }

  // logged() returns the first error that was logged. told() returns the error that was sent to the peer.
  std::string logged() const {
    for (const auto& effect : effects)
      if (const auto* line = core::base::get_if<world::Logged>(&effect))
        for (const auto& field : line->fields)
          if (field.key == "error") return field.value;
    return "";
  }
  std::string told(world::StreamId stream, bool with_protocol_byte = false) const {
    std::vector<Envelope> said;
    for (const auto& effect : effects)
      if (const auto* sent = core::base::get_if<world::SendStream>(&effect); sent && sent->stream == stream)
        std::ignore = wire::rpc::FrameReader(with_protocol_byte).read(sent->bytes, said);
    for (const Envelope& one : said)
      if (const auto* failure = core::base::get_if<Failure>(&one.body)) return failure->message;
    return "";
  }
  template <class Effect>
  int count() const {
    int found = 0;
    for (const auto& effect : effects) found += core::base::holds_alternative<Effect>(effect);
    return found;
  }
  std::size_t asked() const {
    std::size_t found = 0;
    for (const auto& output : out) found += core::base::holds_alternative<Transport::Asked>(output);
    return found;
  }

  Transport transport;
  world::StreamId next_stream{4};
  world::Effects effects;
  std::vector<Transport::Output> out;
  Now now{{1'000'000'000}, {}};
};

std::string refusal_of(const std::vector<std::string>& names, const std::string& region = "global") {
  Endpoint agent(strict);
  agent.accept();
  agent.secure(theirs, names);
  agent.hear(theirs, {{}, false, hello_of(region)}, true);
  EXPECT_EQ(agent.transport.is_open(theirs), agent.logged().empty());
  EXPECT_EQ(agent.told(theirs), agent.logged()) << "both sides read the same";
  return agent.logged();
}

TEST(TransportTls, ServersAndClientsAreKnownByTheirCertificates) {
  EXPECT_EQ(refusal_of({"server.global.nomad", "localhost"}), "");
  EXPECT_EQ(refusal_of({"mine", "client.global.nomad"}), "");
  EXPECT_EQ(refusal_of({"server.west.nomad"}, "west"), "") << "another region's server hands requests on";
  EXPECT_EQ(refusal_of({"cli.global.nomad", "localhost"}),
            "tls: invalid role or region for certificate: it is valid for cli.global.nomad, localhost, not for "
            "server.global.nomad or client.global.nomad");
  EXPECT_NE(refusal_of({"client.west.nomad"}, "west"), "") << "clients talk to their own region only";
  EXPECT_NE(refusal_of({"server.west.nomad"}, "global"), "") << "it says that it is of another region than it is";
  EXPECT_NE(refusal_of({}), "");
}

TEST(TransportTls, WhatIsWrongWithACertificateIsSaidToBothSides) {
  Endpoint agent(strict);
  agent.accept();
  const std::string why = "tls: failed to verify certificate: x509: certificate signed by unknown authority";
  agent.secure(theirs, {"server.global.nomad"}, why);
  EXPECT_FALSE(agent.transport.is_open(theirs));
  EXPECT_EQ(agent.logged(), why);
  EXPECT_EQ(agent.told(theirs), why);
}

TEST(TransportTls, AClientTakesNoPartInRaft) {
  const Envelope raft{{}, false, wire::rpc::RaftCarried{"a", "b", raft::TimeoutNow{}}};
  for (const bool is_server : {true, false}) {
    Endpoint agent(strict);
    agent.accept();
    agent.secure(theirs, {is_server ? "server.global.nomad" : "client.global.nomad"});
    agent.hear(theirs, {{}, false, hello_of("global")}, true);
    agent.hear(theirs, {{1}, false, wire::rpc::NodeHeartbeat{}});
    EXPECT_EQ(agent.asked(), 1u);
    agent.hear(theirs, raft);
    EXPECT_EQ(agent.asked(), is_server ? 2u : 1u);
    EXPECT_EQ(agent.transport.is_open(theirs), is_server);
  }
}

TEST(TransportTls, WithoutTlsNobodyIsHeardUnlessTheClusterIsBeingUpgraded) {
  Endpoint agent(strict);
  agent.accept();
  agent.hear(theirs, {{}, false, hello_of("global")}, true);
  EXPECT_FALSE(agent.transport.is_open(theirs));
  EXPECT_EQ(agent.logged(), "non-TLS connection attempted: this agent requires TLS (tls.rpc)");
  EXPECT_EQ(agent.told(theirs), agent.logged());

  Endpoint patient(upgrading);
  patient.accept();
  patient.hear(theirs, {{}, false, hello_of("global")}, true);
  EXPECT_TRUE(patient.transport.is_open(theirs));
}

TEST(TransportTls, AServerIsToldNothingBeforeItHasShownThatItIsOne) {
  Endpoint agent(strict);
  agent.ask();
  EXPECT_EQ(agent.count<world::OpenTlsStream>(), 1);
  agent.transport.connected({4}, agent.effects);
  EXPECT_EQ(agent.count<world::SendStream>(), 0);
  agent.secure({4}, {"client.global.nomad"});
  const std::string why =
      "tls: failed to verify certificate: x509: certificate is valid for client.global.nomad, not server.global.nomad";
  EXPECT_EQ(agent.logged(), why);
  EXPECT_EQ(agent.told({4}, true), why);
  EXPECT_EQ(agent.count<world::SendStream>(), 1) << "the reason, and nothing else";
  EXPECT_FALSE(agent.transport.is_open({4}));

  Endpoint trusting(strict);
  trusting.transport.expect_region(*Address::parse("10.0.0.1:4647"), "west");
  trusting.ask();
  trusting.transport.connected({4}, trusting.effects);
  trusting.secure({4}, {"server.west.nomad"});
  EXPECT_TRUE(trusting.transport.is_open({4}));
  EXPECT_EQ(trusting.count<world::SendStream>(), 1);
}

// Without backoff, Raft heartbeats would dial the peer ten times a second.
TEST(TransportTls, WhoHasRefusedUsIsDialledAgainAfterPausesThatGrow) {
  Endpoint agent(strict);
  const Address peer = *Address::parse("10.0.0.1:4647");
  const auto beat = [&] {
    agent.transport.tell(agent.now, peer, wire::rpc::RaftCarried{"a", "b", raft::TimeoutNow{}}, agent.next_stream,
                         agent.effects);
  };
  const auto refuse = [&] {
    const world::StreamId stream{agent.next_stream.value - 4};
    agent.transport.connected(stream, agent.effects);
    agent.secure(stream, {"server.global.nomad"});
    agent.hear(stream, {{}, true, Failure{"tls: bad certificate"}});
    agent.transport.closed(agent.now, stream, "EOF", agent.out);
  };
  const Instant until = agent.now.instant + 60s;
  Duration longest{};
  Instant dialled = agent.now.instant;
  for (int dials = 0; agent.now.instant < until; agent.now.instant += 100ms) {
    beat();
    if (agent.count<world::OpenTlsStream>() == dials) continue;
    dials = agent.count<world::OpenTlsStream>();
    longest = std::max(longest, agent.now.instant - dialled);
    dialled = agent.now.instant;
    refuse();
  }
  EXPECT_LE(agent.count<world::OpenTlsStream>(), 12);
  EXPECT_GE(agent.count<world::OpenTlsStream>(), 9);
  EXPECT_GE(longest, 5s);
  EXPECT_LE(longest, 11s);

  agent.now.instant = dialled;
  agent.out.clear();
  const auto call = agent.ask();
  agent.transport.wake(agent.now, agent.out, agent.effects);
  ASSERT_EQ(agent.out.size(), 1u) << "a call fails at once";
  const auto& answered = core::base::get<Transport::Answered>(agent.out.front());
  EXPECT_EQ(answered.call, call);
  EXPECT_EQ(core::base::get<Failure>(answered.body).message,
            "rpc error: connect: waiting before retrying 10.0.0.1:4647: tls: bad certificate");

  const int before = agent.count<world::OpenTlsStream>();
  agent.transport.set_tls(agent.now, strict, agent.out, agent.effects);
  beat();
  EXPECT_EQ(agent.count<world::OpenTlsStream>(), before + 1) << "another certificate may please it";
}

TEST(TransportTls, WhoSpeaksNoTlsYetIsSpokenToWithoutWhileTheClusterIsUpgraded) {
  Endpoint agent(upgrading);
  const auto call = agent.ask();
  agent.transport.connected({4}, agent.effects);
  EXPECT_TRUE(agent.transport.speaks_plain({{4}, "EOF"}, agent.next_stream, agent.effects));
  EXPECT_EQ(agent.count<world::OpenStream>(), 1);
  agent.transport.connected({8}, agent.effects);
  EXPECT_EQ(agent.count<world::SendStream>(), 1) << "what waited goes there";
  agent.hear({8}, {call, true, wire::rpc::RaftPeers{}});
  ASSERT_EQ(agent.out.size(), 1u);
  EXPECT_EQ(core::base::get<Transport::Answered>(agent.out.front()).call, call);

  Endpoint sure(strict);
  sure.ask();
  sure.transport.connected({4}, sure.effects);
  EXPECT_FALSE(sure.transport.speaks_plain({{4}, "EOF"}, sure.next_stream, sure.effects));
}

TEST(TransportTls, ConnectionsGoOverToTlsAndNoCallIsLost) {
  Endpoint agent({});
  const auto old_call = agent.ask();
  agent.transport.connected({4}, agent.effects);
  agent.transport.set_tls(agent.now, upgrading, agent.out, agent.effects);
  ASSERT_EQ(agent.out.size(), 1u);
  EXPECT_EQ(core::base::get<Transport::Replaced>(agent.out.front()).address.text(), "10.0.0.1:4647");
  agent.ask();
  EXPECT_EQ(agent.count<world::OpenTlsStream>(), 1) << "new calls take another connection";
  agent.transport.connected({8}, agent.effects);
  agent.transport.secured(agent.now, {{8}, {"server.global.nomad"}, ""}, agent.out, agent.effects);
  agent.now.instant += 1min;
  agent.transport.wake(agent.now, agent.out, agent.effects);
  EXPECT_TRUE(agent.transport.is_open({4})) << "an answer is awaited there";
  agent.hear({4}, {old_call, true, wire::rpc::RaftPeers{}});
  EXPECT_FALSE(agent.transport.is_open({4}));
  ASSERT_EQ(agent.out.size(), 3u);
  EXPECT_EQ(core::base::get<Transport::Answered>(agent.out[1]).call, old_call);
  EXPECT_FALSE(core::base::get<Transport::Lost>(agent.out.back()).address.has_value()) << "no server was lost";
}

TEST(TransportTls, AnIdleConnectionEndsWhenTheOtherSideKnowsTheNewOne) {
  Endpoint agent({});
  agent.hear({4}, {agent.ask(), true, wire::rpc::RaftPeers{}});
  agent.transport.connected({4}, agent.effects);
  agent.transport.set_tls(agent.now, strict, agent.out, agent.effects);
  EXPECT_EQ(agent.transport.deadline(), agent.now.instant + 5s);
  agent.hear({4}, {{9}, false, wire::rpc::ApiForward{}});
  agent.now.instant += 5s;
  agent.transport.wake(agent.now, agent.out, agent.effects);
  EXPECT_TRUE(agent.transport.is_open({4})) << "we owe an answer";
  agent.transport.reply({4}, {9}, wire::rpc::ApiReply{}, false, agent.effects);
  agent.transport.wake(agent.now, agent.out, agent.effects);
  EXPECT_FALSE(agent.transport.is_open({4}));
}

TEST(TransportTls, WhoIsStillConnectedWithoutTlsIsAskedToConnectAnew) {
  Endpoint server({});
  server.accept();
  server.hear(theirs, {{}, false, hello_of("global")}, true);
  server.hear(theirs, {{1}, false, wire::rpc::NodeHeartbeat{}});
  server.transport.set_tls(server.now, strict, server.out, server.effects);
  server.hear(theirs, {{2}, false, wire::rpc::NodeHeartbeat{}});
  EXPECT_EQ(server.asked(), 2u) << "it was on its way";
  server.now.instant += 10s;
  server.hear(theirs, {{1}, false, wire::rpc::Cancel{}});
  EXPECT_TRUE(server.transport.is_open(theirs)) << "what is under way goes on";
  server.hear(theirs, {{3}, false, wire::rpc::NodeHeartbeat{}});
  EXPECT_EQ(server.asked(), 3u);
  EXPECT_FALSE(server.transport.is_open(theirs));

  Endpoint client(upgrading);
  client.ask();
  client.transport.connected({4}, client.effects);
  client.transport.speaks_plain({{4}, "EOF"}, client.next_stream, client.effects);
  client.transport.connected({8}, client.effects);
  client.hear({8}, {{}, false, wire::rpc::NewConnectionWanted{}});
  EXPECT_TRUE(client.transport.is_open({8}));
  client.ask();
  EXPECT_EQ(client.count<world::OpenTlsStream>(), 2);
}

}  // namespace
}  // namespace core::agent
