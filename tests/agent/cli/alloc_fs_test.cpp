// Tests for `nomad alloc fs`: listing directories, and printing and tailing files.
#include <gtest/gtest.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

constexpr const char* id = "013d598a-b28f";

struct WithAlloc : Fake {
  WithAlloc() { answer("GET /v1/allocations", R"([{"ID":"013d598a-b28f"}])"); }
};

TEST(AllocFs, ListsAFolder) {
  WithAlloc fake;
  fake.answer(std::string("GET /v1/client/fs/stat/") + id, R"({"Name":"/","IsDir":true})");
  fake.answer(std::string("GET /v1/client/fs/ls/") + id, R"([
    {"Name":"alloc","IsDir":true,"Size":4096,"FileMode":"drwxrwxrwx","ModTime":"2026-12-23T12:45:13Z"},
    {"Name":"note","IsDir":false,"Size":3,"FileMode":"-rw-r--r--","ModTime":"2026-12-23T12:45:13Z"}])");
  EXPECT_EQ(fake.run({"alloc", "fs", "013d"}), 0) << fake.err;
  EXPECT_NE(fake.out.find("drwxrwxrwx  4.0 KiB"), std::string::npos) << fake.out;
  EXPECT_NE(fake.out.find("alloc/\n"), std::string::npos) << fake.out;
  EXPECT_EQ(fake.run({"fs", "-H", "013d", "/"}), 0);
  EXPECT_NE(fake.out.find("drwxrwxrwx  4096"), std::string::npos) << fake.out;
}

TEST(AllocFs, FollowsAFileByItsFrames) {
  WithAlloc fake;
  fake.answer(std::string("GET /v1/client/fs/stat/") + id, R"({"Name":"note"})");
  fake.answer(std::string("GET /v1/client/fs/readat/") + id, "");
  fake.answer(std::string("GET /v1/client/fs/stream/") + id, R"({"Data":"b25l"}{} {"Data":"dHdv"})");
  EXPECT_EQ(fake.run({"alloc", "fs", "-f", "013d", "note"}), 0) << fake.err;
  EXPECT_EQ(fake.out, "onetwo");
}

TEST(AllocFs, SaysWhatIsNotThere) {
  WithAlloc fake;
  EXPECT_EQ(fake.run({"alloc", "fs"}), 1);
  EXPECT_TRUE(fake.err.starts_with("An allocation ID is required")) << fake.err;
  fake.answer("GET /v1/client/fs/stat/013d598a-b28f", "stat gone: no such file or directory", 404);
  EXPECT_EQ(fake.run({"alloc", "fs", "013d", "gone"}), 1);
  EXPECT_EQ(fake.err, "Unexpected response code: 404 (stat gone: no such file or directory)\n");
}

}  // namespace
}  // namespace tests::cli
