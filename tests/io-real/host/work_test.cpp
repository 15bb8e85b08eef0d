// Tests helper programs and file operations that the host performs for a task.
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <fstream>

#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

class WorkTest : public HostTest {
 protected:
  WorkTest() : agent(sandbox.config()) { make_alloc_dir(agent); }

  static RunProgram shell(const std::string& script) {
    return {.token = WorkToken{1}, .argv = {"sh", "-c", script}, .timeout = 60s, .output_limit = 1000};
  }
  ProgramRan run(const RunProgram& program) {
    agent.carry_out(program);
    auto ran = agent.wait_for<ProgramRan>();
    EXPECT_EQ(ran.token, program.token);
    return ran;
  }
  std::string write(const std::string& path, const std::string& bytes) {
    agent.carry_out(WriteTaskFile{.token = WorkToken{2}, .key = key, .path = path, .bytes = bytes, .mode = 0640});
    return agent.wait_for<TaskFileWritten>().error;
  }
  TaskFileRead read(const std::string& path, std::uint64_t limit = 1000) {
    agent.carry_out(ReadTaskFile{WorkToken{3}, key, path, limit});
    return agent.wait_for<TaskFileRead>();
  }

  TaskKey key{alloc_id, "web"};
  Agent agent;
};

TEST_F(WorkTest, TellsWhatAProgramSaidAndHowItEnded) {
  auto program = shell("cat; echo $WORD; echo err >&2; exit 3");
  program.input = "input\n";
  program.env = {{"WORD", "word"}, {"PATH", "/usr/bin:/bin"}};
  auto ran = run(program);
  EXPECT_EQ(ran.output, "input\nword\n");
  EXPECT_EQ(ran.errors, "err\n");
  EXPECT_EQ(ran.exit_code, 3);
  EXPECT_EQ(ran.error, "");
  ran = run(shell("kill -KILL $$"));
  EXPECT_EQ(ran.exit_code, 137);

  program = shell("head -c 100000 /dev/zero");
  EXPECT_EQ(run(program).output.size(), 1000u) << "what is more is dropped";
  program.argv = {"no-such-program"};
  EXPECT_EQ(run(program).error, "exec: \"no-such-program\": executable file not found in $PATH");
  EXPECT_EQ(run(program).code, core::world::ErrorCode::not_found);
  program.argv = {"/etc/passwd"};
  EXPECT_EQ(run(program).error, "exec: \"/etc/passwd\": permission denied");
  EXPECT_EQ(run(program).code, core::world::ErrorCode::unspecified);
  program.argv = {"/nowhere/program"};
  EXPECT_EQ(run(program).code, core::world::ErrorCode::not_found);
}

