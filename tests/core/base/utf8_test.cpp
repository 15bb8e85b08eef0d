#include "core/base/utf8.hpp"

#include <gtest/gtest.h>

namespace core::base {
namespace {

TEST(Utf8, WhatIsValidStays) {
  for (const std::string text : {"", "plain", "Z\xc3\xbcrich \xe2\x82\xac \xf0\x9f\x98\x80"}) {
    EXPECT_TRUE(is_utf8(text));
    EXPECT_EQ(valid_utf8(text), text);
  }
}

TEST(Utf8, EachByteThatIsNoneIsReplaced) {
  const std::string bad = "\xef\xbf\xbd";
  EXPECT_EQ(valid_utf8("caf\xe9!"), "caf" + bad + "!");
  EXPECT_EQ(valid_utf8("\xff\xfe"), bad + bad);
  EXPECT_EQ(valid_utf8("\xe2\x82"), bad + bad);                             // truncated
  EXPECT_EQ(valid_utf8("\xed\xa0\x80"), bad + bad + bad);                   // a surrogate
  EXPECT_EQ(valid_utf8("\xc0\xaf"), bad + bad);                             // overlong encoding
  EXPECT_EQ(valid_utf8("\xf4\x90\x80\x80x"), bad + bad + bad + bad + "x");  // past U+10FFFF
}

}  // namespace
}  // namespace core::base
