// Tests outgoing calls against servers on loopback. ".test" names are only sent to the test's own proxy.
#include "io-real/outgoing/calls.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <thread>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>

#include "tests/io-real/answers.hpp"
#include "tests/io-real/scratch_folder.hpp"

namespace io_real::outgoing {
namespace {

namespace asio = boost::asio;
namespace world = core::world;
using asio::ip::tcp;
using namespace std::chrono_literals;

/// Sends the next scripted response on each connection and records the requests. Further connections get no response.
class ScriptedServer {
 public:
  explicit ScriptedServer(std::vector<std::string> answers = {}, asio::ssl::context* tls = nullptr)
      : thread_([this, all = std::move(answers), tls] {
          for (const std::string& answer : all) {
            asio::ssl::context none(asio::ssl::context::tls_server);
            asio::ssl::stream<tcp::socket> stream(acceptor_.accept(), tls != nullptr ? *tls : none);
            boost::system::error_code error;
            if (tls == nullptr)
              serve(stream.next_layer(), answer);
            else if (stream.handshake(asio::ssl::stream_base::server, error); !error)
              serve(stream, answer);
          }
        }) {}
  ~ScriptedServer() { requests(); }
  std::string address() const { return "127.0.0.1:" + std::to_string(acceptor_.local_endpoint().port()); }
  const std::vector<std::string>& requests() {
    if (thread_.joinable()) thread_.join();
    return requests_;
  }

 private:
  template <class Stream>
  void serve(Stream& stream, const std::string& answer) {
    std::string request;
    boost::system::error_code error;
    asio::read_until(stream, asio::dynamic_buffer(request), "\r\n\r\n", error);
    if (request.contains("Content-Length")) asio::read_until(stream, asio::dynamic_buffer(request), "}", error);
    requests_.push_back(request);
    asio::write(stream, asio::buffer(answer), error);
  }

