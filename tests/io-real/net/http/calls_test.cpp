// Tests the agent's outgoing calls: responses, limits, Go-compatible error messages and certificates.
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>

#include "io-real/net/http/calls.hpp"
#include "tests/io-real/answers.hpp"
#include "tests/io-real/net/http/running_server.hpp"
#include "tests/io-real/scratch_folder.hpp"

namespace {

namespace asio = boost::asio;
namespace world = core::world;
using namespace std::chrono_literals;
using tests::RunningServer;

/// Runs calls on a separate event loop.
class CallsRig {
 public:
  CallsRig() : calls_(loop_, [this](world::Event event) { answers.push(std::move(event)); }) {}
  ~CallsRig() {
    loop_.stop();
    thread_.join();
  }
  template <class Effect>
  void carry_out(Effect effect) {
    asio::post(loop_, [this, effect = std::move(effect)] { calls_.carry_out(effect); });
  }
  world::HttpAnswered http(world::CallHttp call) {
    carry_out(std::move(call));
    const auto event = answers.next();
    return event ? core::base::get<world::HttpAnswered>(*event) : world::HttpAnswered{.error = "no answer"};
  }
  std::string tcp(std::string address, core::Duration timeout = 5s) {
    carry_out(world::ConnectTcp{{9}, std::move(address), timeout});
    const auto event = answers.next();
    return event ? core::base::get<world::TcpConnected>(*event).error : "no answer";
  }
  tests::Answers answers;

 private:
  asio::io_context loop_;
  asio::executor_work_guard<asio::io_context::executor_type> work_{loop_.get_executor()};
  io_real::net::http::Calls calls_;
  std::thread thread_{[this] { loop_.run(); }};
};

/// A local server that accepts connections and never responds.
class SilentServer {
 public:
  std::string address() const { return "127.0.0.1:" + std::to_string(acceptor_.local_endpoint().port()); }

