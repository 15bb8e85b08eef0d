#include "core/base/phrase.hpp"

#include <gtest/gtest.h>

namespace core::base {
namespace {

TEST(Phrase, ReadsBackWhatItWrote) {
  constexpr Phrase phrase{"check \"{}\" unhealthy"};
  EXPECT_EQ(phrase.with("up"), "check \"up\" unhealthy");
  for (const char* subject : {"up", "", "{}", "\" unhealthy"})
    EXPECT_EQ(phrase.subject_in(phrase.with(subject)), subject);
}

TEST(Phrase, MatchesOnlyAWholeText) {
  constexpr Phrase with_gap{"ab{}ba"};
  for (const char* text : {"", "ab", "aba", "xabba", "abbax"}) EXPECT_FALSE(with_gap.matches(text)) << text;
  constexpr Phrase fixed{"Node drain complete"};
  EXPECT_TRUE(fixed.matches(fixed.with("ignored")));
  EXPECT_FALSE(fixed.matches("Node drain completed"));
}

}  // namespace
}  // namespace core::base
