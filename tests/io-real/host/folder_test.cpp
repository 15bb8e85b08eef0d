// Tests file operations under a folder that tasks can write to.
#include "io-real/host/system/folder.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <fstream>

#include "tests/io-real/host/host_fixture.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;

class FolderTest : public testing::Test {
 protected:
  FolderTest() {
    for (const char* const path : {"a1/web/local", "a1/db/secrets", "a1/alloc/data", "outside"})
      fs::create_directories(root / path);
    for (const char* const path : {"a1/web/local/own", "a1/db/secrets/key", "a1/alloc/data/shared", "outside/file"})
      std::ofstream(root / path) << path;
  }

  Sandbox sandbox;
  fs::path root = sandbox.root / "folders";
};

TEST_F(FolderTest, ATaskReachesItsOwnFolderAndTheSharedOne) {
  fs::create_symlink("../../alloc/data/shared", root / "a1/web/local/link");
  const Folder folder = Folder::of_task(root, "a1", "web");
  for (const char* const path : {"web/local/own", "alloc/data/shared", "web/local/link", "web/../alloc/data/shared"})
    EXPECT_TRUE(folder.open_to_read(path)) << path;
  EXPECT_EQ(folder.path_of(folder.open_to_read("web/local/link")), "alloc/data/shared");
}

TEST_F(FolderTest, ATaskReachesNeitherAnotherTaskNorTheHost) {
  fs::create_symlink("../../db/secrets/key", root / "a1/web/local/sibling");
  fs::create_symlink(root / "outside/file", root / "a1/web/local/absolute");
  // Each symlink target appears to stay inside the allocation, but following both leads outside.
  fs::create_symlink("../..", root / "a1/web/local/up");
  fs::create_symlink("up/../outside", root / "a1/web/local/chained");
  const Folder folder = Folder::of_task(root, "a1", "web");
  for (const char* const path :
       {"db/secrets/key", "web/local/sibling", "web/local/absolute", "web/local/chained/file", "../outside/file"}) {
    EXPECT_FALSE(folder.open_to_read(path)) << path;
    EXPECT_EQ(errno, EXDEV) << path;
  }
  EXPECT_FALSE(folder.make_folders("web/local/chained/new"));
  EXPECT_FALSE(folder.make_folders("db/new"));
  EXPECT_FALSE(fs::exists(root / "outside/new"));
  EXPECT_FALSE(fs::exists(root / "a1/db/new"));
}

TEST_F(FolderTest, AnExactPathHasNoLinks) {
  fs::create_symlink("local", root / "a1/web/alias");
  const Folder folder = Folder::of_allocation(root, "a1");
  EXPECT_TRUE(folder.folder("web/alias"));
  EXPECT_FALSE(folder.exact_folder("web/alias"));
  EXPECT_FALSE(folder.open_exact("web/alias/own"));
  EXPECT_TRUE(folder.open_exact("web/local/own"));
}

TEST_F(FolderTest, RemovalDoesNotFollowLinks) {
  fs::create_directory_symlink(root / "outside", root / "a1/web/local/link");
  EXPECT_TRUE(Folder::at(root).remove("a1"));
  EXPECT_FALSE(fs::exists(root / "a1"));
  EXPECT_TRUE(fs::exists(root / "outside/file"));
  EXPECT_TRUE(Folder::at(root).remove("a1")) << "what is missing counts as removed";
}

TEST_F(FolderTest, RemovesTreesDeeperThanAnyPath) {
  Folder level = Folder::at(root / "a1/web/local");
  for (int depth = 0; depth < 5000; ++depth) {
    ASSERT_EQ(::mkdirat(level.get(), "d", 0755), 0);
    level = Folder(Fd(::openat(level.get(), "d", O_PATH | O_DIRECTORY | O_CLOEXEC)));
  }
  EXPECT_TRUE(Folder::at(root).remove("a1"));
  EXPECT_FALSE(fs::exists(root / "a1"));
}

}  // namespace
}  // namespace io_real::host
