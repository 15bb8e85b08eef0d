// Tests row size limits: errors name the limit, and data written before the limits existed still loads.
#include <gtest/gtest.h>

#include "core/base/utf8.hpp"
#include "core/server/archive/archive.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/server/requests/row_limits.hpp"
#include "core/state/limits.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace tests {
namespace {

using namespace core;
using namespace core::server;

state::RegisterJob registration_with(std::optional<model::ScalingEvent> event = {}) {
  state::RegisterJob command;
  command.job.namespace_ = "default";
  command.job.id = "scaled";
  command.scaling = std::move(event);
  return command;
}

model::ScalingEvent scaling_event_of(std::string message, std::string group = "work") {
  return {.task_group = std::move(group), .message = std::move(message)};
}

testing::AssertionResult names_limit(const std::string& refusal, std::string_view subject, std::size_t limit) {
  if (refusal.starts_with(subject) && refusal.contains("the limit is " + std::to_string(limit) + ' '))
    return testing::AssertionSuccess();
  return testing::AssertionFailure() << "the refusal is \"" << refusal << '"';
}

TEST(RowLimits, ARowIsAcceptedUpToItsLastByte) {
  model::Node node;
  node.name.assign(state::max_row_bytes, 'x');
  node.name.resize(2 * state::max_row_bytes - wire::protobuf::encode(node).size());
  ASSERT_EQ(wire::protobuf::encode(node).size(), state::max_row_bytes);
  EXPECT_EQ(refusal_of_row(node), "");
  node.name += 'x';
  EXPECT_TRUE(names_limit(refusal_of_row(node), "the node is too large", state::max_row_bytes));
}

TEST(RowLimits, ARefusalNamesTheRowThatIsTooLarge) {
  const std::string large(state::max_row_bytes, 'x');
  auto command = registration_with();
  EXPECT_EQ(refusal_of_rows(command), "");
  command.job.name = large;
  EXPECT_TRUE(names_limit(refusal_of_rows(command), "the job is", state::max_row_bytes));

  command = registration_with();
  model::JobSource source;
  source.source = large;
  command.source = std::make_shared<const model::JobSource>(std::move(source));
  EXPECT_TRUE(names_limit(refusal_of_rows(command), "the job's source", state::max_row_bytes));

  model::Allocation alloc;
  alloc.name = large;
  EXPECT_TRUE(names_limit(refusal_of_row(alloc), "the allocation", state::max_row_bytes));
  EXPECT_TRUE(names_limit(refusal_of_rows(state::SetClusterMetadata{large, {}}), "the object", state::max_row_bytes));
  EXPECT_EQ(refusal_of_rows(state::DeleteEvals{{large, large}, {}}), "") << "a list of IDs is no row";
}

TEST(RowLimits, ASmallRowOfTooManyItemsIsRefused) {
  auto command = registration_with();
  command.job.datacenters.assign(state::max_row_items, "d");
  EXPECT_EQ(refusal_of_rows(command), "");
  command.job.datacenters.emplace_back("d");
  EXPECT_TRUE(names_limit(refusal_of_rows(command), "the job has too many elements", state::max_row_items));
}

TEST(RowLimits, JsonThatIsTooDeepToBeReadBackIsRefused) {
  auto event = scaling_event_of("");
  for (std::size_t depth = 0; depth <= wire::protobuf::max_json_depth; ++depth)
    event.meta = boost::json::object{{"in", event.meta}};
  EXPECT_TRUE(
      names_limit(refusal_of_rows(registration_with(event)), "the scaling event", wire::protobuf::max_json_depth));
}

TEST(RowLimits, TheMessageAndTheMetadataOfAScalingEventShareOneLimit) {
  auto event = scaling_event_of(std::string(state::max_scaling_event_bytes, 'x'));
  EXPECT_EQ(refusal_of_event(event), "");
  event.meta = boost::json::object{};
  EXPECT_TRUE(names_limit(refusal_of_event(event), "the message and metadata", state::max_scaling_event_bytes));
}

// The state keeps only 20 events per group, so the test needs many groups to reach the row size limit.
TEST(RowLimits, TheOldestScalingEventsMakeRoomForNewOnes) {
  state::State state;
  const std::uint64_t count = state::max_row_bytes / state::max_scaling_event_bytes + 10;
  for (std::uint64_t index = 1; index <= count; ++index) {
    auto command = registration_with(
        scaling_event_of(std::string(state::max_scaling_event_bytes, 'x'), "group-" + std::to_string(index)));
    if (const auto row = state.scaling_events("default", "scaled"))
      command.drop_scaling_events = events_to_drop(*row, *command.scaling);
    ASSERT_EQ(state.apply(index, command).error, "");
  }
  const auto row = state.scaling_events("default", "scaled");
  EXPECT_LE(wire::protobuf::encode(*row).size(), state::max_row_bytes);
  ASSERT_GT(row->events.size(), 100U);
  EXPECT_EQ(row->events.front().create_index, count);
  EXPECT_EQ(row->events.back().create_index, count + 1 - row->events.size());
}

TEST(RowLimits, ShorteningKeepsSmallEventsAndLeavesValidText) {
  auto small = scaling_event_of("small");
  small.meta = boost::json::object{{"kept", true}};
  auto large = scaling_event_of("x");
  while (large.message.size() <= state::max_scaling_event_bytes) large.message += "é";
  large.meta = small.meta;
  const auto row = shortened({"default", "scaled", {small, large}, 1});
  ASSERT_EQ(row.events.size(), 2U);
  EXPECT_EQ(row.events[0].message, "small");
  EXPECT_EQ(row.events[0].meta, small.meta);
  EXPECT_EQ(refusal_of_event(row.events[1]), "");
  EXPECT_TRUE(row.events[1].message.starts_with("xéé"));
  EXPECT_EQ(base::valid_utf8(row.events[1].message), row.events[1].message);
}

// Imitates release 0.2.0, where five entries of 13 MiB make one row that exceeds the maximum message size.
class OversizedRowTest : public testing::Test {
 protected:
  static constexpr std::size_t message_bytes = 13 << 20;
  static_assert(5 * message_bytes > wire::protobuf::max_bytes);

