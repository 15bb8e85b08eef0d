#include "core/base/text.hpp"

#include <gtest/gtest.h>

#include "core/base/backoff.hpp"

namespace core::base {
namespace {

TEST(AsciiText, HandlesEmptyAndOddInput) {
  using Parts = std::vector<std::string_view>;
  EXPECT_EQ(trimmed(" \t a b\r\n"), "a b");
  EXPECT_EQ(trimmed("//", "/"), "");
  EXPECT_EQ(split(",a;;b,", ",;"), (Parts{"a", "b"}));
  EXPECT_EQ(split(",a,", ",", EmptyParts::keep), (Parts{"", "a", ""}));
  EXPECT_EQ(lower_case("AZ@[\xc4"), "az@[\xc4");
  EXPECT_EQ(hex_of_bytes("\x01\xfe"), "01fe");
  EXPECT_EQ(parse_number<std::uint8_t>("255"), 255);
  for (const char* const text : {"", "256", "-1", "1 "}) EXPECT_EQ(parse_number<std::uint8_t>(text), std::nullopt);
  EXPECT_EQ(parse_number<std::uint8_t>("fF", 16), 255);
  for (const char* const text : {"", "400", "8", "0o7"}) EXPECT_EQ(parse_number<std::uint8_t>(text, 8), std::nullopt);
  EXPECT_EQ(trimmed("\v a\f", ascii_spaces), "a");
}

TEST(Backoff, DoublesUpToItsMaximumWithoutOverflow) {
  constexpr Backoff backoff{1s, 5s};
  EXPECT_EQ(backoff.next(0s), 1s);
  EXPECT_EQ(backoff.after(2), 4s);
  EXPECT_EQ(backoff.after(3), 5s);
  EXPECT_EQ((Backoff{1s, Duration::max()}.after(1000)), Duration::max());
}

}  // namespace
}  // namespace core::base