 private:
  asio::io_context context_;
  asio::ip::tcp::acceptor acceptor_{context_, {asio::ip::address_v4::loopback(), 0}};
};

std::string closed_port() { return SilentServer().address(); }

TEST(HttpCalls, TellALackOfDescriptorsFromARefusal) {
  const std::string address = closed_port();
  CallsRig rig;
  const auto codes = [&] {
    rig.carry_out(world::ConnectTcp{{9}, address, 5s});
    const world::ErrorCode of_tcp = core::base::get<world::TcpConnected>(rig.answers.next().value()).code;
    return std::pair{of_tcp, rig.http({.token = {3}, .url = "http://" + address, .timeout = 5s}).code};
  };
  using enum world::ErrorCode;
  EXPECT_EQ(codes(), std::pair(unspecified, not_connected));
  rlimit before{};
  ::getrlimit(RLIMIT_NOFILE, &before);
  const rlimit none{0, before.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
  const auto without_descriptors = codes();
  ::setrlimit(RLIMIT_NOFILE, &before);
  EXPECT_EQ(without_descriptors, std::pair(no_resources, no_resources));
}

TEST(HttpCalls, AskAndAreAnswered) {
  RunningServer server({}, [](const world::ApiRequested& asked) {
    return world::ApiAnswered{asked.request,
                              418,
                              {{"X-Consul-Index", "7"}},
                              asked.method + " " + asked.target + " " + asked.headers.at("x-a") + " " + asked.body,
                              false};
  });
  CallsRig rig;
  const auto answer = rig.http({.token = {3},
                                .method = "POST",
                                .url = "http://" + server.address.text() + "/health?x=1",
                                .headers = {{"X-A", {"1", "2"}}},
                                .body = "ping",
                                .timeout = 5s});
  EXPECT_EQ(answer.token.value, 3U);
  EXPECT_EQ(answer.error, "");
  EXPECT_EQ(answer.status, 418);
  EXPECT_EQ(answer.headers.at("x-consul-index"), "7");
  EXPECT_EQ(answer.body, "POST /health?x=1 1, 2 ping");
}

TEST(HttpCalls, TakeNoMoreOfAnAnswerThanIsWanted) {
  RunningServer server({}, [](const world::ApiRequested& asked) {
    return world::ApiAnswered{asked.request, 200, {}, std::string(1 << 20, 'x'), false};
  });
  CallsRig rig;
  const auto answer = rig.http({.token = {1}, .url = "http://" + server.address.text(), .answer_limit = 100});
  EXPECT_EQ(answer.error, "");
  EXPECT_EQ(answer.status, 200);
  EXPECT_EQ(answer.body, std::string(100, 'x'));
}

TEST(HttpCalls, SayInGosWordsWhatWentWrong) {
  CallsRig rig;
  const std::string closed = closed_port();
  EXPECT_EQ(rig.http({.url = "http://" + closed, .timeout = 5s}).error,
            "dial tcp " + closed + ": connect: connection refused");
  const SilentServer silent;
  EXPECT_EQ(rig.http({.url = "http://" + silent.address(), .timeout = 100ms}).error,
            "context deadline exceeded (Client.Timeout exceeded while awaiting headers)");
  EXPECT_EQ(rig.http({.url = "http://" + closed, .timeout = 5s}).code, core::world::ErrorCode::not_connected);
  EXPECT_EQ(rig.http({.url = "http://" + silent.address(), .timeout = 100ms}).code, core::world::ErrorCode::timed_out);
  EXPECT_EQ(rig.http({.url = "gopher://x", .timeout = 5s}).error, "unsupported protocol scheme \"gopher\"");
  EXPECT_EQ(rig.http({.url = "http://127.0.0.1", .headers = {{"A", {"x\r\nB: y"}}}, .timeout = 5s}).error,
            "net/http: invalid header field A");
  EXPECT_EQ(rig.http({.url = "http://x/", .unix_socket = "/nowhere/consul.sock", .timeout = 5s}).error,
            "dial unix /nowhere/consul.sock: connect: no such file or directory");
}

TEST(HttpCalls, ConnectToAPort) {
  CallsRig rig;
  const SilentServer silent;
  EXPECT_EQ(rig.tcp(silent.address()), "");
  const std::string closed = closed_port();
  EXPECT_EQ(rig.tcp(closed), "dial tcp " + closed + ": connect: connection refused");
  EXPECT_EQ(rig.tcp("127.0.0.1"), "dial tcp: address 127.0.0.1: missing port in address");
}

TEST(HttpCalls, AreSilentOnceTheirWorkIsEnded) {
  CallsRig rig;
  const SilentServer silent;
  rig.carry_out(world::CallHttp{.token = {1}, .url = "http://" + silent.address(), .timeout = 50ms});
  rig.carry_out(world::EndWork{{1}});
  // The cancelled call has the shorter timeout. If the second call's result arrives first, the cancelled call produced
  // no result.
  EXPECT_EQ(rig.http({.token = {2}, .url = "http://" + silent.address(), .timeout = 150ms}).token.value, 2u);
}

/// Accepts seven TLS connections, using a certificate created by `openssl`.
class TlsServer {
 public:
  explicit TlsServer(const tests::ScratchFolder& folder) {
    const std::string make =
        "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost -addext "
        "subjectAltName=DNS:localhost -keyout " +
        (folder.path() / "key.pem").string() + " -out " + (folder.path() / "cert.pem").string() + " 2>/dev/null";
    made_ = std::system(make.c_str()) == 0;
    if (!made_) return;
    tls_.use_certificate_chain_file((folder.path() / "cert.pem").string());
    tls_.use_private_key_file((folder.path() / "key.pem").string(), asio::ssl::context::pem);
    thread_ = std::thread([this] {
      for (int count = 0; count < 7; ++count) serve();
    });
  }
  ~TlsServer() {
    if (thread_.joinable()) thread_.join();
  }
  bool made() const { return made_; }
  std::string url() const { return "https://127.0.0.1:" + std::to_string(acceptor_.local_endpoint().port()) + "/"; }

 private:
  void serve() {
    boost::system::error_code error;
    asio::ssl::stream<asio::ip::tcp::socket> stream(acceptor_.accept(error), tls_);
    if (!error) stream.handshake(asio::ssl::stream_base::server, error);
    char buffer[4096];
    if (!error) stream.read_some(asio::buffer(buffer), error);
    if (!error) asio::write(stream, asio::buffer(std::string("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")), error);
  }

  asio::io_context context_;
  asio::ip::tcp::acceptor acceptor_{context_, {asio::ip::address_v4::loopback(), 0}};
  asio::ssl::context tls_{asio::ssl::context::tls_server};
  bool made_ = false;
  std::thread thread_;
};

TEST(HttpCalls, TrustTheCertificatesTheyAreToldTo) {
  const tests::ScratchFolder folder;
  const TlsServer server(folder);
  ASSERT_TRUE(server.made());
  CallsRig rig;
  world::CallHttp call{.url = server.url(), .timeout = 5s};
  EXPECT_EQ(rig.http(call).error, "tls: failed to verify certificate: x509: certificate signed by unknown authority");
  call.tls.ca_file = (folder.path() / "cert.pem").string();
  call.tls.server_name = "localhost";
  EXPECT_EQ(rig.http(call).body, "ok");
  call.tls.server_name = "another";
  EXPECT_NE(rig.http(call).error, "");
  call.tls.server_name = "*";
  EXPECT_EQ(rig.http(call).body, "ok") << "any name of that authority";
  call.tls.ca_file.clear();
  EXPECT_NE(rig.http(call).error, "") << "but not of any authority";
  call.tls.ca_path = folder.path();
  EXPECT_EQ(rig.http(call).body, "ok");
  call.tls = {.skip_verify = true};
  EXPECT_EQ(rig.http(call).body, "ok");
  call.tls.ca_file = "/nowhere/ca.pem";
  EXPECT_EQ(rig.http(call).error, "open /nowhere/ca.pem: no such file or directory");
}

}  // namespace
