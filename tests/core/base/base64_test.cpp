// Tests Base64 with both alphabets of RFC 4648.
#include "core/base/base64.hpp"

#include <string>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace core::base {
namespace {

TEST(Base64, PadsOnlyTheStandardAlphabet) {
  EXPECT_EQ(to_base64(""), "");
  EXPECT_EQ(to_base64("n"), "bg==");
  EXPECT_EQ(to_base64("no"), "bm8=");
  EXPECT_EQ(to_base64("nomad!"), "bm9tYWQh");
  EXPECT_EQ(to_base64("\xfb\xff"), "+/8=");
  EXPECT_EQ(to_base64url("\xfb\xff"), "-_8");
}

TEST(Base64, RefusesWhatIsNotOfItsAlphabet) {
  for (const char* const text : {"bg", "bg=", "b===", "====", "bg=a", "bg==bg==", "-_8=", "bm 8"})
    EXPECT_EQ(from_base64(text), std::nullopt) << text;
  for (const char* const text : {"b", "bg==", "+/8", "bm9tY"}) EXPECT_EQ(from_base64url(text), std::nullopt) << text;
}

RC_GTEST_PROP(Base64, ReadsWhatItWrites, (const std::string& bytes)) {
  RC_ASSERT(from_base64(to_base64(bytes)).value_or("refused") == bytes);
  RC_ASSERT(from_base64url(to_base64url(bytes)).value_or("refused") == bytes);
}

}  // namespace
}  // namespace core::base
