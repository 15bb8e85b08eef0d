// Tests which host users can access an allocation directory, and the effect of setuid bits in it.
#include <grp.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fstream>

#include "io-real/host/alloc/alloc_dir.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/mounting.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;
namespace fs = std::filesystem;

class AllocAccessTest : public HostTest {
 protected:
  static constexpr uid_t stranger = 12345;
  static constexpr uid_t of_daemon = 1;
  static constexpr uid_t of_nobody = 65534;

  void SetUp() override {
    if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
    sandbox.config();
  }
  fs::path allocs() const { return sandbox.root / "allocs"; }
  void make(const FolderAccess& access, MakeAllocDir::Mode mode = MakeAllocDir::Mode::create) const {
    EXPECT_EQ(make_alloc_dir_as({.alloc_id = alloc_id, .tasks = {"web"}, .mode = mode, .access = access}), "");
  }
  std::string make_alloc_dir_as(const MakeAllocDir& wanted) const { return host::make_alloc_dir(allocs(), wanted); }
  bool enters(uid_t user) const {
    const std::string path = alloc_root() / "web/local";
    const pid_t child = ::fork();
    if (child == 0)
      ::_exit(::setgroups(0, nullptr) == 0 && ::setgid(user) == 0 && ::setuid(user) == 0 && ::chdir(path.c_str()) == 0
                  ? 0
                  : 1);
    int status = 0;
    return ::waitpid(child, &status, 0) == child && status == 0;
  }
  bool has_own_mount() const { return is_mount(Folder::at(alloc_root()).fd()).value_or(false); }
};

TEST_F(AllocAccessTest, OnlyTheUserOfATaskOnTheHostIsLetIn) {
  make({});
  EXPECT_FALSE(enters(stranger));
  EXPECT_EQ(run(isolated_task("echo x >/local/x")).exit_code, 0);
  EXPECT_FALSE(enters(of_nobody)) << "a task with a root of its own needs no way in";
  StartTask task = shell_task("echo x >" + (alloc_root() / "alloc/data/x").string());
  task.user = "daemon";
  EXPECT_EQ(run(task).exit_code, 0);
  EXPECT_TRUE(enters(of_daemon));
  EXPECT_FALSE(enters(stranger));
  make({}, MakeAllocDir::Mode::restore);
  EXPECT_TRUE(enters(of_daemon)) << "the task may still run";
}

TEST_F(AllocAccessTest, AFolderOfAnEarlierReleaseIsClosedAroundItsRunningTask) {
  make({.any_user = true});
  EXPECT_TRUE(enters(stranger));
  make({.users = {"daemon", "not-there-yet"}}, MakeAllocDir::Mode::restore);
  EXPECT_TRUE(enters(of_daemon));
  EXPECT_FALSE(enters(stranger));
}

TEST_F(AllocAccessTest, WithoutAccessControlListsATaskStillFindsItsFolder) {
  ASSERT_EQ(::mount("none", allocs().c_str(), "ramfs", 0, "mode=0711"), 0);
  make({});
  EXPECT_FALSE(enters(of_daemon));
  make({.users = {"daemon"}}, MakeAllocDir::Mode::restore);
  EXPECT_TRUE(enters(of_daemon));
  ::umount2(allocs().c_str(), MNT_DETACH);
}

TEST_F(AllocAccessTest, SetuidBitsHaveNoEffect) {
  make({.nosuid = true});
  const fs::path program = alloc_root() / "alloc/data/id";
  fs::copy_file("/usr/bin/id", program);
  fs::permissions(program, fs::perms(04755));
  StartTask task = shell_task(program.string() + " -u");
  task.user = "daemon";
  run(task);
  EXPECT_EQ(log("web.stdout.0"), "1\n");
}

TEST_F(AllocAccessTest, AFolderInUseGetsItsMountAtTheNextBoot) {
  make({});
  make({.nosuid = true}, MakeAllocDir::Mode::restore);
  EXPECT_FALSE(has_own_mount()) << "a running task could not rename between its working folder and the mount";
  for (int attempt = 0; attempt < 2; ++attempt) make({.nosuid = true}, MakeAllocDir::Mode::reboot);
  EXPECT_TRUE(has_own_mount());
  EXPECT_TRUE(remove_alloc_dir(allocs(), sandbox.root / "state", alloc_id));
  EXPECT_FALSE(fs::exists(alloc_root()));
}

TEST_F(AllocAccessTest, DataMovesFromMountToMountAndATasksMountStays) {
  make({.nosuid = true});
  std::ofstream(alloc_root() / "web/local/kept") << "kept";
  EXPECT_EQ(
      make_alloc_dir_as({.alloc_id = "next", .tasks = {"web"}, .data_from = alloc_id, .access = {.nosuid = true}}), "");
  EXPECT_EQ(read_line(allocs() / "next/web/local/kept"), "kept");
  const fs::path mounted = alloc_root() / "web/tmp";
  ASSERT_EQ(::mount("none", mounted.c_str(), "tmpfs", 0, ""), 0);
  std::ofstream(mounted / "volume") << "volume";
  EXPECT_FALSE(remove_alloc_dir(allocs(), sandbox.root / "state", alloc_id));
  EXPECT_EQ(read_line(mounted / "volume"), "volume");
  ASSERT_EQ(::umount2(mounted.c_str(), 0), 0);
  EXPECT_TRUE(remove_alloc_dir(allocs(), sandbox.root / "state", alloc_id));
}

}  // namespace
}  // namespace io_real::host
