// Tests tasks with an isolated root file system: its contents, access restrictions and cleanup.
#include <dirent.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <thread>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;
namespace fs = std::filesystem;

class IsolationTest : public HostTest {
 protected:
  void SetUp() override {
    if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
  }
  // Runs the script in an isolated root and returns its output.
  std::string say(const std::string& script, const std::string& user = "nobody") {
    auto task = isolated_task(script);
    task.user = user;
    std::error_code ignored;
    fs::remove(alloc_root() / "alloc" / "logs" / "web.stdout.0", ignored);
    fs::remove(alloc_root() / "alloc" / "logs" / "web.stderr.0", ignored);
    run(task);
    return log("web.stdout.0") + log("web.stderr.0");
  }
};

// Returns true if any process has a mount whose path contains `name`. Ignores secrets mounts, which last as long as the
// allocation. `name` must be unique, because other tests run in parallel.
bool is_mounted_anywhere(const std::string& name) {
  for (const auto& entry : fs::directory_iterator("/proc")) {
    const std::string text = read_small_file(entry.path() / "mountinfo").value_or("");
    for (auto at = text.find(name); at != std::string::npos; at = text.find(name, at + 1))
      if (!text.substr(at, text.find(' ', at) - at).ends_with("/secrets")) return true;
  }
  return false;
}

TEST_F(IsolationTest, HasTheFoldersOfTheDocumentation) {
  EXPECT_EQ(say("pwd; id -un; test -x /usr/bin/env && test -f /etc/passwd && echo host"), "/\nnobody\nhost\n");
  EXPECT_EQ(
      say("echo x > /alloc/data/x && echo x > /local/x && echo x > /secrets/x && echo x > /tmp/x && echo written"),
      "written\n");
  EXPECT_EQ(read_line(alloc_root() / "alloc/data/x"), "x");
  EXPECT_EQ(read_line(alloc_root() / "web/secrets/x"), "x");
  EXPECT_EQ(say("echo x > /dev/null; head -c 3 /dev/zero | wc -c; echo x > /dev/shm/x; ls /dev/pts /dev/mqueue; "
                "ls -d /proc/self /sys/kernel; echo out > /dev/stdout"),
            "3\n/dev/mqueue:\n\n/dev/pts:\nptmx\n/proc/self\n/sys/kernel\nout\n");
}

TEST_F(IsolationTest, SeesNothingElseOfTheHost) {
  std::ofstream(sandbox.root / "outside") << "outside";
  EXPECT_EQ(say("ls -d /home /root /var /opt /srv /boot 2>/dev/null; echo done"), "done\n");
  EXPECT_NE(say("cat " + (sandbox.root / "outside").string()).find("No such file"), std::string::npos);
  EXPECT_NE(say("ls /private/..; ls -A /private | wc -l").find("\n0\n"), std::string::npos);
}

TEST_F(IsolationTest, WritesInItsRootWithoutChangingTheHost) {
  const std::string name = "nomad-test-" + std::to_string(::getpid());
  EXPECT_EQ(say("echo mine > /etc/" + name + " && rm /etc/hostname && echo mine > /usr/bin/" + name + " && echo done",
                "root"),
            "done\n");
  EXPECT_FALSE(fs::exists("/etc/" + name));
  EXPECT_FALSE(fs::exists("/usr/bin/" + name));
  EXPECT_TRUE(fs::exists("/etc/hostname"));
  EXPECT_EQ(read_line(alloc_root() / "web/etc" / name), "mine") << "what it changed lies in its folder";
  EXPECT_EQ(say("cat /etc/" + name + "; ls /etc/hostname 2>/dev/null || echo gone", "root"), "mine\ngone\n")
      << "a restart finds it again";
}

TEST_F(IsolationTest, IsAloneInItsNamespaces) {
  EXPECT_EQ(say("for process in /proc/[0-9]*; do echo $process; done"), "/proc/1\n");
  const auto own = [](const std::string& kind) { return fs::read_symlink("/proc/self/ns/" + kind).string() + '\n'; };
  for (const std::string kind : {"mnt", "pid", "ipc", "cgroup"})
    EXPECT_NE(say("readlink /proc/self/ns/" + kind), own(kind)) << kind;

  auto task = isolated_task("test $$ != 1 && readlink /proc/self/ns/pid /proc/self/ns/ipc");
  task.isolation->host_pid = true;
  task.isolation->host_ipc = true;
  fs::remove(alloc_root() / "alloc/logs/web.stdout.0");
  EXPECT_EQ(run(task).exit_code, 0);
  EXPECT_EQ(log("web.stdout.0"), own("pid") + own("ipc"));
}

