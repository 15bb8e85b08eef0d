// Tests how large frames are cut into pieces and joined again.
#include "core/agent/rpc/bulk.hpp"

#include <gtest/gtest.h>

#include "core/wire/rpc/framing.hpp"

namespace core::agent {
namespace {

class Bulk : public testing::Test {
 protected:
  void add(std::uint64_t call, std::size_t bytes) {
    sender.add(now, {{call}, true},
               encode_frame(wire::rpc::Envelope{{call}, true, wire::rpc::ApiMore{{std::string(bytes, 'x')}}}));
  }
  /// Carries what may be sent now, and confirms it after `delay`. Returns the number of bytes.
  std::size_t round_trip(Duration delay) {
    std::size_t bytes = 0;
    while (const auto envelope = sender.next(now)) {
      const auto& piece = base::get<wire::rpc::Piece>(envelope->body);
      bytes += piece.bytes.data.size();
      if (const auto whole = receiver.take({envelope->call, envelope->reply}, piece).value())
        arrived.push_back(base::get<wire::rpc::ApiMore>(whole->body).message.data.size());
    }
    sender.confirm(now += delay, receiver.receipt());
    return bytes;
  }

  Instant now;
  BulkSender sender;
  BulkReceiver receiver;
  std::vector<std::size_t> arrived;
};

TEST_F(Bulk, CallsTakeTurnsAndEachKeepsItsOrder) {
  add(1, 900'000);
  add(1, 5);
  add(2, 50'000);
  while (!sender.is_idle()) round_trip(1ms);
  EXPECT_EQ(arrived, (std::vector<std::size_t>{50'000, 900'000, 5}));
}

TEST_F(Bulk, TheWindowGrowsUntilPiecesQueue) {
  add(1, 9'000'000);
  const std::size_t first = round_trip(100ms);
  EXPECT_EQ(round_trip(100ms), 2 * first);
  EXPECT_EQ(round_trip(1s), 4 * first);
  EXPECT_EQ(round_trip(1s), 2 * first);
}

TEST_F(Bulk, AWithdrawnFrameLeavesNothingBehind) {
  add(1, 900'000);
  round_trip(1ms);
  sender.withdraw({{1}, true});
  round_trip(1ms);
  EXPECT_TRUE(sender.is_idle() && arrived.empty());
  EXPECT_EQ(sender.queued_bytes() + receiver.held(), 0U);
}

TEST_F(Bulk, BadPiecesAreRefused) {
  const std::string nested = encode_frame(wire::rpc::Envelope{{1}, true, wire::rpc::Piece{{"x"}}});
  for (const std::string& bytes : {std::string("no frame"), nested, nested.substr(0, 5)})
    EXPECT_FALSE(receiver.take({}, {{bytes}, true}).has_value());
  EXPECT_TRUE(receiver.take({}, {{std::string(wire::rpc::max_frame_bytes, 'x')}}).has_value());
  EXPECT_FALSE(receiver.take({}, {{"x"}}).has_value());
}

}  // namespace
}  // namespace core::agent
