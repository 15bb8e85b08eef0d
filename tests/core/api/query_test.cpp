// Tests how requests appear in the log.
#include <gtest/gtest.h>

#include "core/api/query.hpp"

namespace core::api {
namespace {

TEST(Query, TheLogHasNoSecretsOfIt) {
  EXPECT_EQ(without_secrets("/v1/jobs"), "/v1/jobs");
  EXPECT_EQ(without_secrets("/v1/jobs?"), "/v1/jobs?");
  EXPECT_EQ(without_secrets("/v1/jobs?prefix=a%20b&token=s3cr3t&wait=5s"),
            "/v1/jobs?prefix=a%20b&token=<hidden>&wait=5s");
  EXPECT_EQ(without_secrets("/?ott=a"), "/?ott=<hidden>");
  EXPECT_EQ(without_secrets("/ui/?Code=a=b&&STATE=&x"), "/ui/?Code=<hidden>&&STATE=<hidden>&x");
  EXPECT_EQ(without_secrets("/v1/jobs?to%6Ben=s3cr3t"), "/v1/jobs?to%6Ben=<hidden>");
  EXPECT_EQ(without_secrets("/v1/jobs?tokens=3&%zz=1"), "/v1/jobs?tokens=3&%zz=1");
}

}  // namespace
}  // namespace core::api
