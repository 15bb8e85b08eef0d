// Tests how a task's paths are checked and prepared before they are passed to an engine.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string>

#include "io-real/engine/given_paths.hpp"

namespace io_real::engine {
namespace {

class GivenPathsTest : public testing::Test {
 protected:
  void SetUp() override {
    std::string name = std::filesystem::temp_directory_path() / "nomad-paths-XXXXXX";
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    allocs_ = name;
    std::filesystem::create_directories(allocs_ / "a1/web/local");
    std::filesystem::permissions(allocs_ / "a1", std::filesystem::perms::owner_all);
  }
  void TearDown() override { std::filesystem::remove_all(allocs_); }

  std::filesystem::path allocs_;
  core::world::CallEngine call_{.endpoint = "tcp://127.0.0.1:1", .task = {"a1", "web"}};
};

TEST_F(GivenPathsTest, ALinkThatLeadsToNothingYetIsRefused) {
  call_.paths = {{"web/local/missing", false, "missing"}};
  EXPECT_EQ(refusal_of_paths(allocs_, call_), "");
  // This symlink points outside the allocation directory once the engine has created the first mount source.
  std::filesystem::create_symlink("missing/../../../..", allocs_ / "a1/web/local/link");
  call_.paths.push_back({"web/local/link", false, "link"});
  EXPECT_EQ(refusal_of_paths(allocs_, call_), "link");
}

TEST_F(GivenPathsTest, OnlyARootlessEngineOfAnUnknownUserOpensTheFolderToAll) {
  for (const bool rootless : {false, true}) {
    call_.rootless = rootless;
    EXPECT_TRUE(admit_engine(allocs_, call_));
    EXPECT_EQ(std::filesystem::status(allocs_ / "a1").permissions(), std::filesystem::perms(rootless ? 0755 : 0700));
  }
}

}  // namespace
}  // namespace io_real::engine
