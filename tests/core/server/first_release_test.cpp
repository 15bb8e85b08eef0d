// Every release must build the same state from the first release's log, because servers of both apply the same entries
// during an upgrade. `first-release/log` has one command per line, as an index and base64. `first-release/state.snap`
// is the snapshot that the first release saved afterwards.
#include <fstream>
#include <sstream>
#include <string>

#include <gtest/gtest.h>

#include "core/describe/json.hpp"
#include "core/server/archive/archive.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "tests/support/paths.hpp"

namespace tests {
namespace {

using namespace core;

std::string kept(const std::string& name) {
  std::ifstream in(tests::source_dir() + "/tests/core/server/first-release/" + name, std::ios::binary);
  std::ostringstream out;
  out << in.rdbuf();
  return out.str();
}

TEST(FirstRelease, ItsLogMakesTheStateThatItMade) {
  state::State state;
  std::istringstream lines(kept("log"));
  std::uint64_t index = 0;
  for (std::string bytes; lines >> index >> bytes;) {
    const auto payload = describe::from_base64(bytes);
    ASSERT_TRUE(payload);
    const raft::Entry entry{{1}, {index}, raft::EntryKind::command, std::make_shared<const std::string>(*payload)};
    const auto command = server::decode_command(entry, 1);
    ASSERT_TRUE(command) << index << ": " << command.error().error;
    EXPECT_EQ(state.apply(index, *command->command).error, "") << index;
  }
  const auto archive = server::open_archive(kept("state.snap"));
  ASSERT_TRUE(archive) << archive.error();
  EXPECT_EQ(index, archive->meta.index);
  const auto saved = server::open_snapshot(archive->snapshot, 1);
  ASSERT_TRUE(saved) << saved.error();
  EXPECT_EQ(state.hash(), saved->hash()) << "a command does something else than it did: let a new field of the command "
                                            "ask for that (core/server/README.md)";
}

}  // namespace
}  // namespace tests