  asio::io_context context_;
  tcp::acceptor acceptor_{context_, {asio::ip::address_v4::loopback(), 0}};
  std::vector<std::string> requests_;
  std::thread thread_;
};

const std::string ok = "HTTP/1.1 200 OK\r\nX-Consul-Index: 7\r\nContent-Length: 5\r\n\r\nhello";

std::string redirect_to(const std::string& url) {
  return "HTTP/1.1 307 Temporary Redirect\r\nLocation: " + url + "\r\nContent-Length: 0\r\n\r\n";
}

world::HttpAnswered ask(const world::CallHttp& call, const Proxies& proxies = {}) {
  asio::io_context loop;
  const auto work = asio::make_work_guard(loop);
  world::HttpAnswered out{.error = "no answer"};
  const auto take = [&](world::Event event) {
    out = core::base::get<world::HttpAnswered>(std::move(event));
    loop.stop();
  };
  Calls calls(loop, take, proxies);
  calls.carry_out(call);
  loop.run_for(20s);
  return out;
}

TEST(ServiceCalls, FollowAStandbyToTheActiveServerWithTokenAndBody) {
  ScriptedServer active({ok});
  const std::string moved = redirect_to("http://" + active.address() + "/v1/login");
  const ScriptedServer standby({moved, moved});
  world::CallHttp call{.token = {4},
                       .method = "PUT",
                       .url = "http://" + standby.address() + "/v1/login",
                       .headers = {{"X-Vault-Token", {"t"}}},
                       .body = "{1}",
                       .timeout = 10s};
  EXPECT_EQ(ask(call).status, 307) << "a health check follows redirects by its own rules";
  call.to_service = true;
  const world::HttpAnswered answer = ask(call);
  EXPECT_EQ(answer.body, "hello") << answer.error;
  EXPECT_EQ(answer.token.value, 4U);
  const std::string& request = active.requests().at(0);
  EXPECT_TRUE(request.starts_with("PUT /v1/login ") && request.contains("X-Vault-Token: t") && request.ends_with("{1}"))
      << request;
  EXPECT_TRUE(request.contains("User-Agent: Nomad/")) << request;
}

TEST(ServiceCalls, GiveUpOnALoopOfRedirects) {
  const ScriptedServer server(std::vector(11, redirect_to("/again")));
  EXPECT_EQ(ask({.url = "http://" + server.address(), .timeout = 10s, .to_service = true}).status, 307);
}

TEST(ServiceCalls, GoThroughTheProxyAlsoAfterARedirect) {
  ScriptedServer proxy({redirect_to("http://active.test/v1/x"), ok, "HTTP/1.1 403 Forbidden\r\n\r\n"});
  const Proxies proxies{.http = "http://" + proxy.address(), .https = proxy.address()};
  EXPECT_EQ(ask({.url = "http://standby.test/v1/x", .timeout = 10s, .to_service = true}, proxies).body, "hello");
  EXPECT_EQ(
      ask({.url = "https://a.test/", .tls = {.server_name = "b.test"}, .timeout = 10s, .to_service = true}, proxies)
          .error,
      "proxyconnect tcp: the proxy returned HTTP status 403");
  EXPECT_TRUE(proxy.requests().at(1).starts_with("GET http://active.test/v1/x ")) << proxy.requests().at(1);
  EXPECT_TRUE(proxy.requests().at(2).starts_with("CONNECT a.test:443 ")) << proxy.requests().at(2);
}

class ByCurl : public testing::Test {
 protected:
  world::HttpAnswered ask(world::CallHttp call) {
    if (call.timeout == 0s) call.timeout = 10s;
    curl->begin(std::move(call), "");
    const auto event = answers.next();
    return event ? core::base::get<world::HttpAnswered>(*event) : world::HttpAnswered{.error = "no answer"};
  }
  tests::Answers answers;
  std::unique_ptr<CurlCalls> curl =
      CurlCalls::open([this](world::HttpAnswered answer) { answers.push(std::move(answer)); }).value();
};

TEST_F(ByCurl, ARequestIsSentAsItIsAndItsAnswerIsBounded) {
  ScriptedServer server({ok, ok});
  const world::HttpAnswered answer =
      ask({.method = "PUT", .url = "http://" + server.address() + "/a/../b?c", .body = "{1}"});
  EXPECT_EQ(answer.error + answer.body, "hello");
  EXPECT_EQ(answer.status, 200);
  EXPECT_EQ(answer.headers.at("x-consul-index"), "7");
  const world::HttpAnswered cut = ask({.url = "http://" + server.address(), .answer_limit = 2});
  EXPECT_EQ(cut.error + cut.body, "he");
  const std::string& request = server.requests().at(0);
  EXPECT_TRUE(request.starts_with("PUT /a/../b?c ") && request.ends_with("{1}") && !request.contains("Content-Type"))
      << request;
}

TEST_F(ByCurl, ErrorsAreInGosWords) {
  const std::string closed = ScriptedServer().address();
  const world::HttpAnswered refused = ask({.url = "http://" + closed});
  EXPECT_EQ(refused.error, "dial tcp " + closed + ": connect: connection refused");
  EXPECT_EQ(refused.code, world::ErrorCode::not_connected);
  const ScriptedServer silent;
  const world::HttpAnswered late = ask({.url = "http://" + silent.address(), .timeout = 500ms});
  EXPECT_EQ(late.error, "context deadline exceeded (Client.Timeout exceeded while awaiting headers)");
  EXPECT_EQ(late.code, world::ErrorCode::timed_out);
  EXPECT_EQ(ask({.url = "gopher://" + closed}).error, "unsupported protocol scheme \"gopher\"");
  EXPECT_EQ(ask({.url = "http://" + closed, .headers = {{"A", {"x\r\nB: y"}}}}).error,
            "net/http: invalid header field A");
}

TEST_F(ByCurl, ACallThatWasEndedIsNotAnswered) {
  const ScriptedServer silent;
  curl->begin({.token = {1}, .url = "http://" + silent.address(), .timeout = 300ms}, "");
  curl->end({1});
  EXPECT_EQ(ask({.token = {2}, .url = "http://" + silent.address(), .timeout = 600ms}).token.value, 2U);
}

TEST_F(ByCurl, TheCertificatesThatAreNamedAreTrusted) {
  const tests::ScratchFolder folder;
  const std::string certificate = folder.path() / "cert.pem";
  const std::string key = folder.path() / "key.pem";
  const std::string make =
      "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=vault.test -addext subjectAltName=DNS:vault.test "
      "-keyout " +
      key + " -out " + certificate + " 2>/dev/null";
  ASSERT_EQ(std::system(make.c_str()), 0);
  asio::ssl::context tls(asio::ssl::context::tls_server);
  tls.use_certificate_chain_file(certificate);
  tls.use_private_key_file(key, asio::ssl::context::pem);
  std::ifstream file(certificate);
  const std::string pem(std::istreambuf_iterator<char>(file), {});
  const std::string refused = "tls: failed to verify certificate: x509: certificate ";
  const std::pair<world::ClientTls, std::string> cases[] = {
      {{}, refused + "signed by unknown authority"},
      {{.ca_file = certificate}, refused + "is not valid for 127.0.0.1"},
      {{.ca_file = certificate, .server_name = "vault.test"}, "hello"},
      {{.ca_file = certificate, .server_name = "other.test"}, refused + "is not valid for other.test"},
      {{.ca_file = certificate, .server_name = "*"}, "hello"},
      {{.server_name = "*"}, refused + "signed by unknown authority"},
      {{.ca_path = folder.path(), .server_name = "vault.test"}, "hello"},
      {{.server_name = "vault.test", .ca_pem = pem}, "hello"},
      {{.cert_file = certificate, .key_file = key, .skip_verify = true}, "hello"}};
  const ScriptedServer server(std::vector(std::size(cases), ok), &tls);
  for (const auto& [trust, wanted] : cases) {
    const world::HttpAnswered answer = ask({.url = "https://" + server.address(), .tls = trust});
    EXPECT_EQ(answer.error + answer.body, wanted);
  }
  const std::string missing = folder.path() / "missing.pem";
  EXPECT_EQ(ask({.url = "https://" + server.address(), .tls = {.ca_file = missing}}).error,
            "open " + missing + ": no such file or directory");
}

}  // namespace
}  // namespace io_real::outgoing
