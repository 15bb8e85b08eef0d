// The secrets directory is a tmpfs if the agent can mount one. It survives agent restarts and is removed with its
// allocation.
#include <linux/magic.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <fstream>

#include "io-real/host/alloc/secrets_folder.hpp"
#include "io-real/host/system/files.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;
namespace fs = std::filesystem;

class SecretsFolderTest : public HostTest {
 protected:
  // The agent mounts a tmpfs only if its mounts propagate to other processes, so make the sandbox a shared mount
  // regardless of how /tmp is mounted. Making it private first removes it from the peer group of /tmp's mount.
  void SetUp() override {
    if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
    ASSERT_EQ(::mount(sandbox.root.c_str(), sandbox.root.c_str(), nullptr, MS_BIND, nullptr), 0);
    ASSERT_TRUE(set_propagation(MS_PRIVATE));
    ASSERT_TRUE(set_propagation(MS_SHARED));
  }
  void TearDown() override { ::umount2(sandbox.root.c_str(), MNT_DETACH); }
  bool set_propagation(unsigned long kind) const {
    return ::mount(nullptr, sandbox.root.c_str(), nullptr, kind, nullptr) == 0;
  }
  void make(Agent& agent, const std::map<std::string, SecretsFolder>& wanted = {},
            MakeAllocDir::Mode mode = MakeAllocDir::Mode::create) const {
    agent.carry_out(MakeAllocDir{alloc_id, {"web"}, "", wanted, mode});
    EXPECT_EQ(agent.wait_for<AllocDirMade>().error, "");
  }
  fs::path secrets() const { return alloc_root() / "web/secrets"; }
  /// The size of the folder's own tmpfs, or 0 if it has none. The sandbox itself may be on a tmpfs.
  std::uint64_t megabytes_of_memory() const {
    struct stat folder{};
    struct stat parent{};
    EXPECT_EQ(::stat(secrets().c_str(), &folder), 0);
    EXPECT_EQ(::stat(secrets().parent_path().c_str(), &parent), 0);
    if (folder.st_dev == parent.st_dev) return 0;
    struct statfs system{};
    EXPECT_EQ(::statfs(secrets().c_str(), &system), 0);
    return system.f_type == TMPFS_MAGIC ? system.f_blocks * static_cast<std::uint64_t>(system.f_bsize) >> 20 : 0;
  }
  mode_t mode() const {
    struct stat status{};
    EXPECT_EQ(::stat(secrets().c_str(), &status), 0);
    return status.st_mode & 07777;
  }
  void write(const std::string& text) const { std::ofstream(secrets() / "token") << text; }
  std::string read() const { return read_small_file(secrets() / "token").value_or("none"); }
};

TEST_F(SecretsFolderTest, HoldsOneMebibyteUnlessTheTaskSaysMore) {
  Agent agent(sandbox.config());
  make(agent);
  EXPECT_EQ(megabytes_of_memory(), 1u);
  EXPECT_EQ(mode(), 0700u);
  agent.carry_out(MakeAllocDir{"other", {"web"}, "", {{"web", {3, true}}}});
  EXPECT_EQ(agent.wait_for<AllocDirMade>().error, "");
  const fs::path other = sandbox.root / "allocs/other/web/secrets";
  struct statfs system{};
  struct stat status{};
  ASSERT_EQ(::statfs(other.c_str(), &system), 0);
  ASSERT_EQ(::stat(other.c_str(), &status), 0);
  EXPECT_EQ(system.f_blocks * static_cast<std::uint64_t>(system.f_bsize) >> 20, 3u);
  EXPECT_EQ(status.st_mode & 07777, 0777u) << "an image's user reads it";
}

TEST_F(SecretsFolderTest, IsFoundAgainByTheNextAgentAndEmptyAfterTheMachineWasStartedAnew) {
  {
    Agent agent(sandbox.config());
    make(agent, {{"web", {2, false}}});
    write("secret");
  }
  Agent next(sandbox.config());
  make(next, {{"web", {2, false}}}, MakeAllocDir::Mode::restore);
  EXPECT_EQ(read(), "secret");
  ASSERT_EQ(::umount2(secrets().c_str(), MNT_DETACH), 0);  // imitates a reboot
  EXPECT_EQ(megabytes_of_memory(), 0u);
  Agent last(sandbox.config());
  make(last, {{"web", {2, false}}}, MakeAllocDir::Mode::reboot);
  EXPECT_EQ(megabytes_of_memory(), 2u);
  EXPECT_EQ(read(), "none");
}

TEST_F(SecretsFolderTest, OfAnEarlierReleaseStaysOnTheDisk) {
  fs::create_directories(secrets());
  fs::permissions(secrets(), fs::perms(0700));
  write("secret");
  Agent agent(sandbox.config());
  make(agent, {}, MakeAllocDir::Mode::restore);
  EXPECT_EQ(megabytes_of_memory(), 0u);
  EXPECT_EQ(read(), "secret");
}

TEST_F(SecretsFolderTest, IsInMemoryAfterAPowerLossWhateverHasReachedTheDisk) {
  for (const bool has_empty_marker : {true, false}) {
    ::umount2(secrets().c_str(), MNT_DETACH);
    fs::remove_all(secrets());
    fs::create_directories(secrets());
    if (has_empty_marker) std::ofstream(secrets() / ".in-memory") << "";
    write("old secret");
    Agent agent(sandbox.config());
    make(agent, {}, MakeAllocDir::Mode::reboot);
    EXPECT_EQ(megabytes_of_memory(), 1u);
    ASSERT_EQ(::umount2(secrets().c_str(), MNT_DETACH), 0);
    EXPECT_EQ(read(), "none") << "the disk keeps no secret";
  }
}

// Private bind mounts are common when the agent runs in a container. A container engine on the host would not see a
// tmpfs mounted there, only the empty directory under it.
TEST_F(SecretsFolderTest, StaysOnTheDiskInAPrivateBindMount) {
  ASSERT_TRUE(set_propagation(MS_PRIVATE));
  Agent agent(sandbox.config());
  make(agent);
  EXPECT_EQ(megabytes_of_memory(), 0u);
  EXPECT_EQ(mode(), 0700u);
}

TEST_F(SecretsFolderTest, GoesWithItsAllocation) {
  Agent agent(sandbox.config());
  make(agent);
  write("secret");
  agent.carry_out(RemoveAllocDir{alloc_id});
  agent.carry_out(ListAllocDir{HostToken{1}, alloc_id, "/"});  // completes after the previous operation
  EXPECT_NE(agent.wait_for<AllocDirListed>().error, "");
  EXPECT_FALSE(fs::exists(alloc_root()));
}

TEST_F(SecretsFolderTest, IsReadByATaskOfAnotherUserInARootOfItsOwn) {
  Agent agent(sandbox.config());
  make(agent);
  write("secret");
  agent.carry_out(isolated_task("cat /secrets/token && echo mine > /secrets/own && cat /secrets/own"));
  EXPECT_EQ(agent.wait_for<TaskExited>().exit_code, 0);
  EXPECT_EQ(log("web.stdout.0"), "secretmine\n");
  EXPECT_EQ(read_small_file(secrets() / "own").value_or("none"), "mine\n") << "it is the same folder";
}

}  // namespace
}  // namespace io_real::host
