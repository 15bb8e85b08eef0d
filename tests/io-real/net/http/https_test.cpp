// Tests the HTTP server and the CLI's HTTP client over TLS.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "io-real/net/http/http_client.hpp"
#include "io-real/net/http/websocket_client.hpp"
#include "tests/io-real/certificates.hpp"
#include "tests/io-real/net/http/raw_client.hpp"
#include "tests/io-real/net/http/running_server.hpp"

namespace {

namespace http = io_real::net::http;
namespace world = core::world;
using namespace std::chrono_literals;

world::ApiAnswered say_back(const world::ApiRequested& asked) {
  return {.request = asked.request, .status = 200, .headers = {}, .body = asked.method + asked.body, .more = false};
}

struct Https : testing::Test {
  tests::Certificates certificates;

  std::string ask(const tests::RunningServer& server, const world::ClientTls& tls, std::string body = "") {
    const auto answer = http::request({.method = "PUT",
                                       .url = "https://" + server.address.text() + "/",
                                       .tls = tls,
                                       .headers = {},
                                       .body = std::move(body),
                                       .timeout = 20s});
    return answer ? answer->body : answer.error();
  }
};

TEST_F(Https, AnswersWhoTrustsIt) {
  tests::RunningServer server({}, say_back);
  server.use(*io_real::net::server_context(certificates.files("server"), false));
  const std::string large(5'000'000, 'x');
  EXPECT_EQ(ask(server, certificates.client(), large), "PUT" + large);
  EXPECT_EQ(ask(server, {}), "tls: failed to verify certificate: x509: certificate signed by unknown authority");
  EXPECT_EQ(ask(server, {.skip_verify = true}), "PUT");
  auto named = certificates.client();
  named.server_name = "server.global.nomad";
  EXPECT_EQ(ask(server, named), "PUT");
  named.server_name = "server.west.nomad";
  EXPECT_EQ(ask(server, named),
            "tls: failed to verify certificate: x509: certificate is not valid for server.west.nomad");
}

TEST_F(Https, TrustsEveryCertificateInAFolder) {
  tests::RunningServer server({}, say_back);
  server.use(*io_real::net::server_context(certificates.files("server"), false));
  const tests::ScratchFolder folder;
  const world::ClientTls tls{.ca_path = folder.path()};
  std::ofstream(folder.path() / "README") << "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
  EXPECT_EQ(ask(server, tls),
            "Error loading CA Path: no readable file in " + tls.ca_path + " contains a PEM certificate");
  std::filesystem::copy_file(certificates.path("stranger.pem"), folder.path() / "other.crt");
  EXPECT_TRUE(ask(server, tls).ends_with("signed by unknown authority"));
  std::filesystem::create_directory(folder.path() / "company");
  std::filesystem::create_symlink(certificates.path("ca.pem"), folder.path() / "company" / "root");
  EXPECT_EQ(ask(server, tls), "PUT");
  EXPECT_EQ(ask(server, {.ca_path = "/nowhere"}), "open /nowhere: no such file or directory");
  EXPECT_EQ(ask(server, {.ca_file = certificates.path("ca.pem"), .ca_path = "/nowhere"}), "PUT");
  ::setenv("SSL_CERT_DIR", ("/nowhere:" + tls.ca_path).c_str(), 1);
  EXPECT_EQ(ask(server, {}), "PUT");
  ::unsetenv("SSL_CERT_DIR");
}

TEST_F(Https, AsksForACertificate) {
  tests::RunningServer server({}, say_back);
  server.use(*io_real::net::server_context(certificates.files("server"), true));
  EXPECT_EQ(ask(server, certificates.client("client")), "PUT");
  EXPECT_EQ(ask(server, certificates.client()), "remote error: tls: certificate required");
  EXPECT_EQ(ask(server, certificates.client("stranger")), "remote error: tls: unknown certificate authority");
}

TEST_F(Https, TellsWhoSpeaksPlainHttp) {
  tests::RunningServer server({}, say_back);
  server.use(*io_real::net::server_context(certificates.files("server"), false));
  tests::RawClient client(server.address);
  client.send("GET /v1/jobs HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(client.read_until("server.\n"),
            "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n");
}

TEST_F(Https, OlderConnectionsGetOneAnswerMore) {
  tests::RunningServer server({}, say_back);
  tests::RawClient client(server.address);
  const std::string request = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
  client.send(request);
  EXPECT_FALSE(client.read_until("GET").contains("Connection: close"));
  server.use(*io_real::net::server_context(certificates.files("server"), false));
  client.send(request);
  EXPECT_TRUE(client.read_until("GET").contains("Connection: close"));
}

TEST_F(Https, CarriesWebsockets) {
  tests::RunningServer server;
  server.use(*io_real::net::server_context(certificates.files("server"), false));
  std::string heard;
  std::thread answers([&] {
    const auto asked = server.next<world::ApiRequested>();
    server.carry_out(world::ApiAnswered{asked.request, 101, {}, "", false});
    const auto message = server.next<world::ApiReceived>();
    server.carry_out(world::ApiStreamed{asked.request, "you said " + message.bytes, true});
    server.carry_out(world::ApiStreamed{asked.request, "", false});
  });
  http::WebSocketCall call;
  call.url = "https://" + server.address.text() + "/v1/exec";
  call.tls = certificates.client();
  call.opened = [](const http::WebSocketCall::Send& send) { std::thread([send] { send("hello"); }).detach(); };
  call.on_message = [&](std::string_view message) { heard += message; };
  const auto closed = http::talk(std::move(call));
  answers.join();
  ASSERT_TRUE(closed) << closed.error();
  EXPECT_EQ(closed->code, 1000);
  EXPECT_EQ(heard, "you said hello");

  http::WebSocketCall stranger;
  stranger.url = "https://" + server.address.text() + "/v1/exec";
  const auto refused = http::talk(std::move(stranger));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error(), "tls: failed to verify certificate: x509: certificate signed by unknown authority");
}

}  // namespace
