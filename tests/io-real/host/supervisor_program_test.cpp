// Tests the small supervisor program, and the fallback to the agent's binary.
#include "io-real/host/supervisor/supervisor_program.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "io-real/host/supervisor/supervise.hpp"
#include "io-real/host/system/spawn.hpp"
#include "tests/io-real/host/host_fixture.hpp"

namespace io_real::host {
namespace {

using SupervisorProgram = HostTest;

TEST_F(SupervisorProgram, LoadsOnlyTheCLibraryAndLeavesTheTaskNoDescriptor) {
  EXPECT_EQ(run(shell_task("cat /proc/$PPID/maps >&2; ls /proc/$$/fd")).exit_code, 0);
  EXPECT_EQ(log("web.stdout.0"), "0\n1\n2\n");
  const std::string maps = log("web.stderr.0");
  const bool is_built = !supervisor_program_bytes().empty();
  EXPECT_EQ(maps.contains("/memfd:nomad-supervise"), is_built) << maps;
  EXPECT_EQ(maps.contains("libstdc++"), !is_built) << maps;
  EXPECT_EQ(maps.contains("/libm.so"), !is_built) << maps;
}

TEST_F(SupervisorProgram, ThatCannotBeExecutedIsReplacedByOurOwn) {
  const Fd no_spec = memory_file("");
  const Fd report = lifted(Fd(::open("/dev/null", O_WRONLY | O_CLOEXEC)));
  pid_t pid = 0;
  ASSERT_EQ(spawn_supervisor(memory_file("no program"), {supervise_argument, "a", "t", "r"}, no_spec, report, pid), 0);
  int status = 0;
  ASSERT_EQ(::waitpid(pid, &status, 0), pid);
  EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == 2) << "a supervisor without a spec exits with 2";
}

}  // namespace
}  // namespace io_real::host