TEST_F(IsolationTest, CannotLeaveItsRoot) {
  std::ofstream(sandbox.root / "outside") << "outside";
  const std::string outside = (sandbox.root / "outside").string();
  // Try common escape techniques as the task's root user, with the default capabilities.
  EXPECT_EQ(say("exec 2>/dev/null; cat /../../../.." + outside + " /proc/1/root" + outside +
                    " 2>/dev/null; "
                    "mkdir -p /tmp/deep && chroot /tmp/deep /bin/true 2>/dev/null; "
                    "mount -t tmpfs none /tmp 2>/dev/null && echo mounted; umount /etc 2>/dev/null && echo unmounted; "
                    "mknod /tmp/disk b 1 0 2>/dev/null && head -c 1 /tmp/disk 2>/dev/null && echo read; "
                    "mknod /dev/mem2 c 1 1 2>/dev/null && head -c 1 /dev/mem2 2>/dev/null && echo read; "
                    "echo x > /proc/sys/kernel/hostname 2>/dev/null && echo renamed; "
                    "echo h > /proc/sysrq-trigger 2>/dev/null && echo asked; "
                    "head -c 1 /proc/kcore | wc -c; nsenter -t 1 -m ls " +
                    outside + " 2>/dev/null; echo still here",
                "root"),
            "0\nstill here\n");
}

// The task's first process still has host directories open when it resolves `work_dir`, so a path through /proc/self/fd
// must be rejected.
TEST_F(IsolationTest, DoesNotStartOutsideItsRoot) {
  std::string up;
  for (int i = 0; i < 12; ++i) up += "/..";
  for (int number = 3; number < 24; ++number) {
    auto task = isolated_task("ls");
    task.work_dir = "/proc/self/fd/" + std::to_string(number) + up;
    EXPECT_NE(fail(task).error.find("chdir"), std::string::npos) << number;
  }
}

TEST_F(IsolationTest, OpensNoDeviceByWayOfAVolume) {
  const auto volume = sandbox.root / "volume";
  fs::create_directory(volume);
  auto task = isolated_task("mknod /srv/zero c 1 5 && head -c 1 /srv/zero 2>/dev/null | wc -c");
  task.user = "root";
  task.mounts = {{.source = volume.string(), .target = "/srv"}};
  EXPECT_EQ(run(task).exit_code, 0) << log("web.stderr.0");
  EXPECT_EQ(log("web.stdout.0"), "0\n");
}

TEST_F(IsolationTest, HasItsCapabilitiesAndGetsNoOthers) {
  const auto status =
      say("grep -E '^(Cap(Prm|Eff|Bnd|Amb)|NoNewPrivs)' /proc/self/status | tr -d '\\t' | tr '\\n' ' '");
  EXPECT_EQ(status,
            "CapPrm:00000000a80405fb CapEff:00000000a80405fb CapBnd:00000000a80405fb CapAmb:00000000a80405fb "
            "NoNewPrivs:1 ")
      << "the default ones, less net_raw";
  auto task = isolated_task("grep CapEff /proc/self/status");
  task.isolation->capabilities = {"no_such"};
  EXPECT_EQ(fail(task).error, "failed to launch command with executor: unknown capability no_such");
}

TEST_F(IsolationTest, FindsItsCommandInItsRoot) {
  auto task = isolated_task("");
  task.command = "env";
  task.args = {"sh", "-c", "echo $HOME $USER"};
  EXPECT_EQ(run(task).exit_code, 0) << log("web.stderr.0");
  EXPECT_EQ(log("web.stdout.0"), "/nonexistent nobody\n");

  ASSERT_TRUE(replace_file((alloc_root() / "web/local/tool").string(), "#!/bin/sh\necho $0\n", false));
  fs::remove(alloc_root() / "alloc/logs/web.stdout.0");
  task.command = "tool";
  task.args = {};
  EXPECT_EQ(run(task).exit_code, 0) << "it has the right to execute it";
  EXPECT_EQ(log("web.stdout.0"), "/local/tool\n");

  task.command = "no-such-command";
  EXPECT_EQ(fail(task).error, "failed to launch command with executor: file no-such-command not found under path");
}

