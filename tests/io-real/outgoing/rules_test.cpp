// Tests the rules for following redirects and selecting a proxy.
#include <gtest/gtest.h>

#include "io-real/outgoing/proxies.hpp"
#include "io-real/outgoing/redirects.hpp"

namespace io_real::outgoing {
namespace {

using core::world::CallHttp;

std::string after(const CallHttp& call, std::uint16_t status, const std::string& location) {
  const auto next = redirected(call, {.status = status, .headers = {{"location", location}}});
  return next ? next->method + " " + next->url + " " + next->body : "final";
}

TEST(Redirects, RepeatTheRequestOrMakeAGetOfIt) {
  const CallHttp put{.method = "PUT", .url = "http://a.test:8200/v1/x?y", .body = "b"};
  EXPECT_EQ(after(put, 307, "https://b.test/v1/x"), "PUT https://b.test/v1/x b");
  EXPECT_EQ(after(put, 308, "//b.test/z"), "PUT http://b.test/z b");
  EXPECT_EQ(after(put, 302, "z#part"), "GET http://a.test:8200/v1/z ");
  EXPECT_EQ(after(put, 301, "/z?q"), "GET http://a.test:8200/z?q ");
  EXPECT_EQ(after(put, 304, "/z"), "final");
  EXPECT_EQ(after(put, 201, "/z"), "final");
  EXPECT_EQ(after(put, 307, "not a URL"), "final");
}

TEST(Redirects, NeverMakeAGetOfAPost) {
  const CallHttp post{.method = "POST", .url = "http://a.test/x", .body = "b"};
  for (const std::uint16_t status : {301, 302, 303}) EXPECT_EQ(after(post, status, "/z"), "final");
  EXPECT_EQ(after(post, 308, "/z"), "POST http://a.test/z b");
}

TEST(Redirects, KeepSecretsSafe) {
  EXPECT_EQ(after({.url = "https://a.test/"}, 307, "http://a.test/"), "final");
  EXPECT_EQ(after({.url = "http://a.test/"}, 307, "ftp://a.test/"), "final");
  EXPECT_EQ(after({.url = "http://a.test/", .headers = {{"Authorization", {"Bearer x"}}}}, 307, "/b"), "final");
  const CallHttp form{.url = "http://a.test/", .headers = {{"Content-Type", {"application/x-www-form-urlencoded"}}}};
  EXPECT_EQ(after(form, 307, "/b"), "final");
}

TEST(Redirects, LeaveAUnixSocketOnlyForAnotherHost) {
  const CallHttp call{.url = "http://vault/v1/x", .unix_socket = "vault.sock"};
  EXPECT_EQ(redirected(call, {.status = 307, .headers = {{"location", "/y"}}})->unix_socket, "vault.sock");
  EXPECT_EQ(redirected(call, {.status = 307, .headers = {{"location", "http://b.test/"}}})->unix_socket, "");
}

TEST(Proxies, FollowGosRules) {
  const Proxies proxies{"plain", "secure",
                        "Corp.test, .sub.test,*.star.test,port.test:81,192.0.2.0/28,192.0.2.99:82,,"};
  for (const char* const url :
       {"http://localhost:8500", "https://127.0.0.2", "http://[::1]:1", "http://corp.test", "https://A.CORP.test",
        "http://a.sub.test", "http://a.star.test", "http://port.test:81", "http://192.0.2.5", "http://192.0.2.99:82"})
    EXPECT_EQ(proxies.of(url), "") << url;
  for (const char* const url : {"http://notcorp.test", "http://sub.test", "http://port.test", "http://192.0.2.16",
                                "http://192.0.2.99", "http://[2001:db8::1]"})
    EXPECT_EQ(proxies.of(url), "plain") << url;
  EXPECT_EQ(proxies.of("https://other.test"), "secure");
  EXPECT_EQ((Proxies{"plain", "secure", "*"}.of("https://other.test")), "");
}

}  // namespace
}  // namespace io_real::outgoing
