// Tests the restrictions on a confined process. Each check runs in a child, because confinement is irreversible.
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <fstream>

#include <gtest/gtest.h>

#include "io-real/fetch/confine.hpp"
#include "tests/io-real/fetch/closed_folder.hpp"
#include "tests/io-real/scratch_folder.hpp"

namespace io_real::fetch {
namespace {

class ConfineTest : public testing::Test {
 protected:
  ConfineTest() {
    open_if_root_cannot_mount(scratch.path());
    ::mkdir(folder().c_str(), 0700);
    const bool given = ::geteuid() != 0 || ::chown(folder().c_str(), nobody, nobody) == 0;
    EXPECT_TRUE(given);
    std::ofstream(scratch.path() / "other") << "not for it";
  }
  std::string folder() const { return (scratch.path() / "work").string(); }

  template <class Question>
  bool in_confinement(Question question) {
    const pid_t child = ::fork();
    if (child == 0) {
      const Confined confined = confine({.folder = folder()});
      ::_exit(!confined.error.empty() ? 2 : question(confined.folder) ? 0 : 1);
    }
    int status = 0;
    ::waitpid(child, &status, 0);
    EXPECT_TRUE(WIFEXITED(status));
    EXPECT_NE(WEXITSTATUS(status), 2) << "could not be confined";
    return status == 0;
  }

  tests::ScratchFolder scratch;
};

bool can_open(const std::string& path, int flags) { return ::open(path.c_str(), flags | O_CLOEXEC, 0600) >= 0; }

TEST_F(ConfineTest, ItWritesInItsFolderAlone) {
  EXPECT_TRUE(in_confinement([](const std::string& at) { return can_open(at + "/new", O_WRONLY | O_CREAT); }));
  EXPECT_TRUE(std::filesystem::exists(folder() + "/new"));
  EXPECT_FALSE(in_confinement([](const std::string&) { return can_open("/var/tmp/nomad-new", O_WRONLY | O_CREAT); }));
  EXPECT_FALSE(in_confinement([&](const std::string&) { return can_open(scratch.path() / "other", O_RDONLY); }));
  EXPECT_TRUE(in_confinement([](const std::string&) { return can_open("/etc/hosts", O_RDONLY); }));
  EXPECT_FALSE(in_confinement([](const std::string&) { return can_open("/etc/shadow", O_RDONLY); }));
}

TEST_F(ConfineTest, AFolderThatItCannotReachIsNamedWithTheRemedy) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root";
  ::chmod(scratch.path().c_str(), 0700);
  const auto without_mounts = [&] {
    __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
    std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> sets{};
    ::syscall(SYS_capget, &header, sets.data());
    sets[0].effective &= ~(1U << CAP_SYS_ADMIN);
    ::syscall(SYS_capset, &header, sets.data());
    return confine({.folder = folder()}).error;
  };
  const pid_t child = ::fork();
  if (child == 0) ::_exit(without_mounts().contains("chmod o+x") ? 0 : 1);
  int status = 1;
  ::waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
}

TEST_F(ConfineTest, ItHasNoPrivilegesAndGetsNone) {
  EXPECT_TRUE(in_confinement([](const std::string&) { return ::geteuid() != 0 && ::getuid() != 0; }));
  EXPECT_FALSE(in_confinement([](const std::string&) { return ::setuid(0) == 0; }));
  EXPECT_FALSE(in_confinement([](const std::string&) { return ::unshare(CLONE_NEWUSER) == 0; }));
  EXPECT_FALSE(in_confinement([](const std::string&) { return ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0; }));
  EXPECT_FALSE(in_confinement(
      [](const std::string& at) { return ::mknod((at + "/null").c_str(), S_IFCHR | 0600, 0x103) == 0; }));
}

}  // namespace
}  // namespace io_real::fetch