TEST_F(IsolationTest, LooksForItsUserInARootOfOtherFilesFirst) {
  const auto etc = sandbox.root / "etc";
  fs::create_directory(etc);
  std::ofstream(etc / "passwd") << "worker:x:4711:4712::/srv:/bin/sh\n";
  auto task = isolated_task("id -u; id -g; id -un; echo $HOME");
  task.isolation->root.erase("/etc");
  task.isolation->root.emplace(etc.string(), "/etc");
  task.user = "worker";
  EXPECT_EQ(run(task).exit_code, 0) << log("web.stderr.0");
  EXPECT_EQ(log("web.stdout.0"), "4711\n4712\nworker\n/srv\n");
  task.denied_uids = "0,4000-5000";
  EXPECT_EQ(fail(task).error, "failed host user validation: running as uid 4711 is disallowed");
}

TEST_F(IsolationTest, HasVolumes) {
  const auto volume = sandbox.root / "volume";
  fs::create_directory(volume);
  fs::permissions(volume, fs::perms::all);
  std::ofstream(volume / "file") << "content\n";
  auto task =
      isolated_task("cat /srv/data/file /etc/one.conf; echo x > /srv/data/new; echo x > /srv/fixed/new || echo fixed");
  task.mounts = {{.source = volume, .target = "/srv/data"},
                 {.source = volume, .target = "srv/fixed", .read_only = true},
                 {.source = volume / "file", .target = "/etc/one.conf"}};
  EXPECT_EQ(run(task).exit_code, 0);
  EXPECT_EQ(log("web.stdout.0"), "content\ncontent\nfixed\n");
  EXPECT_EQ(read_line(volume / "new"), "x");

  task.mounts = {{.source = sandbox.root / "none", .target = "/srv/data"}};
  EXPECT_NE(fail(task).error.find("none at /srv/data: no such file or directory"), std::string::npos);
}

TEST_F(IsolationTest, LeavesNothingBehind) {
  Agent agent(sandbox.config());
  make_alloc_dir(agent);
  Signpost signpost(sandbox.root / "signpost");
  auto task =
      isolated_task("setsid sh -c 'sleep 1000 & exec sleep 1000' & echo ready > /srv/signpost; exec sleep 1000");
  task.mounts = {{.source = signpost.path(), .target = "/srv/signpost"}};
  agent.carry_out(task);
  const auto handle = agent.wait_for<TaskStarted>().handle;
  ASSERT_EQ(signpost.line(), "ready");
  EXPECT_TRUE(is_mounted_anywhere(sandbox.root.filename()));
  const auto groups = read_record(record_path(sandbox.config().state_dir, task.key)).value().value().groups();
  // The members are the task and, once they have started, its two background processes.
  const auto members = [&] {
    const auto text = read_small_file(groups.back() + "/cgroup.procs").value_or("");
    return std::ranges::count(text, '\n');
  };
  for (int tries = 0; tries < 1000 && members() < 3; ++tries)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  EXPECT_EQ(members(), 3);

  ::kill(static_cast<pid_t>(handle.pid), SIGKILL);
  agent.wait_for<TaskExited>();
  EXPECT_FALSE(is_mounted_anywhere(sandbox.root.filename()));
  for (const auto& group : groups) EXPECT_FALSE(fs::exists(group)) << group;
  agent.carry_out(RemoveAllocDir{alloc_id});
  agent.carry_out(MakeAllocDir{alloc_id, {"web"}});  // completes after the previous operation
  agent.wait_for<AllocDirMade>();
  EXPECT_EQ(std::distance(fs::directory_iterator(alloc_root() / "web"), {}), 4) << "only the new folders";
}

TEST_F(IsolationTest, EndsWithItsSupervisor) {
  Agent agent(sandbox.config());
  make_alloc_dir(agent);
  const auto task = isolated_task("setsid sleep 1000 & exec sleep 1000");
  agent.carry_out(task);
  const auto handle = agent.wait_for<TaskStarted>().handle;
  const Fd process = open_process(static_cast<pid_t>(handle.pid), handle.start_ticks);
  const auto record = read_record(record_path(sandbox.config().state_dir, task.key)).value();
  ASSERT_TRUE(process && record);
  ::kill(static_cast<pid_t>(record->supervisor.pid), SIGKILL);
  agent.wait_for<TaskLost>();
  EXPECT_TRUE(wait_for_end(process, 60'000));
  EXPECT_FALSE(is_mounted_anywhere(sandbox.root.filename()));
  for (const auto& group : record->groups()) EXPECT_FALSE(fs::exists(group)) << group;
}

}  // namespace
}  // namespace io_real::host
