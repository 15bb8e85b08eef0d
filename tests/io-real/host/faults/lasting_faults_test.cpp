// Tests faults that a single failing call does not cover, because they persist or need a different initial state.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <fstream>
#include <iostream>
#include <thread>

#include "io-real/host/alloc/alloc_dir.hpp"
#include "io-real/host/supervisor/host_view.hpp"
#include "io-real/host/supervisor/rotated_log.hpp"
#include "io-real/host/system/files.hpp"
#include "tests/io-real/host/faults/interceptor.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;

// While `is_active` is true, fails every system call named `name` whose path contains `part`.
class LastingFault {
 public:
  LastingFault(std::string_view name, std::string part, int error)
      : calls_([this, name, part = std::move(part), error](const SystemCall& call) {
          return is_active && call.name == name && call.path.contains(part) ? std::optional(error) : std::nullopt;
        }) {}
  void run(const std::function<void()>& work) { calls_.run(work); }

  std::atomic<bool> is_active = true;

 private:
  Interceptor calls_;
};

using LastingFaultTest = HostTest;

// Runs in a new process, because the boot ID is read only once.
TEST(LastingFaultDeathTest, AnAgentDoesNotStartWithoutTheBootId) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto prepare = [] {
    const Sandbox sandbox;
    LastingFault("open", "/boot_id", EACCES).run([&] { std::cerr << Host::prepare(sandbox.unprepared_config()); });
  };
  EXPECT_EXIT((prepare(), ::_exit(0)), testing::ExitedWithCode(0), "/boot_id: permission denied");
}

TEST_F(LastingFaultTest, ATaskWithoutLimitsIsWarnedThatItGotNoGroup) {
  if (!tests::can_write_cgroups()) GTEST_SKIP() << "needs writable control groups";
  LastingFault("mkdir", "/sys/fs/cgroup/", ENOSPC).run([&] {
    Agent agent(sandbox.config());
    make_alloc_dir(agent);
    agent.carry_out(shell_task("exit 0"));
    const auto warnings = agent.wait_for<TaskStarted>().warnings;
    EXPECT_TRUE(testing::PrintToString(warnings).contains("no space left on device"));
    agent.wait_for<TaskExited>();
  });
}

// Release 0.2.0 created secrets directories as ordinary directories on disk.
TEST_F(LastingFaultTest, SecretsInAnOrdinaryFolderStayWhenItsMarkerCannotBeRead) {
  const auto allocs = sandbox.config().alloc_dir;
  std::filesystem::create_directories(alloc_root() / "web/secrets");
  std::ofstream(alloc_root() / "web/secrets/token") << "in use";
  LastingFault("stat", "/.in-memory", EIO).run([&] {
    const std::string error = host::make_alloc_dir(allocs, {alloc_id, {"web"}, "", {}, MakeAllocDir::Mode::restore});
    EXPECT_TRUE(error.ends_with("input/output error")) << error;
  });
  EXPECT_EQ(read_line(alloc_root() / "web/secrets/token"), "in use");
}

TEST_F(LastingFaultTest, AFolderThatCannotBeListedIsNotTakenToHoldNoClosedFile) {
  std::filesystem::create_directory(sandbox.root / "etc");
  ::chmod((sandbox.root / "etc").c_str(), 0755);
  ASSERT_TRUE(replace_file(sandbox.root / "etc/closed", "", false));
  const HostView view(TaskUser{::geteuid() + 1, ::getegid() + 1, {}});
  const Fd source(::open(sandbox.root.c_str(), O_PATH | O_CLOEXEC));
  using Closed = std::optional<std::vector<std::filesystem::path>>;
  for (const auto& [name, part] : {std::pair{"list", "/etc"}, {"open", "/etc"}, {"stat", "/etc/closed"}})
    LastingFault(name, part, EIO).run([&] { EXPECT_FALSE(Closed(view.closed_below(source))); });
  EXPECT_TRUE(Closed(view.closed_below(source)) == Closed({{"etc/closed"}}));
}

TEST_F(LastingFaultTest, ALogKeepsTheFirstOutputOfAFullDiskAndDropsTheRest) {
  LastingFault full("write", "/out.", ENOSPC);
  full.run([&] {
    RotatedLog log(sandbox.root, "out", {});
    log.write("first\n");
    log.write(std::string(1 << 20, 'x'));
    full.is_active = false;
    log.write("last\n");
  });
  const std::string bytes = read_small_file(sandbox.root / "out.0").value_or("");
  EXPECT_TRUE(bytes.starts_with("first\nxxx") && bytes.ends_with("xxxlast\n"));
  EXPECT_EQ(bytes.size(), 64 * 1024 + 5u);
}

TEST_F(LastingFaultTest, ARemovalIsNotTriedAgainOnceTheFolderIsMadeAgain) {
  const std::string other = "another-allocation";
  LastingFault fault("remove", "/web/local", EIO);
  fault.run([&] {
    Agent agent(sandbox.config());
    const auto make = [&](const std::string& id) {
      agent.carry_out(MakeAllocDir{id, {"web"}});
      EXPECT_EQ(agent.wait_for<AllocDirMade>().error, "");
    };
    const auto is_there = [&](const std::string& id) {
      agent.carry_out(ListAllocDir{{}, id, ""});
      return agent.wait_for<AllocDirListed>().error.empty();
    };
    make(alloc_id);
    make(other);
    agent.carry_out(RemoveAllocDir{alloc_id});
    make(alloc_id);
    // The removal of `other` also fails and is retried. Once it succeeds, any retry of the first removal has already
    // run.
    agent.carry_out(RemoveAllocDir{other});
    EXPECT_TRUE(is_there(other));
    fault.is_active = false;
    const auto give_up = std::chrono::steady_clock::now() + patience;
    while (is_there(other) && std::chrono::steady_clock::now() < give_up)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    EXPECT_FALSE(is_there(other));
    EXPECT_TRUE(is_there(alloc_id));
  });
}

}  // namespace
}  // namespace io_real::host
