// Measures the time from StartTask to TaskStarted and to the task's first log line, with and without an isolated root
// file system. Also measures the supervisor's memory. Run `bench_tasks [STARTS]` as root.
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <cstring>

#include <fmt/format.h>

#include "io-real/host/supervisor/supervise.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "tests/io-real/host/host_fixture.hpp"

namespace {

using namespace core::world;
using namespace io_real::host;
using Clock = std::chrono::steady_clock;

double ms_since(Clock::time_point begin) {
  return std::chrono::duration<double, std::milli>(Clock::now() - begin).count();
}
double median(std::vector<double> times) {
  std::ranges::sort(times);
  return times.at(times.size() / 2);
}

void measure(const char* name, const StartTask& task, int starts) {
  const Sandbox sandbox;
  const auto config = sandbox.config();
  Agent agent(config);
  agent.carry_out(MakeAllocDir{alloc_id, {"web"}});
  agent.wait_for<AllocDirMade>();
  const auto log = config.alloc_dir / alloc_id / "alloc/logs/web.stdout.0";
  std::vector<double> running;
  std::vector<double> speaking;
  std::string memory;
  for (int i = 0; i < starts; ++i) {
    std::error_code ignored;
    std::filesystem::remove(log, ignored);
    const auto begin = Clock::now();
    agent.carry_out(task);
    agent.wait_for<TaskStarted>();
    running.push_back(ms_since(begin));
    while (read_small_file(log).value_or("").empty()) ::usleep(100);
    speaking.push_back(ms_since(begin));
    const auto record = read_record(record_path(config.state_dir, task.key)).value();
    memory = read_small_file(fmt::format("/proc/{}/smaps_rollup", record->supervisor.pid)).value_or("");
    agent.carry_out(KillTask{task.key});
    agent.wait_for<TaskExited>();
  }
  const auto kib = [&](const char* field) {
    return std::atoi(memory.c_str() + memory.find(field) + std::strlen(field));
  };
  fmt::print(
      "{}: started {:.1f} ms, first line {:.1f} ms (medians of {}); supervisor: {} KiB of its own, {} KiB resident\n",
      name, median(running), median(speaking), starts, kib("Private_Dirty:"), kib("Rss:"));
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 1 && std::strcmp(argv[1], supervise_argument) == 0) return supervise_main(argc, argv);
  const int starts = argc > 1 ? std::max(1, std::atoi(argv[1])) : 50;
  measure("raw_exec", shell_task("echo line; exec sleep 1000"), starts);
  if (::geteuid() == 0) measure("exec", isolated_task("echo line; exec sleep 1000"), starts);
}
