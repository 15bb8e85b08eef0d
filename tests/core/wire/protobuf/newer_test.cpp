// Tests the detection of fields that an older release cannot read.
#include <algorithm>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "core/describe/compare.hpp"
#include "core/raft/types.hpp"
#include "core/state/command.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "tests/support/wire_types.hpp"

namespace tests {
namespace {

using namespace core;
using wire::protobuf::Codec;
using wire::protobuf::Newer;

std::vector<std::string> paths(const std::vector<Newer>& newer) {
  std::vector<std::string> out;
  for (const Newer& one : newer) out.push_back(one.path);
  return out;
}

state::LogEntry with_a_newer_record() {
  return {state::RestoreSnapshot{.restore_id = "r",
                                 .entries = {{state::RestorePartRecord{}}, {state::SnapshotLevel{2, "1.7.0"}}}}};
}

TEST(Newer, AMessageThatTheFirstReleaseHadNotIsOfALaterLevel) {
  const state::NewerEntry entry{3, "1.7.0", {}};
  std::string bytes;
  const auto& codec = wire::protobuf::codec_of<state::NewerEntry>();
  EXPECT_EQ(codec.append(bytes, &entry), 2);
  EXPECT_EQ(paths(wire::protobuf::newer_than(1, entry)), (std::vector<std::string>{"level", "version"}));
  EXPECT_TRUE(wire::protobuf::newer_than(2, entry).empty());
  std::string older;
  EXPECT_EQ(codec.append(older, &entry, 0, 1), 1);
  EXPECT_EQ(older, "") << "all of it is left out";
}

TEST(Newer, AWordOfAnEnumCannotBeLeftOut) {
  const raft::Entry entry{{1}, {1}, raft::EntryKind::newer_command, {}};
  const auto newer = wire::protobuf::newer_than(1, entry);
  ASSERT_EQ(paths(newer), std::vector<std::string>{"kind"});
  EXPECT_FALSE(newer.front().can_be_left_out);
  std::string bytes;
  EXPECT_EQ(wire::protobuf::codec_of<raft::Entry>().append(bytes, &entry, 0, 1), 2);
}

TEST(Newer, NorCanAnAlternativeAndItsPlaceIsTold) {
  const auto newer = wire::protobuf::newer_than(1, with_a_newer_record());
  ASSERT_EQ(paths(newer), std::vector<std::string>{"restore_snapshot.entries[1].snapshot_level"});
  EXPECT_FALSE(newer.front().can_be_left_out);
  EXPECT_EQ(newer.front().within, (std::vector<std::string_view>{"nomad.state.LogEntry", "nomad.state.RestoreSnapshot",
                                                                 "nomad.state.SnapshotEntry"}));
}

// Checks every type with random values.
TEST(Newer, WhatIsWrittenForAnOlderReaderNeedsNoMoreThanItKnows) {
  for (const ValueType& kind : wire_types()) {
    const Codec codec(*kind.type);
    const bool holds = rc::check(kind.type->name, [&] {
      const Value value = *arbitrary_value(kind);
      std::string whole;
      std::string older;
      const auto level = codec.append(whole, value.at.get());
      const auto left = codec.append(older, value.at.get(), 0, 1);
      const auto born = kind.make();
      const auto newer = codec.newer_than(1, value.at.get(), born.get());
      if (level == 1) {
        RC_ASSERT(whole == older);
        RC_ASSERT(newer.empty());
      }
      const bool all_can_go = std::ranges::all_of(newer, &Newer::can_be_left_out);
      RC_ASSERT((left == 1) == all_can_go);
      // A value encoded for the older release decodes without any newer fields.
      const auto read = kind.make();
      RC_ASSERT(codec.decode(older, read.get()).has_value());
      std::string again;
      RC_ASSERT(codec.append(again, read.get()) == left);
      RC_ASSERT(again == older);
    });
    EXPECT_TRUE(holds) << kind.type->name;
  }
}

}  // namespace
}  // namespace tests
