// Tests which files a server writes at startup, and what becomes of the calls that arrive meanwhile.
#include <gtest/gtest.h>

#include "core/server/server.hpp"
#include "core/storage/frame.hpp"

namespace tests::starting {
namespace {

using namespace core;

// Returns the files that a server writes before it uses its log, if the log's first segment contains `bytes`.
std::vector<std::string> files_written_beside(const std::string& bytes) {
  server::Server started(server::Config{}, Rng(1));
  world::Effects reads;
  world::Effects writes;
  std::vector<server::Output> outputs;
  std::vector<state::Touched> touched;
  server::Effects reading{reads, outputs, touched};
  server::Effects writing{writes, outputs, touched};
  started.handle(Now{}, world::Woken{}, reading);
  for (const auto& effect : reads) {
    const auto* read = core::base::get_if<world::ReadDirectory>(&effect);
    if (read == nullptr) continue;
    world::DirectoryRead answer{read->token, {}, ""};
    if (read->path == "server") answer.files.push_back({"node-id", "9a1b6b4e-6a37-4f3e-9d0c-0d6b8c6f1a2e"});
    if (read->path == "server/raft/wal") answer.files.push_back({"00000000000000000001.wal", bytes});
    started.handle(Now{}, answer, writing);
  }
  EXPECT_FALSE(writes.empty());
  std::vector<std::string> files;
  for (const auto& effect : writes)
    if (const auto* batch = core::base::get_if<world::DiskBatch>(&effect))
      for (const world::DiskOp& operation : batch->ops)
        if (const auto* write = core::base::get_if<world::WriteAt>(&operation)) files.push_back(write->path);
  return files;
}

TEST(Starting, MarksALogThatHasNoMarker) {
  EXPECT_EQ(files_written_beside(storage::encode(storage::SegmentHeader{.number = 1, .first_index = 1})),
            std::vector<std::string>{"server/has-log"});
}

// Recovery removes an unfinished first segment. If the server had written its log marker file, the next start would
// treat the log as lost and choose a new server ID.
TEST(Starting, DoesNotMarkAFirstSegmentThatWasNeverFinished) {
  EXPECT_EQ(files_written_beside(""), std::vector<std::string>{});
  EXPECT_EQ(files_written_beside(std::string(4096, '\0')), std::vector<std::string>{});
}

// A client whose blocking query is dropped learns of no allocation for five minutes.
TEST(Starting, RefusesTheCallsThatItHasNoRoomToHold) {
  constexpr std::uint64_t calls = 5000;
  server::Server starting(server::Config{}, Rng(1));
  world::Effects reads;
  std::vector<server::Output> outputs;
  std::vector<state::Touched> touched;
  server::Effects effects{reads, outputs, touched};
  starting.handle(Now{}, world::Woken{}, effects);
  for (std::uint64_t call = 1; call <= calls; ++call)
    starting.handle(Now{}, server::Asked{{call}, {call}, wire::rpc::NodeAllocsWanted{"node", "", 1, 5min}}, effects);
  ASSERT_FALSE(outputs.empty());
  EXPECT_LT(outputs.size(), calls) << "the first calls wait for the start";
  std::uint64_t next = calls - outputs.size();
  for (const server::Output& output : outputs) {
    const auto& reply = core::base::get<server::Reply>(output);
    ASSERT_EQ(reply.call.value, ++next);
    ASSERT_EQ(core::base::get<wire::rpc::Failure>(reply.body).code, wire::rpc::FailureCode::no_leader);
  }
}

}  // namespace
}  // namespace tests::starting
