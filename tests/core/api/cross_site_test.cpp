// Tests the protection against cross-site requests from a browser.
#include <gtest/gtest.h>

#include "core/api/cross_site.hpp"

namespace core::api {
namespace {

using Headers = std::map<std::string, std::string>;

bool is_refused(Headers headers, const std::string& allowed = "", const std::string& method = "PUT") {
  headers.emplace("host", "nomad.example:4646");
  return refused_as_cross_site({.method = method, .target = "/v1/jobs", .headers = std::move(headers)}, allowed)
      .has_value();
}

TEST(CrossSite, ProgramsAndOwnPagesMayChangeThings) {
  EXPECT_FALSE(is_refused({}));
  EXPECT_FALSE(is_refused({{"origin", "http://nomad.example:4646"}}));
  EXPECT_FALSE(is_refused({{"origin", "https://NOMAD.example:4646"}}));
  EXPECT_FALSE(is_refused({{"origin", "https://proxy.example"}, {"sec-fetch-site", "same-origin"}}));
  EXPECT_FALSE(is_refused({{"origin", "http://proxy.example"}, {"x-forwarded-host", "proxy.example"}}));
}

TEST(CrossSite, PagesOfOtherSitesMayNot) {
  EXPECT_TRUE(is_refused({{"origin", "http://nomad.example"}}));
  EXPECT_TRUE(is_refused({{"origin", "http://evil.example"}}, "", "POST"));
  EXPECT_TRUE(is_refused({{"origin", "http://evil.example"}}, "", "DELETE"));
  EXPECT_TRUE(is_refused({{"origin", "null"}}));
  EXPECT_TRUE(is_refused({{"sec-fetch-site", "cross-site"}}));
  EXPECT_TRUE(is_refused({{"sec-fetch-site", "same-site"}, {"origin", "http://other.example"}}));
  EXPECT_FALSE(is_refused({{"origin", "http://evil.example"}}, "", "GET")) << "what it reads the browser keeps from it";
}

TEST(CrossSite, OperatorsLetPagesIn) {
  EXPECT_FALSE(is_refused({{"origin", "https://ui.example"}}, "https://ui.example"));
  EXPECT_FALSE(is_refused({{"origin", "https://ui.example"}, {"sec-fetch-site", "cross-site"}}, "*"));
  EXPECT_TRUE(is_refused({{"origin", "https://evil.example"}}, "https://ui.example"));
}

TEST(CrossSite, WhoShowsATokenKnowsIt) {
  EXPECT_FALSE(is_refused({{"origin", "http://proxied.example"}, {"x-nomad-token", "secret"}}));
  EXPECT_TRUE(is_refused({{"origin", "http://evil.example"}, {"x-nomad-token", ""}}));
  EXPECT_FALSE(is_refused({{"origin", "http://proxied.example"}, {"authorization", "Bearer secret"}}));
  EXPECT_TRUE(is_refused({{"origin", "http://evil.example"}, {"authorization", "Basic YTpi"}}));
}

}  // namespace
}  // namespace core::api
