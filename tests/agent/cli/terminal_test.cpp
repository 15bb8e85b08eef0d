// Tests for the escape sequence that ends an interactive terminal session.
#include <gtest/gtest.h>

#include "agent/cli/allocs/terminal.hpp"

namespace {

using agent::cli::EscapeFilter;

TEST(Escapes, EndTheSessionAtTheBeginningOfALine) {
  EscapeFilter filter('~');
  EXPECT_EQ(filter.take("ls ~."), "ls ~.");
  EXPECT_FALSE(filter.ended());
  EXPECT_EQ(filter.take("\r~"), "\r");
  EXPECT_EQ(filter.take(".more"), "");
  EXPECT_TRUE(filter.ended());
}

TEST(Escapes, GiveWayToOtherKeys) {
  EscapeFilter filter('~');
  EXPECT_EQ(filter.take("~/bin/x\n"), "~/bin/x\n");
  EXPECT_EQ(filter.take("~~."), "~.");
  EXPECT_FALSE(filter.ended());
  EscapeFilter none('\0');
  EXPECT_EQ(none.take("~."), "~.");
  EXPECT_FALSE(none.ended());
}

}  // namespace
