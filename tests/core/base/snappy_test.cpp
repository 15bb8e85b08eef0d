#include "core/base/snappy.hpp"

#include <string>

#include <gtest/gtest.h>

namespace {

using core::base::from_snappy_block;
using core::base::snappy_block;

TEST(Snappy, GivesBackWhatItWasGiven) {
  for (const std::size_t size : {0U, 1U, 60U, 61U, 255U, 256U, 65'536U, 70'001U}) {
    std::string text;
    for (std::size_t i = 0; i < size; ++i) text += static_cast<char>(i * 31 % 251);
    EXPECT_EQ(from_snappy_block(snappy_block(text), size), text) << size;
  }
}

// Google's encoder writes "abcabcabcabcabcabcabcabc" as a three-byte literal and an overlapping copy.
TEST(Snappy, ReadsCopies) {
  const std::string block(
      "\x18\x08"
      "abc"
      "\x52\x03\x00",
      8);
  EXPECT_EQ(from_snappy_block(block, 100), "abcabcabcabcabcabcabcabc");
}

TEST(Snappy, RefusesWhatIsNoBlock) {
  const std::string good = snappy_block("hello, world");
  EXPECT_FALSE(from_snappy_block(good, 5)) << "more than may be";
  EXPECT_FALSE(from_snappy_block(good.substr(0, 6), 100)) << "cut off";
  EXPECT_FALSE(from_snappy_block("", 100));
  EXPECT_FALSE(from_snappy_block(std::string("\x05\x01\x09", 3), 100)) << "a copy of what is not there";
}

}  // namespace
