#include "simulator/search/child.hpp"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <thread>
#include <utility>

#include <fmt/format.h>

namespace simulator::search {

std::expected<Child, std::string> Child::fork() {
  Child child;
  child.output_ = ::memfd_create("nomad-sim", MFD_CLOEXEC);
  void* const shared = ::mmap(nullptr, sizeof *stop_, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared != MAP_FAILED) child.stop_ = new (shared) std::atomic<bool>(false);
  if (child.output_ >= 0 && child.stop_ != nullptr) child.pid_ = ::fork();
  if (child.pid_ < 0) return std::unexpected(fmt::format("cannot start a process: {}", std::strerror(errno)));
  if (child.is_this_process()) ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  return child;
}

Child::Child(Child&& other) noexcept
    : pid_(other.pid_), stop_(std::exchange(other.stop_, nullptr)), output_(std::exchange(other.output_, -1)) {}

Child::~Child() {
  if (output_ >= 0) ::close(output_);
  if (stop_ != nullptr) ::munmap(stop_, sizeof *stop_);
}

void Child::exit_with(std::string_view output) const {
  ::_exit(::write(output_, output.data(), output.size()) == std::ssize(output) ? 0 : 1);
}

std::expected<std::string, std::string> Child::wait(const std::atomic<bool>* give_up) const {
  constexpr std::chrono::milliseconds poll_interval{5};
  int status = 0;
  for (;;) {
    const pid_t ended = ::waitpid(pid_, &status, give_up == nullptr ? 0 : WNOHANG);
    if (ended > 0 || (ended < 0 && errno != EINTR)) break;
    if (give_up != nullptr && *give_up) *stop_ = true;
    std::this_thread::sleep_for(poll_interval);
  }
  if (WIFSIGNALED(status)) return std::unexpected(fmt::format("the process was ended by signal {}", WTERMSIG(status)));
  const off_t size = ::lseek(output_, 0, SEEK_END);
  std::string output(size > 0 ? static_cast<std::size_t>(size) : 0, '\0');
  if (status != 0 || output.empty() || ::pread(output_, output.data(), output.size(), 0) != size)
    return std::unexpected("the process exited without a result");
  return output;
}

}  // namespace simulator::search
