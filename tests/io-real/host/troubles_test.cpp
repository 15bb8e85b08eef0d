// What a Host still does while its disk hangs or it has no descriptors.
#include <sys/stat.h>

#include <csignal>
#include <future>
#include <latch>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include "io-real/host/lanes.hpp"
#include "io-real/host/supervisor/log_queue.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "tests/io-real/host/faults/interceptor.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;

using TroubledHost = HostTest;

// Opening a FIFO that nobody reads hangs like a write to a frozen disk.
TEST_F(TroubledHost, TellsAnExitWhoseRecordCannotBeWritten) {
  for (const bool restarts_agent : {false, true}) {
    std::optional<Agent> agent(sandbox.config());
    make_alloc_dir(*agent);
    agent->carry_out(shell_task("exec sleep 1000"));
    const TaskStarted started = agent->wait_for<TaskStarted>();
    if (restarts_agent) {
      agent.emplace(sandbox.config());
      agent->carry_out(RecoverTask{started.key, started.handle});
      agent->wait_for<TaskStarted>();
    }
    const std::string fresh = record_path(sandbox.config().state_dir, started.key).string() + ".new";
    ASSERT_EQ(::mkfifo(fresh.c_str(), 0600), 0);
    agent->carry_out(SignalTask{started.key, "SIGTERM"});
    EXPECT_EQ(agent->wait_for<TaskExited>().signal, SIGTERM);
    read_small_file(fresh);
    std::filesystem::remove(fresh);
  }
}

TEST_F(TroubledHost, WithoutDescriptorsBlamesNoScriptAndTellsAnExit) {
  Agent agent(sandbox.config());
  make_alloc_dir(agent);
  agent.carry_out(shell_task("exec sleep 1000"));
  const TaskKey key = agent.wait_for<TaskStarted>().key;
  rlimit before{};
  ::getrlimit(RLIMIT_NOFILE, &before);
  const rlimit none{1, before.rlim_max};  // so that the descriptors which the exit frees do not help
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
  agent.carry_out(RunProgram{.token = WorkToken{1}, .argv = {"true"}, .inside = key});
  const ProgramRan ran = agent.wait_for<ProgramRan>();
  agent.carry_out(SignalTask{key, "SIGTERM"});
  const TaskExited exited = agent.wait_for<TaskExited>();
  ::setrlimit(RLIMIT_NOFILE, &before);
  EXPECT_EQ(ran.code, ErrorCode::no_resources) << ran.error;
  EXPECT_EQ(exited.signal, SIGTERM);
}

TEST_F(TroubledHost, ALogOnAHangingDiskKeepsItsFirstOutputAndHoldsNobodyUp) {
  const std::string piece(std::size_t{64} * 1024, 'x');
  std::latch thawed(1);
  Interceptor disk([&](const SystemCall& call) {
    if (call.name == "write" && call.path.contains("/out.")) thawed.wait();
    return std::nullopt;
  });
  disk.run([&] {
    LogQueue log(sandbox.root, "out", {});
    for (std::size_t bytes = 0; bytes < 3 * LogQueue::max_bytes; bytes += piece.size()) log.write(piece);
    thawed.count_down();
  });
  EXPECT_EQ(std::filesystem::file_size(sandbox.root / "out.0"), LogQueue::max_bytes);
}

TEST_F(TroubledHost, AnIsolatedTasksLogIsWrittenByAThreadToo) {
  if (::geteuid() != 0 || !tests::can_write_cgroups()) GTEST_SKIP() << "needs root and writable control groups";
  Agent agent(sandbox.config());
  make_alloc_dir(agent);
  agent.carry_out(isolated_task("echo hello; exec sleep 1000"));
  const TaskKey key = agent.wait_for<TaskStarted>().key;
  while (log("web.stdout.0").empty()) std::this_thread::yield();
  const auto record = read_record(record_path(sandbox.config().state_dir, key));
  std::size_t threads = paths_in("/proc/" + std::to_string(record.value().value().supervisor.pid) + "/task").size();
#ifdef __has_feature
#if __has_feature(thread_sanitizer)
  --threads;  // the sanitizer's own
#endif
#endif
  EXPECT_EQ(threads, 2U);
}

TEST(Lanes, GoOnBesideLanesThatAreStuckAndKeepTheirOrder) {
  boost::asio::io_context loop;
  auto waiting = boost::asio::make_work_guard(loop);
  std::latch thawed(1);
  std::promise<void> ended;
  std::string order;
  Lanes lanes(loop);
  for (const char* const stuck : {"a", "b", "c", "d"}) lanes.post(stuck, [&] { thawed.wait(); });
  lanes.post("a", [&] { order += "a", ended.set_value(); });
  lanes.post("e", [&] { order += "e", boost::asio::post(loop, [&] { waiting.reset(); }); });
  loop.run();
  thawed.count_down();
  ended.get_future().wait();
  EXPECT_EQ(order, "ea");
}

}  // namespace
}  // namespace io_real::host
