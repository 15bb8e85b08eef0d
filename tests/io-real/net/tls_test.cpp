// Tests TLS streams between two endpoints that run on one thread.
#include <gtest/gtest.h>

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <variant>

#include <boost/asio/io_context.hpp>

#include "io-real/net/streams.hpp"
#include "io-real/net/tls_channel.hpp"
#include "tests/io-real/certificates.hpp"
#include "tests/io-real/loopback.hpp"

namespace {

namespace world = core::world;
using io_real::net::Streams;
using io_real::net::TlsChannel;

struct TlsSide {
  TlsSide(boost::asio::io_context& in, bool listens) : context(in) {
    Streams::Config config;
    if (listens) config.rpc = tests::loopback;
    streams = std::move(*Streams::open(
        context, std::move(config), [this](world::Event event) { events.push_back(std::move(event)); },
        std::make_shared<io_real::net::Intake>()));
    streams->start();
  }
  /// Waits for the next event, which must be of type `E`, and returns it.
  template <class E>
  E next() {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (events.empty() && std::chrono::steady_clock::now() < deadline) {
      context.restart();
      context.run_one_until(deadline);
    }
    if (events.empty()) {
      ADD_FAILURE() << "nothing happened";
      return {};
    }
    const world::Event event = std::move(events.front());
    events.pop_front();
    if (const auto* expected = core::base::get_if<E>(&event)) return *expected;
    ADD_FAILURE() << "something else happened: alternative " << event.index();
    return {};
  }

  boost::asio::io_context& context;
  std::deque<world::Event> events;
  std::unique_ptr<Streams> streams;
};

struct TlsStreams : testing::Test {
  boost::asio::io_context context;
  tests::Certificates certificates;
  TlsSide server{context, true};
  TlsSide client{context, false};

  void use(const std::string& of_server, const std::string& of_client) {
    if (!of_server.empty()) server.streams->use(*io_real::net::rpc_context(certificates.files(of_server)));
    if (!of_client.empty()) client.streams->use(*io_real::net::rpc_context(certificates.files(of_client)));
  }
  void open(world::StreamId id = {2}) {
    client.streams->carry_out(world::OpenTlsStream{id, *server.streams->address(world::Listener::rpc)});
  }
};

TEST_F(TlsStreams, CarryBytesAndTellWhoIsThere) {
  use("server", "client");
  open();
  client.next<world::StreamConnected>();
  const auto to_server = client.next<world::StreamSecured>();
  EXPECT_EQ(to_server.names.front(), "server.global.nomad");
  EXPECT_EQ(to_server.problem, "");
  const auto accepted = server.next<world::StreamAccepted>().stream;
  const auto to_client = server.next<world::StreamSecured>();
  EXPECT_EQ(to_client.stream, accepted);
  EXPECT_EQ(to_client.names.front(), "client.global.nomad");
  EXPECT_EQ(to_client.problem, "");

  const std::string bytes(3'000'000, 'x');
  client.streams->carry_out(world::SendStream{{2}, bytes});
  std::size_t came = 0;
  while (came < bytes.size() && !HasFailure()) {
    const auto piece = server.next<world::StreamReceived>().bytes;
    EXPECT_LE(piece.size(), io_real::net::max_read_bytes);
    came += piece.size();
  }
  EXPECT_EQ(came, bytes.size());
  server.streams->carry_out(world::SendStream{accepted, "the last words"});
  server.streams->carry_out(world::CloseStream{accepted});
  EXPECT_EQ(client.next<world::StreamReceived>().bytes, "the last words");
  EXPECT_EQ(client.next<world::StreamClosed>().reason, "EOF");
}

TEST_F(TlsStreams, TellWhatIsWrongWithACertificate) {
  use("server", "stranger");
  open();
  client.next<world::StreamConnected>();
  EXPECT_EQ(client.next<world::StreamSecured>().problem, "");
  server.next<world::StreamAccepted>();
  EXPECT_EQ(server.next<world::StreamSecured>().problem,
            "tls: failed to verify certificate: x509: certificate signed by unknown authority");
}

TEST_F(TlsStreams, EndWhereTheOtherSideSpeaksNone) {
  use("", "client");
  open();
  client.next<world::StreamConnected>();
  const auto accepted = server.next<world::StreamAccepted>().stream;
  EXPECT_EQ(server.next<world::StreamReceived>().bytes.front(), 4) << "core sees that TLS was wanted";
  server.streams->carry_out(world::CloseStream{accepted});
  EXPECT_EQ(client.next<world::StreamClosed>().stream.value, 2u);
}

TEST_F(TlsStreams, NeedACertificate) {
  open();
  client.next<world::StreamConnected>();
  EXPECT_EQ(client.next<world::StreamClosed>().reason, "tls: this agent has no certificate for RPC (tls.rpc)");
}

TEST_F(TlsStreams, OldOnesStayWhenTheCertificateIsRenewed) {
  use("server", "client");
  open();
  client.next<world::StreamConnected>();
  client.next<world::StreamSecured>();
  const auto accepted = server.next<world::StreamAccepted>().stream;
  server.next<world::StreamSecured>();
  use("client", "client");
  client.streams->carry_out(world::SendStream{{2}, "still here"});
  EXPECT_EQ(server.next<world::StreamReceived>().stream, accepted);
  open({6});
  client.next<world::StreamConnected>();
  EXPECT_EQ(client.next<world::StreamSecured>().names.front(), "client.global.nomad") << "the new certificate";
}

TEST(TlsContexts, SayWhatIsWrongWithTheirFiles) {
  const tests::Certificates certificates;
  const auto error = [](auto context) { return context ? "" : context.error(); };
  io_real::net::TlsFiles files = certificates.files("server");
  files.ca_file = "/nowhere/ca.pem";
  EXPECT_EQ(error(rpc_context(files)), "Failed to read CA file: open /nowhere/ca.pem: no such file or directory");
  files.ca_file = certificates.path("server-key.pem");
  EXPECT_EQ(error(rpc_context(files)), "Failed to parse any valid certificates in CA file: " + files.ca_file);
  files = certificates.files("server");
  files.key_file = certificates.path("client-key.pem");
  EXPECT_EQ(error(server_context(files, false)),
            "Failed to load cert/key pair: tls: private key does not match public key");
  files = certificates.files("server");
  files.cipher_suites = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_FAST";
  EXPECT_EQ(error(rpc_context(files)), "unsupported TLS cipher \"TLS_FAST\"");
  files.cipher_suites.clear();
  files.min_version = "ssl3";
  EXPECT_EQ(error(rpc_context(files)), "unsupported TLS version \"ssl3\"");
}

TEST(TlsChannels, SurviveWhateverComes) {
  const tests::Certificates certificates;
  const auto context = *io_real::net::rpc_context(certificates.files("server"));
  for (const std::string& bytes : {std::string("GET / HTTP/1.1\r\n\r\n"), std::string(100'000, '\0'),
                                   std::string("\x16\x03\x01\xff\xff", 5), std::string("\x15\x03\x03\0\2\2\x2a", 7)}) {
    TlsChannel channel(context, TlsChannel::Side::accepts);
    std::string plain;
    const auto taken = channel.take(bytes, plain);
    EXPECT_FALSE(channel.is_open());
    EXPECT_EQ(plain, "");
    if (!taken) {
      EXPECT_NE(taken.error(), "");
    }
  }
}

}  // namespace