  void SetUp() override {
    for (std::uint64_t index = 1; index <= 5; ++index) {
      const auto command = registration_with(scaling_event_of(std::to_string(index) + std::string(message_bytes, 'x')));
      ASSERT_EQ(state_.apply(index, command).error, "");
    }
  }

  const raft::SnapshotMeta meta_{{5}, {1}, {1}, {{{"id", "127.0.0.1:4647", {}}}}};
  state::State state_;
};

TEST_F(OversizedRowTest, OpensFromItsSnapshot) {
  const auto opened = open_snapshot(*snapshot_of(state_, meta_, 1 << 20));
  ASSERT_TRUE(opened) << opened.error();
  EXPECT_EQ(opened->hash(), state_.hash());
  const auto row = opened->scaling_events("default", "scaled");
  ASSERT_EQ(row->events.size(), 5U);
  EXPECT_EQ(row->events.back().message.size(), message_bytes + 1);
}

TEST_F(OversizedRowTest, IsRestoredFromItsArchiveWithShorterMessages) {
  auto archive = pack_archive(*snapshot_of(std::exchange(state_, {}), meta_, 1 << 20), {});
  ASSERT_TRUE(archive) << archive.error();
  OpenArchive work(std::make_shared<const std::string>(std::move(*archive)), "restore-1", 256 << 10, {});
  work.run();
  const auto commands = work.take();
  ASSERT_TRUE(commands) << commands.error();
  state::State restored;
  std::uint64_t index = 10;
  for (const auto& command : *commands) {
    const auto encoded = encode_command({*command}, known_level(0), Wish::of_a_user, "");
    ASSERT_TRUE(encoded) << encoded.error();
    EXPECT_LE(encoded->payload->size(), state::max_entry_bytes);
    const auto read = decode_command({.kind = encoded->kind, .payload = encoded->payload});
    ASSERT_TRUE(read) << read.error().error;
    ASSERT_EQ(restored.apply(++index, *read->command).error, "");
  }
  const auto row = restored.scaling_events("default", "scaled");
  ASSERT_NE(row, nullptr);
  std::string beginnings;
  for (const model::ScalingEvent& event : row->events) {
    EXPECT_EQ(refusal_of_event(event), "");
    beginnings += event.message.substr(0, 2);
  }
  EXPECT_EQ(beginnings, "5x4x3x2x1x");
}

}  // namespace
}  // namespace tests
