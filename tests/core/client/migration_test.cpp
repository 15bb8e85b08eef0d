// Tests disk migration against an in-memory API.
#include "core/client/alloc/migration.hpp"

#include <deque>
#include <map>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "core/base/url.hpp"

namespace core::client {
namespace {

class MigrationTest : public testing::Test {
 protected:
  using Kind = world::AllocFileChange::Kind;

  MigrationTest() {
    answers["/v1/allocation/old"] = {ok(R"({"ClientStatus":"complete"})")};
    folder("alloc/data", "");
    folder("web/local", "");
  }

  static world::HttpAnswered ok(std::string body) { return {.status = 200, .body = std::move(body)}; }
  static std::string listing(const std::string& path) { return "/v1/client/fs/ls/old?path=" + base::url_escaped(path); }
  static std::string piece(const std::string& path, std::uint64_t offset) {
    return fmt::format("/v1/client/fs/readat/old?path={}&offset={}&limit=1048576", base::url_escaped(path), offset);
  }
  void folder(const std::string& path, const std::string& entries) {
    answers[listing(path)] = {ok('[' + entries + ']')};
  }

  // Returns the next prepared response for the request's target. The last response for each target is repeated.
  world::HttpAnswered answer(const Migration::Get& get) {
    ++requests;
    now += get.pause;
    EXPECT_NE(get.waits_for, "");
    if (get.https != https) return https ? world::HttpAnswered{.status = 400} : world::HttpAnswered{.error = "tls"};
    const auto found = answers.find(get.target);
    if (found == answers.end()) return {.status = 404, .body = "none"};
    world::HttpAnswered next = found->second.front();
    if (found->second.size() > 1) found->second.pop_front();
    return next;
  }

  world::TaskFileWritten apply(const world::ChangeAllocFiles& wanted) {
    EXPECT_EQ(wanted.alloc_id, "new");
    largest_batch = std::max(largest_batch, wanted.changes.size());
    static constexpr const char* names[] = {"mkdir", "write", "link", "chown", "chmod", "empty", "sync"};
    for (const world::AllocFileChange& one : wanted.changes) {
      if (one.kind == Kind::write && disk_is_full) return {.error = one.path + ": no space left on device"};
      changes += fmt::format("{} {}", names[static_cast<int>(one.kind)], one.path);
      if (one.kind == Kind::write) changes += fmt::format(" {}+{}", one.offset, one.bytes.size());
      if (one.kind == Kind::make_link) changes += ' ' + one.bytes;
      if (one.kind == Kind::set_owner) changes += fmt::format(" {}:{}", one.uid, one.gid);
      if (one.kind == Kind::set_mode) changes += fmt::format(" {:o}", one.mode);
      changes += '\n';
    }
    return {};
  }

  std::string run(bool expects_https = false) {
    Migration migration({"old", "new", {"web"}, expects_https}, now);
    Migration::Action action = migration.begin();
    while (!std::holds_alternative<Migration::Done>(action)) {
      if (const auto* get = std::get_if<Migration::Get>(&action)) {
        const world::HttpAnswered answered = answer(*get);
        action = migration.on(now, answered);
      } else {
        action = migration.on(now, apply(std::get<world::ChangeAllocFiles>(action)));
      }
    }
    return std::get<Migration::Done>(action).error;
  }

