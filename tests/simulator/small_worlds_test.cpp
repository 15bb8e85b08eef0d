// Small worlds are functions of their choices, and share the minimiser and the replay format with whole clusters.
#include <filesystem>
#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "simulator/search/keep.hpp"
#include "simulator/tools/commands/replay_input.hpp"
#include "simulator/worlds/raft/history.hpp"

namespace simulator::worlds {
namespace {

TEST(SmallWorlds, ReplayFromTheirRecordedChoicesWithOrWithoutAStory) {
  for (const char* name : {"gossip", "jobs", "raft"}) {
    const SmallWorld& world = *search::find_small_world(name);
    const search::Subject subject(world, 8);
    const RunResult first = subject.run({.seed = 3, .record = true});
    io_sim::Choices recorded(first.choices);
    const Outcome again = world.play(recorded, 8, Detail::everything);
    EXPECT_EQ(again.hash, first.trace_hash) << name;
    EXPECT_NE(again.story, "") << name;
    EXPECT_NE(subject.run({.seed = 4}).trace_hash, first.trace_hash) << name;
  }
}

// Fails when two steps draw a 3.
Outcome play_two_threes(io_sim::Choices& choices, std::size_t max_steps, Detail /*detail*/) {
  Outcome out;
  for (io_sim::Stream& step : draw_steps(choices, max_steps)) {
    out.produced += step.below(4) == 3 ? 1 : 0;
    out.hash += step.below(100);
  }
  if (out.produced >= 2) out.violation = {"THREES", {}, "two steps drew a 3"};
  return out;
}

TEST(SmallWorlds, AFailureIsMinimisedAndSaved) {
  const SmallWorld world{"threes", "", "", 1, 100, play_two_threes};
  const search::Subject subject(world, 100);
  const auto kept =
      search::keep(subject, subject.run({}), {.folder = testing::TempDir(), .time = std::chrono::hours(1)});
  ASSERT_TRUE(kept) << kept.error();
  std::ifstream in(kept->path);
  const auto file = search::parse_replay_file(std::string(std::istreambuf_iterator<char>(in), {}));
  ASSERT_TRUE(file) << file.error();
  EXPECT_EQ(file->max_steps, 100U);
  EXPECT_EQ(file->played.choices.size(), 2U);
  for (const auto& [name, values] : file->played.choices) EXPECT_EQ(values, (io_sim::Values{1, 3})) << name;
  const auto input = commands::read_replay_input(kept->path);
  ASSERT_FALSE(input);
  EXPECT_EQ(input.error(), kept->path + ": this build has no world \"threes\"");
  std::filesystem::remove(kept->path);
}

TEST(SmallWorlds, AnInvalidWorldLineIsRefused) {
  const auto parses = [](const std::string& lines) {
    return search::parse_replay_file(search::sealed("nomad-sim replay file, format 1\n" + lines)).has_value();
  };
  EXPECT_TRUE(parses("world raft 1000\n"));
  for (const char* lines : {"world raft\n", "world raft 1001\n", "world  3\n", "world raft 3\nscenario a\nfile a\n"})
    EXPECT_FALSE(parses(lines)) << lines;
}

TEST(RaftWorld, HoldsAndReachesTheRareSituations) {
  std::map<std::string, int> histories;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    io_sim::Choices choices(seed);
    const Outcome outcome = raft_world.play(choices, raft_world.default_steps, Detail::nothing);
    ASSERT_FALSE(outcome.violation) << "seed " << seed << ": " << outcome.violation->what;
    for (const auto& [situation, count] : outcome.situations) histories[situation] += count > 0 ? 1 : 0;
  }
  for (const char* situation :
       {"a stale tail of 30 entries or more was removed", "a leader received an acknowledgement from an earlier term",
        "a heartbeat reply from an earlier term arrived during a read",
        "a candidate received a vote from an earlier term",
        "the term changed while acknowledgements waited for the disk", "an uncommitted membership change was removed",
        "a leader was elected with an uncommitted membership change", "a snapshot was installed"})
    EXPECT_GE(histories[situation], 10) << situation;
}

}  // namespace
}  // namespace simulator::worlds
