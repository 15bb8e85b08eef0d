// Tests that the filter finds secrets in quoted and escaped forms, and leaves other text unchanged.
#include "core/client/task/secret_filter.hpp"

#include <gtest/gtest.h>

#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "core/base/url.hpp"

namespace core::client {
namespace {

std::string json_quoted(const std::string& text) { return boost::json::serialize(boost::json::value(text)); }

TEST(SecretFilter, FindsEachEncoding) {
  for (const std::string secret :
       {"Marker12345", "Marker 1+2&3<4>\"5\"", "Marker\\n%41\\x", "Marker\nline two\t\xc3\xa4"}) {
    SecretFilter filter;
    filter.add(secret);
    for (const std::string& form : {secret, json_quoted(secret), json_quoted(json_quoted(secret)),
                                    base::url_escaped(secret), json_quoted(base::url_escaped(secret))}) {
      const std::string told = filter.apply("before " + form + " after");
      EXPECT_FALSE(told.contains("Marker")) << told;
      EXPECT_TRUE(told.starts_with("before ") && told.ends_with(" after")) << told;
    }
    EXPECT_TRUE(filter.apply(base::to_base64(secret + "more")).starts_with("*****"));
  }
}

TEST(SecretFilter, FindsBase64AtEveryAlignment) {
  SecretFilter filter;
  filter.add("Marker12345");
  EXPECT_EQ(filter.apply(base::to_base64("me:Marker12345")), "bWU6*****NDU=");
  EXPECT_EQ(filter.apply(base::to_base64("you:Marker12345")), "eW91Ok1h*****");
  EXPECT_EQ(filter.apply(base::to_base64("user:Marker12345")), "dXNlcjpN*****NQ==");
}

TEST(SecretFilter, FindsTheEscapesOfGoAndHtmlAndAValueThatIsCutOff) {
  SecretFilter filter;
  filter.add("a<b>&\xc3\xa4 secret");
  EXPECT_EQ(filter.apply(R"(1 a\u003cb\u003e\u0026\u00e4 secret 2)"), "1 ***** 2");
  EXPECT_EQ(filter.apply(R"(1 a&lt;b&gt;&amp;\xc3\xa4+secret 2)"), "1 ***** 2");
  EXPECT_EQ(filter.apply("1 a<b>&\xc3\xa4 se"), "1 *****");
  EXPECT_EQ(filter.apply("613c623e26c3a420736563726574"), "*****");
}

TEST(SecretFilter, LeavesOtherTextAndShortValuesAlone) {
  SecretFilter filter;
  filter.add("true");
  filter.add("password");
  for (const std::string text : {"true", "a passwor, %4 \\u00 &amp", "\\\\ %41 passwo rd"})
    EXPECT_EQ(filter.apply(text), text);
}

TEST(SecretFilter, KeepsTheNewestOfTooManyValues) {
  SecretFilter filter;
  for (int number = 0; number < 2000; ++number) filter.add(std::to_string(number) + "-secret-value");
  EXPECT_EQ(filter.apply("1999-secret-value"), "*****");
}

}  // namespace
}  // namespace core::client
