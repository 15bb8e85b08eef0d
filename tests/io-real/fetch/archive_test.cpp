// Tests unpacking valid and invalid archives, into existing folders and onto full disks.
#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "tests/io-real/fetch/fetch_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::fetch {
namespace {

namespace fs = std::filesystem;

// Mounts a small private file system, if the test has permission.
class SmallDisk {
 public:
  SmallDisk(const fs::path& place, const char* size) : place_(place) {
    const std::string options = std::string("mode=0755,size=") + size;
    mounted_ = ::mount("tmpfs", place.c_str(), "tmpfs", 0, options.c_str()) == 0;
  }
  ~SmallDisk() {
    if (mounted_) ::umount2(place_.c_str(), MNT_DETACH);
  }
  SmallDisk(const SmallDisk&) = delete;
  SmallDisk& operator=(const SmallDisk&) = delete;
  explicit operator bool() const { return mounted_; }

 private:
  fs::path place_;
  bool mounted_ = false;
};

TEST_F(FetchTest, ArchivesAreUnpacked) {
  for (const std::string kind : {"tar", "tar.gz", "tar.bz2", "tar.xz"}) {
    auto artifact = order("/archive/good." + kind);
    artifact.destination = "web/local/" + kind;
    EXPECT_EQ(fetch(artifact).error, "") << kind;
    EXPECT_EQ(text("local/" + kind + "/latest/run"), "hello, artifact\n");
    EXPECT_EQ(text("local/" + kind + "/hard"), "hello, artifact\n");
    EXPECT_EQ(text("local/" + kind + "/app/\u00fcber.txt"), "hello, artifact\n");
  }
  struct stat status{};
  ASSERT_EQ(::stat((task() / "local/tar/app/run").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 07777, 0755U);  // the setuid bit was cleared
  EXPECT_EQ(status.st_mtime, 1'000'000'000);
  EXPECT_EQ(fetch("/archive/good.zip"), "");
  EXPECT_EQ(text("local/app/run"), "hello, artifact\n");
}

TEST_F(FetchTest, ASparseFileKeepsTheHoleAtItsEnd) {
  EXPECT_EQ(fetch("/sparse.tar"), "");
  EXPECT_EQ(fs::file_size(task() / "local/disk"), 2U << 20);
  EXPECT_TRUE(text("local/disk").starts_with("hello, artifact\n"));
}

TEST_F(FetchTest, AnArchiveMayBeLeftAsItIsOrGiveOneFolderOrFile) {
  auto artifact = order("/archive/good.tar.gz");
  artifact.options["archive"] = "false";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(files(), "good.tar.gz");
  EXPECT_EQ(fetch("/archive/good.tar.gz//app"), "");
  EXPECT_EQ(files(), "good.tar.gz run \u00fcber.txt");
  EXPECT_TRUE(fetch("/archive/good.tar.gz//none").ends_with("subdir \"none\" not found"));
  artifact = order("/archive/one.tar.gz");
  artifact.mode = "file";
  artifact.destination = "web/local/single";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("local/single"), "hello, artifact\n");
}

struct Bad {
  std::string name;
  std::string error;
};
TEST_F(FetchTest, BadArchivesSayWhatIsWrongAndLeaveNothing) {
  const Bad all[] = {{"dotdot.tar", "entry contains '..': ../evil"},
                     {"dotdot.zip", "entry contains '..': ../evil"},
                     {"absolute.tar", "archive entry has an absolute path: /tmp/evil"},
                     {"through-absolute-link.tar", "out/evil: a symlink in the path escapes the directory"},
                     {"through-link.tar", "up/evil: a symlink in the path escapes the directory"},
                     {"hard-out.tar", "hard link points outside the archive: out -> ../../etc/passwd"},
                     {"device.tar", "archive entry is a device: null"},
                     {"pipe.tar", "archive entry is a named pipe: pipe"},
                     {"many.tar.gz", "archive contains too many files: more than 100"},
                     {"bomb.tar.gz", "archive larger than limit: 4194304 bytes"},
                     {"bomb.zip", "archive larger than limit: 4194304 bytes"},
                     {"empty.tar", "empty archive"}};
  std::ofstream(task() / "local" / "mine") << "mine";
  for (const auto& bad : all) {
    const std::string error = fetch("/archive/" + bad.name);
    EXPECT_TRUE(error.ends_with(bad.error)) << error;
    EXPECT_EQ(files(), "mine");
  }
  auto artifact = order("/text");
  artifact.options["archive"] = "zip";
  EXPECT_NE(fetch(artifact).error.find("the archive cannot be read"), std::string::npos);
  EXPECT_FALSE(fs::exists("/tmp/evil"));
}

TEST_F(FetchTest, LinksThatLeadOutAreMadeAndNotFollowed) {
  EXPECT_EQ(fetch("/archive/link-absolute.tar"), "");
  EXPECT_EQ(fetch("/archive/link-up.tar"), "");
  EXPECT_EQ(fs::read_symlink(task() / "local/out"), "/etc");
  EXPECT_EQ(fs::read_symlink(task() / "local/a/out"), "../../../x");
  EXPECT_TRUE(fetch("/archive/link-absolute.tar//out").ends_with("is not a directory"));
  auto artifact = order("/text");
  artifact.destination = "web/local/a/out";
  fs::create_directory(task().parent_path() / "x");
  EXPECT_TRUE(fetch(artifact).error.ends_with("a symlink in the path escapes the directory"));
  EXPECT_TRUE(fs::is_empty(task().parent_path() / "x"));
}

TEST_F(FetchTest, NothingIsCopiedIntoAFolderThatIsMountedOnItself) {
  const fs::path alloc = task().parent_path();
  if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
  ASSERT_EQ(::mount(alloc.c_str(), alloc.c_str(), nullptr, MS_BIND, nullptr), 0);
  for (const std::string destination : {"local", "local/new/deeper"}) {
    auto artifact = order("/archive/good.tar");
    artifact.destination = "web/" + destination;
    EXPECT_EQ(fetch(artifact).error, "");
    std::error_code error;
    EXPECT_EQ(fs::hard_link_count(task() / destination / "hard", error), 2U) << "a copy would have separated them";
  }
  ::umount2(alloc.c_str(), MNT_DETACH);
}

TEST_F(FetchTest, AFolderThatIsThereIsMergedInto) {
  fs::create_directories(task() / "local" / "app");
  std::ofstream(task() / "local" / "app" / "run") << "old";
  std::ofstream(task() / "local" / "app" / "mine") << "mine";
  std::ofstream(task() / "local" / "latest") << "a file that becomes a link";
  EXPECT_EQ(fetch("/archive/good.tar"), "");
  EXPECT_EQ(text("local/app/run"), "hello, artifact\n");
  EXPECT_EQ(text("local/app/mine"), "mine");
  EXPECT_TRUE(fs::is_symlink(task() / "local" / "latest"));
}

TEST_F(FetchTest, LinksOfATaskLeadNowhere) {
  fs::create_directories(root / "outside");
  fs::create_symlink(root / "outside", task() / "local" / "out");
  auto artifact = order("/text");
  for (const std::string destination : {"web/local/out", "web/local/out/deeper", "../x", "/etc"}) {
    artifact.destination = destination;
    EXPECT_NE(fetch(artifact).error, "") << destination;
  }
  EXPECT_TRUE(fs::is_empty(root / "outside"));
  // Links that stay within the allocation are followed.
  fs::create_directories(task() / "data");
  fs::create_directory_symlink("../data", task() / "local" / "in");
  artifact.destination = "web/local/in";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("data/text"), "hello, artifact\n");
}

TEST_F(FetchTest, FilesAreGivenToTheOwner) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root";
  auto artifact = order("/archive/good.tar");
  artifact.owner = "daemon";
  artifact.destination = "web/local/new";
  EXPECT_EQ(fetch(artifact).error, "");
  for (const char* const path : {"local/new", "local/new/app/run", "local/new/latest"}) {
    struct stat status{};
    ASSERT_EQ(::lstat((task() / path).c_str(), &status), 0);
    EXPECT_EQ(status.st_uid, 1U) << path;
  }
  artifact.owner = "no-such-user";
  EXPECT_TRUE(fetch(artifact).error.ends_with("failed to chown artifact: user: unknown user no-such-user"));
}

TEST_F(FetchTest, AFullDiskIsTold) {
  if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
  const SmallDisk disk(config.alloc_dir, "512k");
  ASSERT_TRUE(disk) << "the tmpfs could not be mounted";
  fs::create_directories(task() / "local");
  EXPECT_TRUE(fetch("/large").ends_with("write: no space left on device"));
  EXPECT_EQ(files(), "");
  EXPECT_EQ(fetch("/text"), "");
}

TEST_F(FetchTest, TheDestinationMayLieOnAnotherDisk) {
  if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
  const SmallDisk disk(task() / "secrets", "512k");
  ASSERT_TRUE(disk) << "the tmpfs could not be mounted";
  auto artifact = order("/archive/good.tar");
  artifact.destination = "web/secrets";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("secrets/latest/run"), "hello, artifact\n");
  artifact = order("/large");
  artifact.destination = "web/secrets/deep";
  EXPECT_TRUE(fetch(artifact).error.ends_with("copy: no space left on device"));
  EXPECT_EQ(std::distance(fs::directory_iterator(task() / "secrets"), {}), 3);
}

}  // namespace
}  // namespace io_real::fetch
