// The requests of a served run in a replay file.
#include <gtest/gtest.h>

#include "simulator/search/replay_file.hpp"

namespace simulator::search {
namespace {

TEST(ServedRequests, KeepEveryByteInAReplayFile) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  ReplayFile file{.scenario = "a.yaml", .files = {{"a.yaml", "until: 1s\n"}}};
  file.played.user = {{{core::Instant{5}, "server-1", "PUT", "/v1/var/a%20b", {{"=a:b", bytes}, {"empty", ""}}, bytes},
                       {core::Instant{6}, "client-1", "DELETE", "/v1/job/web", {}, ""}},
                      core::Instant{7}};
  const auto read = parse_replay_file(text_of(file));
  ASSERT_TRUE(read) << read.error();
  EXPECT_EQ(read->played.user, file.played.user);
}

TEST(ServedRequests, AreRefusedWithTheirLineIfInvalid) {
  for (const std::string line : {"", "9 a PUT /x", "soon a PUT /x =", "9 a PUT /x header =", "9 a PUT /x a:1 a:2 =",
                                 "9 a PUT /x =%4", "9 a PUT /x =%zz", "5 a PUT /x =", "-1 a PUT /x ="}) {
    const auto read =
        parse_replay_file(sealed("nomad-sim replay file, format 1\nrequest 5 a PUT /x =\nrequest " + line + "\n"));
    ASSERT_FALSE(read) << line;
    EXPECT_TRUE(read.error().starts_with("line 3: ")) << read.error();
  }
}

}  // namespace
}  // namespace simulator::search
