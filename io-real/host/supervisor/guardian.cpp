#include "io-real/host/supervisor/guardian.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/system/process.hpp"

namespace io_real::host {

void guard_supervisor(const SupervisorSpec& spec) {
  constexpr int longest_sleep_ms = 3'600'000;
  sigset_t heard;
  ::sigemptyset(&heard);
  ShutdownWatch::add_signals(heard);
  const Fd signals(::signalfd(-1, &heard, SFD_NONBLOCK));
  const Fd supervisor = open_process(static_cast<pid_t>(spec.guards->pid), spec.guards->start_ticks);
  if (!supervisor) ::_exit(0);
  const Fd folder(::open(std::filesystem::path(spec.record_path).parent_path().c_str(), O_RDONLY | O_DIRECTORY));
  if (!signals || !folder) ::_exit(errno);
  if (::flock(folder.get(), LOCK_EX | LOCK_NB) != 0) ::_exit(errno == EWOULDBLOCK ? 0 : errno);
  if (!join_cgroup(spec.own_cgroup)) ::_exit(errno);
  if (const pid_t child = ::fork(); child != 0) ::_exit(child < 0 ? errno : 0);

  ::prctl(PR_SET_NAME, "nomad-guardian");
  ShutdownWatch shutdown(spec.stop, true);
  pollfd waiting[2] = {{supervisor.get(), POLLIN, 0}, {signals.get(), POLLIN, 0}};
  while (waiting[0].revents == 0) {
    ::poll(waiting, 2, shutdown.sleep_ms(ShutdownWatch::now(), longest_sleep_ms));
    signalfd_siginfo info{};
    while (::read(signals.get(), &info, sizeof info) == static_cast<ssize_t>(sizeof info))
      if (const auto signal = shutdown.hear(info, ShutdownWatch::now())) queue_order(supervisor.get(), *signal);
    if (shutdown.take_kill(ShutdownWatch::now())) queue_order(supervisor.get(), SIGKILL);
  }
  ::_exit(0);
}

}  // namespace io_real::host
