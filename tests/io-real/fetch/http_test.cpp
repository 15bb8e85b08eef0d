// Tests HTTP downloads from a server that injects faults.
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <fstream>

#include <spawn.h>

#include "tests/io-real/fetch/fetch_fixture.hpp"

namespace io_real::fetch {
namespace {

const std::string hello = "hello, artifact\n";
const std::string sha256 = "9273c6d42c82b83566b896dd9dac07981a517823ff25c92d13581ce785c44a49";

TEST_F(FetchTest, AFileGoesIntoTheDestination) {
  EXPECT_EQ(fetch("/text"), "");
  EXPECT_EQ(text("local/text"), hello);
  struct stat status{};
  ASSERT_EQ(::stat((task() / "local/text").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 07777, 0644U);
  EXPECT_EQ(status.st_uid, ::geteuid());
  EXPECT_EQ(fetch("/empty"), "");
  EXPECT_EQ(text("local/empty"), "");
  EXPECT_EQ(fetch("/moved"), "");
  EXPECT_EQ(text("local/moved"), hello);
  EXPECT_EQ(fetch("/a b/\u00fcber"), "");
  EXPECT_EQ(text("local/\u00fcber"), hello);
}

TEST_F(FetchTest, AGzipEncodingIsUndoneWithinTheLimit) {
  auto artifact = order("/encoded/text");
  artifact.options["checksum"] = "sha256:" + sha256;
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("local/text"), hello);
  EXPECT_EQ(fetch("/encoded/cut"), "the response has a corrupt gzip encoding");
  artifact = order("/encoded/large");
  artifact.limits.bytes = 100'000;
  EXPECT_EQ(fetch(artifact).error, "the file is larger than the limit of 100000 bytes");
  artifact.headers["accept-encoding"] = "gzip";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_TRUE(text("local/large").starts_with("\x1F\x8B"));
}

TEST_F(FetchTest, ModeFileNamesTheFileItself) {
  auto artifact = order("/text");
  artifact.mode = "file";
  artifact.destination = "web/local/new/folder/name";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("local/new/folder/name"), hello);
  artifact.destination = "web/local/new";
  EXPECT_EQ(fetch(artifact).error, "the destination is a directory; with mode = \"file\" it must be a file path");
}

TEST_F(FetchTest, ErrorsSayWhatTheServerSaidAndLeaveNothing) {
  const auto answer = fetch(order("/missing"));
  EXPECT_EQ(answer.error, "bad response code: 404") << answer.error;
  EXPECT_TRUE(answer.recoverable);
  EXPECT_EQ(fetch("/loop"), "stopped after 10 redirects");
  EXPECT_EQ(fetch("/private"), "bad response code: 401");
  EXPECT_EQ(files(), "");
}

class ResumeTest : public FetchTest {
 protected:
  core::world::ArtifactFetched resume(const std::string& path, const core::world::ArtifactFetched& failed) {
    auto artifact = order(path);
    artifact.resumes = failed.token;
    return attempt(artifact);
  }
};

TEST_F(ResumeTest, ARefusalTellsItsStatusAndIsNotRepeated) {
  const auto first = attempt(order("/flaky"));
  EXPECT_EQ(first.status, 500);
  EXPECT_FALSE(first.interrupted);
  EXPECT_EQ(install(resume("/flaky", first).token), "");
  EXPECT_EQ(text("local/flaky"), hello);
}

TEST_F(ResumeTest, AFileGoesOnWhereItBrokeOff) {
  const auto first = attempt(order("/broken"));
  EXPECT_EQ(first.error, "the server closed the connection before the download was complete");
  EXPECT_TRUE(first.interrupted);
  // The server sends the second half only for a correct range request.
  EXPECT_EQ(install(resume("/broken", first).token), "");
  const std::string whole = text("local/broken");
  EXPECT_EQ(whole.size(), 1024U * 1024U);
  bool same = true;
  for (std::size_t i = 0; i < whole.size(); ++i) same = same && static_cast<unsigned char>(whole[i]) == i % 256;
  EXPECT_TRUE(same);
}

TEST_F(ResumeTest, AFileThatHasChangedStartsAgain) {
  EXPECT_EQ(install(resume("/changed", attempt(order("/changed"))).token), "");
  EXPECT_EQ(text("local/changed"), hello);
}

TEST_F(ResumeTest, AFailedAttemptCannotBeInstalled) {
  const auto second = resume("/always-broken", attempt(order("/always-broken")));
  EXPECT_TRUE(second.interrupted);
  EXPECT_EQ(install(second.token), "the downloaded files no longer exist");
  expect_no_leftovers();
  EXPECT_EQ(files(), "");
}

TEST_F(ResumeTest, WithoutAStagingAreaItStartsFromNothing) {
  EXPECT_EQ(install(resume("/text", fetch(order("/missing"))).token), "");
  EXPECT_EQ(text("local/text"), hello);
}

TEST_F(FetchTest, WhatIsStagedChangesNothingUntilItIsInstalled) {
  const auto staged = attempt(order("/text"));
  EXPECT_EQ(staged.error, "");
  EXPECT_EQ(leftovers(), 1U);
  fetcher->carry_out(core::world::EndWork{staged.token});
  expect_no_leftovers();
  EXPECT_NE(install(staged.token), "");
  EXPECT_EQ(attempt(order("/text")).error, "");
  fetcher->carry_out(core::world::RemoveAllocDir{alloc_id});
  expect_no_leftovers();
  EXPECT_EQ(files(), "");
}

TEST_F(FetchTest, ChecksumsAreVerified) {
  auto artifact = order("/text");
  for (const std::string& good : {"sha256:" + sha256, sha256, "file:" + server->url("/sums")}) {
    artifact.options["checksum"] = good;
    EXPECT_EQ(fetch(artifact).error, "") << good;
  }
  artifact.options["checksum"] = "md5:00000000000000000000000000000000";
  artifact.options["filename"] = "other";
  EXPECT_EQ(fetch(artifact).error,
            "Checksums did not match for text. Expected: 00000000000000000000000000000000 Got: "
            "84e9c505579c3d3cd50330e596bcd49e (md5)");
  EXPECT_EQ(files(), "text");
}

TEST_F(FetchTest, HeadersAndPasswordsReachTheServerAndNoLog) {
  auto artifact = order("/header");
  artifact.headers["X-Token"] = "a b";
  EXPECT_EQ(fetch(artifact).error, "");
  artifact.headers["X-Token"] = "a\r\nX-Other: b";
  EXPECT_EQ(fetch(artifact).error, "invalid header field \"X-Token\"");
  std::string with_password = server->url("/private");
  with_password.insert(7, "me:secret@");
  EXPECT_EQ(fetch(with_password), "");
  with_password.replace(with_password.find("secret"), 6, "wrong!");
  EXPECT_EQ(fetch(with_password), "bad response code: 401");
  std::ofstream(root / "home" / ".netrc") << "machine 127.0.0.1 login me password secret\n";
  EXPECT_EQ(fetch("/private"), "");
}

TEST_F(FetchTest, LimitsOfSizeAndTime) {
  auto artifact = order("/large");
  artifact.limits.bytes = 1000;
  EXPECT_EQ(fetch(artifact).error, "the file is larger than the limit of 1000 bytes");
  artifact = order("/drip");
  artifact.limits.time = std::chrono::seconds(1);
  EXPECT_EQ(fetch(artifact).error, "timed out after 1s");
  EXPECT_EQ(files(), "");
}

TEST_F(FetchTest, EndWorkEndsIt) {
  const auto artifact = order("/drip");
  fetcher->carry_out(artifact);
  EXPECT_EQ(server->line(), "dripping");
  fetcher->carry_out(core::world::EndWork{artifact.token});
  EXPECT_EQ(server->line(), "hung up");
  // The cancelled download reports no result, so the next result belongs to the next download.
  const auto next = order("/text");
  fetcher->carry_out(next);
  EXPECT_EQ(next_answer().token, next.token);
  fetcher.reset();
  server.reset();
  while (::waitpid(-1, nullptr, 0) > 0) continue;
  EXPECT_EQ(leftovers(), 0U);
}

TEST_F(FetchTest, MoreThanTheLimitWaitForTheirTurn) {
  for (std::size_t i = 0; i < max_fetches + 8; ++i) {
    auto artifact = order("/text");
    artifact.options["filename"] = "file-" + std::to_string(i);
    fetcher->carry_out(artifact);
  }
  for (std::size_t installed = 0; installed < max_fetches + 8;) {
    const core::world::Event event = next_event();
    if (const auto* staged = core::base::get_if<core::world::ArtifactFetched>(&event)) {
      fetcher->carry_out(core::world::InstallArtifact{order("").token, {alloc_id, "web"}, staged->token});
    } else {
      EXPECT_EQ(core::base::get<core::world::TaskFileWritten>(event).error, "");
      ++installed;
    }
  }
  const std::string all = files();
  EXPECT_EQ(static_cast<std::size_t>(std::ranges::count(all, ' ')) + 1, max_fetches + 8);
}

TEST_F(FetchTest, StagingNeedsNeitherADirectoryNorATurn) {
  for (std::size_t i = 0; i <= max_fetches; ++i) {
    auto artifact = order("/text");
    artifact.key.alloc_id = "waiting";
    fetcher->carry_out(artifact);
  }
  for (std::size_t i = 0; i <= max_fetches; ++i)
    EXPECT_EQ(core::base::get<core::world::ArtifactFetched>(next_event()).error, "");
  fetcher.reset();
  server.reset();
  while (::waitpid(-1, nullptr, 0) > 0) continue;
  EXPECT_EQ(leftovers(), 0U);
}

TEST_F(FetchTest, ItEndsWithAKilledAgent) {
  std::string program = "/proc/self/exe";
  std::string argument = agent_argument;
  std::string folder = config.alloc_dir.string();
  std::string url = server->url("/drip");
  char* args[] = {program.data(), argument.data(), folder.data(), url.data(), nullptr};
  pid_t agent = 0;
  ASSERT_EQ(::posix_spawn(&agent, program.c_str(), nullptr, nullptr, args, environ), 0);
  EXPECT_EQ(server->line(), "dripping");
  EXPECT_EQ(leftovers(), 1U);
  ::kill(agent, SIGKILL);
  EXPECT_EQ(server->line(), "hung up");
  ::waitpid(agent, nullptr, 0);
  EXPECT_GT(::waitpid(-1, nullptr, 0), 0);  // reaps the download process; the server is reaped later
  EXPECT_EQ(leftovers(), 0U);
  EXPECT_EQ(files(), "");
}

TEST_F(FetchTest, WhatAKilledFetchLeftIsRemovedByTheNext) {
  std::filesystem::create_directories(config.alloc_dir / ".fetch" / "abcdef" / "work" / "tree");
  EXPECT_EQ(fetch("/text"), "");  // fetch() also checks that no staging files remain
}

}  // namespace
}  // namespace io_real::fetch