TEST_F(WorkTest, EndsAProgramWhoseTimeIsUpOrThatNobodyWaitsFor) {
  auto program = shell("sleep 1000 & sleep 1000");
  program.timeout = 100ms;
  EXPECT_EQ(run(program).error, "the command timed out");
  EXPECT_EQ(run(program).code, core::world::ErrorCode::timed_out);

  Signpost signpost(sandbox.root / "signpost");
  program = shell("sleep 1000 & echo $! > " + signpost.path() + "; wait");
  agent.carry_out(program);
  const Fd child = open_child(std::atoi(signpost.line().c_str()));
  ASSERT_TRUE(child);
  agent.carry_out(EndWork{program.token});
  program = shell("echo next");
  program.token = WorkToken{8};
  EXPECT_EQ(run(program).output, "next\n") << "the ended one is not told of";
  EXPECT_TRUE(wait_for_end(child, 60'000));
}

TEST_F(WorkTest, RunsAProgramInsideATaskOfTheHosts) {
  agent.carry_out(shell_task("exec sleep 1000"));
  agent.wait_for<TaskStarted>();
  auto program = shell("pwd");
  program.inside = key;
  EXPECT_EQ(run(program).output, (alloc_root() / "web").string() + '\n');
  program.inside = TaskKey{alloc_id, "other"};
  EXPECT_EQ(run(program).error, "the task is not running");
  agent.carry_out(KillTask{key});
  agent.wait_for<TaskExited>();
  program.inside = key;
  EXPECT_EQ(run(program).error, "the task is not running");
}

TEST_F(WorkTest, RunsAProgramInsideATasksRootAsItsUser) {
  if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
  auto task = isolated_task("exec sleep 1000");
  task.work_dir = "/local";
  agent.carry_out(task);
  agent.wait_for<TaskStarted>();
  auto program = shell("pwd; id -un; cat /proc/1/comm; ls /alloc; grep -c a80405fb /proc/self/status; exit 5");
  program.inside = key;
  const auto ran = run(program);
  EXPECT_EQ(ran.output, "/local\nnobody\nsleep\ndata\nlogs\ntmp\n5\n") << ran.errors << ran.error;
  EXPECT_EQ(ran.exit_code, 5);
  // The program's background processes are killed with the task.
  program = shell("setsid sleep 1000 > /dev/null 2>&1 & echo done");
  program.inside = key;
  EXPECT_EQ(run(program).output, "done\n");
  agent.carry_out(KillTask{key});
  agent.wait_for<TaskExited>();
}

TEST_F(WorkTest, ProbesTheHostForPrograms) {
  agent.carry_out(
      FingerprintHost{HostToken{5}, {{"shell", {"sh", "-c", "echo out; echo err >&2"}}, {"none", {"no-such"}}}});
  const auto host = agent.wait_for<HostFingerprinted>();
  EXPECT_EQ(host.probes.at("shell").output, "out\nerr\n");
  EXPECT_TRUE(host.probes.at("shell").path.starts_with('/'));
  EXPECT_NE(host.probes.at("none").error, "");
  EXPECT_EQ(host.is_root, ::geteuid() == 0);
  EXPECT_TRUE(host.environment.contains("PATH"));
}

TEST_F(WorkTest, ReplacesFilesWholeAndMakesTheirFolders) {
  EXPECT_EQ(write("web/local/conf/app.conf", "one"), "");
  EXPECT_EQ(write("web/local/conf/app.conf", "two"), "");
  EXPECT_EQ(read("web/local/conf/app.conf").bytes, "two");
  struct stat status{};
  ASSERT_EQ(::stat((alloc_root() / "web/local/conf/app.conf").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 07777, 0640u);
  EXPECT_EQ(std::distance(fs::directory_iterator(alloc_root() / "web/local/conf"), {}), 1);
  EXPECT_EQ(write("web/local/conf", "x"), "write web/local/conf: is a directory");
  EXPECT_EQ(read("web/local/conf/app.conf", 2).error, "read web/local/conf/app.conf: the file is larger than 2 bytes");
  EXPECT_EQ(read("web/local/none").error, "open web/local/none: no such file or directory");
}

TEST_F(WorkTest, IsNotLedOutOfTheAllocationByLinks) {
  const auto outside = sandbox.root / "outside";
  fs::create_directory(outside);
  std::ofstream(outside / "file") << "untouched";
  fs::create_directory_symlink(outside, alloc_root() / "web/local/folder");
  fs::create_symlink(outside / "file", alloc_root() / "web/local/file");
  for (const auto* path : {"web/local/folder/file", "../outside/file", "web/../../../outside/file"}) {
    EXPECT_TRUE(write(path, "changed").starts_with("Path escapes the alloc directory: ")) << path;
    EXPECT_EQ(read(path).bytes, "") << path;
  }
  EXPECT_EQ(read("web/local/file").error, "Path escapes the alloc directory: web/local/file");
  EXPECT_EQ(write("web/local/file", "changed"), "") << "the link itself is replaced";
  EXPECT_EQ(read_small_file((outside / "file").string()), "untouched");
}

TEST_F(WorkTest, GivesAProgramTheAgentsEnvironmentOnlyWhenAsked) {
  ::setenv("OF_THE_AGENT", "agent", 1);
  ::setenv("OF_BOTH", "agent", 1);
  auto program = shell("echo $OF_THE_AGENT $OF_BOTH");
  program.env["OF_BOTH"] = "own";
  EXPECT_EQ(run(program).output, "own\n");
  program.inherits_env = true;
  EXPECT_EQ(run(program).output, "agent own\n");
}

class ChangesTest : public WorkTest {
 protected:
  using Kind = AllocFileChange::Kind;
  std::string change(std::vector<AllocFileChange> changes) {
    agent.carry_out(ChangeAllocFiles{WorkToken{4}, alloc_id, std::move(changes)});
    return agent.wait_for<TaskFileWritten>().error;
  }
  fs::path data = sandbox.config().alloc_dir / alloc_id / "alloc/data";
};

TEST_F(ChangesTest, MakeAFileOnlyWhereThereIsNone) {
  EXPECT_EQ(change({{.kind = Kind::make_file, .path = "hosts", .bytes = "", .mode = 0644},
                    {.kind = Kind::make_file, .path = "hosts", .bytes = "first", .mode = 0644},
                    {.kind = Kind::make_file, .path = "hosts", .bytes = "second", .mode = 0600}}),
            "");
  EXPECT_EQ(fs::file_size(data / "../../hosts"), std::string("first").size());
  EXPECT_EQ(fs::status(data / "../../hosts").permissions(), fs::perms{0644});
}

TEST_F(ChangesTest, BuildATreeInPiecesAndEmptyIt) {
  EXPECT_EQ(change({{Kind::make_folder, "alloc/data/a"},
                    {Kind::make_folder, "alloc/data/a"},
                    {Kind::write, "alloc/data/a/file", "an earlier, longer text"},
                    {Kind::write, "alloc/data/a/file", "one"},
                    {Kind::write, "alloc/data/a/file", "two", 3},
                    {.kind = Kind::set_owner, .path = "alloc/data/a/file", .uid = 7, .gid = 8},
                    {.kind = Kind::set_mode, .path = "alloc/data/a/file", .mode = 0640},
                    {Kind::make_link, "alloc/data/link", "a/file"},
                    {Kind::sync, "alloc/data"}}),
            "");
  EXPECT_EQ(read("alloc/data/link").bytes, "onetwo");
  struct stat status{};
  ASSERT_EQ(::stat((data / "a/file").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 07777, 0640U);
  EXPECT_EQ(status.st_uid, ::geteuid() == 0 ? 7 : ::geteuid());
  EXPECT_EQ(change({{Kind::write, "alloc/data/none/\xff"}, {Kind::empty_folder, "alloc/data"}}),
            "alloc%2Fdata%2Fnone%2F%FF: no such file or directory");
  EXPECT_FALSE(fs::is_empty(data)) << "it stops at the first error";
  EXPECT_EQ(change({{Kind::empty_folder, "none/local"}, {Kind::empty_folder, "alloc/data"}}), "");
  EXPECT_TRUE(fs::is_empty(data));
}

TEST_F(ChangesTest, FollowNoLinkAndDoNotLeaveTheAllocation) {
  const fs::path outside = sandbox.root / "outside";
  fs::create_directory(outside);
  std::ofstream(outside / "secret") << "kept";
  const fs::perms before = fs::status(outside / "secret").permissions();
  ASSERT_EQ(change({{Kind::make_link, "alloc/data/file", outside / "secret"},
                    {Kind::make_link, "alloc/data/folder", outside}}),
            "");
  const std::string up = fs::relative(outside, data);
  for (const AllocFileChange& one : std::vector<AllocFileChange>{{Kind::write, "alloc/data/file", "new"},
                                                                 {Kind::set_mode, "alloc/data/file"},
                                                                 {Kind::make_folder, "alloc/data/folder"},
                                                                 {Kind::write, "alloc/data/folder/secret", "new"},
                                                                 {Kind::empty_folder, "alloc/data/folder"},
                                                                 {Kind::write, "alloc/data/" + up + "/secret", "new"},
                                                                 {Kind::write, outside / "secret", "new"},
                                                                 {Kind::empty_folder, ".."}})
    EXPECT_TRUE(change({one}).starts_with(one.path + ": ")) << one.path;
  EXPECT_EQ(read_line(outside / "secret"), "kept");
  EXPECT_EQ(fs::status(outside / "secret").permissions(), before);
}

TEST_F(WorkTest, MovesTheDataOfAnEndedAllocation) {
  ASSERT_EQ(write("alloc/data/kept", "data"), "");
  ASSERT_EQ(write("web/local/kept", "local"), "");
  const std::string next = "8a7f1c2e-0000-4000-8000-000000000002";
  for (int life = 0; life < 2; ++life) {  // repeating the request after an agent restart changes nothing
    agent.carry_out(MakeAllocDir{next, {"web", "new"}, alloc_id});
    EXPECT_EQ(agent.wait_for<AllocDirMade>().error, "");
    key.alloc_id = next;
    EXPECT_EQ(read("alloc/data/kept").bytes, "data");
    EXPECT_EQ(read("web/local/kept").bytes, "local");
    EXPECT_FALSE(fs::exists(alloc_root() / "alloc/data"));
  }
}

}  // namespace
}  // namespace io_real::host