  const std::string cleared = "empty alloc/data\nempty web/local\n";
  std::map<std::string, std::deque<world::HttpAnswered>> answers;
  bool https = false;
  bool disk_is_full = false;
  Instant now;
  int requests = 0;
  std::size_t largest_batch = 0;
  std::string changes;
};

TEST_F(MigrationTest, CopiesFoldersFilesAndLinksWithOwnersAndSafeModes) {
  folder("alloc/data",
         R"({"Name":"db","FileMode":"dgtr-xr-x---","UID":7,"GID":8}, {"Name":"pipe","FileMode":"prw-------"})");
  folder("alloc/data/db", R"({"Name":"run","FileMode":"ugrwxr-xr-x","Size":1048579})");
  answers[piece("alloc/data/db/run", 0)] = {ok(std::string(Migration::piece_bytes, 'x'))};
  answers[piece("alloc/data/db/run", Migration::piece_bytes)] = {ok("a")};
  answers[piece("alloc/data/db/run", Migration::piece_bytes + 1)] = {ok("bc")};
  folder("web/local", R"({"Name":"?","NameBytes":"/w==","FileMode":"Lrwxrwxrwx","LinkTarget":"/etc"})");
  EXPECT_EQ(run(), "");
  EXPECT_EQ(changes,
            "empty alloc/data\n"
            "mkdir alloc/data/db\n"
            "write alloc/data/db/run 0+1048576\n"
            "write alloc/data/db/run 1048576+1\n"
            "write alloc/data/db/run 1048577+2\n"
            "chown alloc/data/db/run 0:0\n"
            "chmod alloc/data/db/run 755\n"
            "chown alloc/data/db 7:8\n"
            "chmod alloc/data/db 3550\n"
            "sync alloc/data\n"
            "empty web/local\n"
            "link web/local/\xff /etc\n"
            "chown web/local/\xff 0:0\n"
            "sync web/local\n");
}

TEST_F(MigrationTest, WaitsForThePreviousAllocationToEnd) {
  const auto running = ok(R"({"ClientStatus":"running","NodeID":"n"})");
  answers["/v1/allocation/old"] = {running, running, ok(R"({"ClientStatus":"failed"})")};
  answers["/v1/node/n"] = {ok(R"({"Status":"ready"})")};
  EXPECT_EQ(run(), "");
  EXPECT_EQ(now, Instant{} + 2s);
  answers["/v1/allocation/old"] = {running};
  EXPECT_EQ(run(), "timed out after 24h0m0s");
  answers["/v1/node/n"] = {ok(R"({"Status":"down"})")};
  EXPECT_EQ(run(), "the previous allocation's node is down");
  answers["/v1/allocation/old"] = {ok(R"({"ClientStatus":"lost"})")};
  EXPECT_EQ(run(), "the previous allocation's node is down");
}

TEST_F(MigrationTest, RetriesWhatMayPassAndNothingElse) {
  answers[listing("alloc/data")] = {
      {.status = 500}, {.status = 429}, {.error = "refused", .code = world::ErrorCode::not_connected}, ok("[]")};
  EXPECT_EQ(run(), "");
  EXPECT_EQ(now, Instant{} + 3s);
  answers["/v1/allocation/old"] = {{.status = 500, .body = "No cluster leader"}};
  requests = 0;
  EXPECT_EQ(run(), "/v1/allocation/old: 500 No cluster leader");
  EXPECT_EQ(requests, 60);
  answers["/v1/allocation/old"] = {{.status = 403, .body = "Permission denied"}};
  EXPECT_EQ(run(), "/v1/allocation/old: 403 Permission denied");
  EXPECT_EQ(requests, 61);
}

TEST_F(MigrationTest, FindsOutWhichProtocolTheApiSpeaks) {
  for (const bool speaks : {true, false}) {
    https = speaks;
    requests = 0;
    EXPECT_EQ(run(!speaks), "");
    EXPECT_EQ(requests, 4) << "one more than it needs";
  }
  EXPECT_EQ(now, Instant{});
  answers["/v1/allocation/old"] = {{.status = 400, .body = "bad"}};
  EXPECT_EQ(run(), "/v1/allocation/old: 400 bad");
}

TEST_F(MigrationTest, LeavesNothingAfterAFailure) {
  folder("alloc/data", R"({"Name":"a","FileMode":"-rw-------","Size":1}, {"Name":"b","FileMode":"-rw-------"})");
  answers[piece("alloc/data/a", 0)] = {ok("x")};
  EXPECT_EQ(run(), piece("alloc/data/b", 0) + ": 404 none");
  EXPECT_TRUE(changes.ends_with("chmod alloc/data/a 600\n" + cleared)) << changes;
  changes.clear();
  disk_is_full = true;
  EXPECT_EQ(run(), "alloc/data/a: no space left on device");
  EXPECT_EQ(changes, "empty alloc/data\n" + cleared);
}

TEST_F(MigrationTest, ATaskThatIsNewHasNothingToBring) {
  answers.erase(listing("web/local"));
  EXPECT_EQ(run(), "");
  answers.erase(listing("alloc/data"));
  EXPECT_EQ(run(), listing("alloc/data") + ": 404 none");
}

TEST_F(MigrationTest, RefusesNamesThatLeadOut) {
  for (const char* name : {"../../../outside/secret", "/outside/secret", "..", ".", "", "a\\u0000b"}) {
    changes.clear();
    folder("alloc/data", fmt::format(R"({{"Name":"{}","FileMode":"-rw-r--r--"}})", name));
    EXPECT_EQ(run(), "alloc/data: the directory listing contains an invalid file name") << name;
    EXPECT_EQ(changes, cleared);
  }
}

TEST_F(MigrationTest, BoundsDepthAndTheSizeOfABatch) {
  std::string links = R"({"Name":"first","FileMode":"Lrwxrwxrwx"})";
  for (int i = 0; i < 1000; ++i) links += fmt::format(R"(,{{"Name":"{}","FileMode":"Lrwxrwxrwx"}})", i);
  folder("alloc/data", links);
  EXPECT_EQ(run(), "");
  EXPECT_LE(largest_batch, 258U);
  EXPECT_TRUE(changes.contains("link alloc/data/999 "));
  std::string path = "alloc/data";
  for (int i = 0; i < 300; ++i, path += "/d") folder(path, R"({"Name":"d","FileMode":"drwx------"})");
  EXPECT_TRUE(run().ends_with("/d is nested too deeply"));
}

}  // namespace
}  // namespace core::client
