#include "core/gossip/moves.hpp"

#include <set>

#include <gtest/gtest.h>

namespace core::gossip {
namespace {

class MovesTest : public testing::Test {
 protected:
  using Verdict = Moves::Verdict;

  /// Runs for four seconds, in which only these addresses answer, and returns the verdict on the claim.
  Verdict verdict_on(const Address& claim, const std::set<Address>& answering) {
    moves.claimed(now, node, claim, seq_no);
    now += std::chrono::seconds(4);
    while (moves.deadline() <= now)
      for (const Moves::Action& action : moves.due(moves.deadline()))
        if (action.kind == Moves::Action::Kind::ping && answering.contains(action.address)) moves.acked(action.seq_no);
    return moves.claimed(now, node, claim, seq_no);
  }

  const Address first = *Address::parse("10.0.0.1:4648");
  const Address second = *Address::parse("10.0.0.2:4648");
  const Address third = *Address::parse("10.0.0.3:4648");
  Node node{std::make_shared<const Identity>("a", first, "", ProtocolVersions{})};
  Moves moves{std::chrono::seconds(3)};
  Instant now;
  SeqNo seq_no;
};

TEST_F(MovesTest, AMemberHasMovedIfOnlyItsNewAddressAnswers) {
  EXPECT_EQ(verdict_on(second, {second}), Verdict::moved);
}

TEST_F(MovesTest, OldNewsMovesNobody) { EXPECT_EQ(verdict_on(second, {first}), Verdict::unknown); }

TEST_F(MovesTest, ACutMovesNobody) { EXPECT_EQ(verdict_on(second, {}), Verdict::unknown); }

TEST_F(MovesTest, ACopyDoesNotTakeOverWhileTheOriginalRestarts) {
  EXPECT_EQ(verdict_on(second, {first, second}), Verdict::copied);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(verdict_on(second, {second}), Verdict::copied);
  EXPECT_EQ(verdict_on(third, {second, third}), Verdict::moved);
}

}  // namespace
}  // namespace core::gossip
