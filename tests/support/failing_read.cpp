#include "tests/support/failing_read.hpp"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iterator>

namespace tests {
namespace {

constexpr std::array<std::string_view, 6> words{"list", "stat", "open", "read", "end", "sync"};

[[noreturn]] void give_up(const char* what) {
  std::perror(what);
  std::abort();
}

// Installs a seccomp filter that intercepts the calls in FailingRead::Call and allows all others. Returns the
// notification descriptor.
int install_filter() {
  constexpr std::uint32_t offset = offsetof(seccomp_data, nr);
  sock_filter filter[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_getdents64, 6, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_newfstatat, 5, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_openat, 4, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_pread64, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_read, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  const sock_fprog program{static_cast<unsigned short>(std::size(filter)), filter};
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) give_up("no_new_privs");
  const long listener = ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
  if (listener < 0) give_up("seccomp");
  return static_cast<int>(listener);
}

struct Parcel {
  char byte = 0;
  iovec part{&byte, 1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
  msghdr message{nullptr, 0, &part, 1, control, sizeof control, 0};
};

void send_descriptor(int socket, int descriptor) {
  Parcel parcel;
  cmsghdr* const header = CMSG_FIRSTHDR(&parcel.message);
  *header = {CMSG_LEN(sizeof descriptor), SOL_SOCKET, SCM_RIGHTS};
  std::memcpy(CMSG_DATA(header), &descriptor, sizeof descriptor);
  if (::sendmsg(socket, &parcel.message, 0) != 1) give_up("sendmsg");
}

int receive_descriptor(int socket) {
  Parcel parcel;
  if (::recvmsg(socket, &parcel.message, MSG_CMSG_CLOEXEC) != 1) return -1;
  int descriptor = -1;
  std::memcpy(&descriptor, CMSG_DATA(CMSG_FIRSTHDR(&parcel.message)), sizeof descriptor);
  return descriptor;
}

std::string link_of(std::uint32_t process, const std::string& name) {
  char path[PATH_MAX];
  const auto length = ::readlink(("/proc/" + std::to_string(process) + "/" + name).c_str(), path, sizeof path);
  return {path, length > 0 ? static_cast<std::size_t>(length) : 0};
}

std::string folder_of(std::uint32_t process, std::uint64_t descriptor) {
  const int number = static_cast<int>(descriptor);
  return link_of(process, number == AT_FDCWD ? "cwd" : "fd/" + std::to_string(number));
}

std::string text_at(std::uint32_t process, std::uint64_t address) {
  const int memory = ::open(("/proc/" + std::to_string(process) + "/mem").c_str(), O_RDONLY | O_CLOEXEC);
  std::string text;
  char byte = 0;
  while (text.size() < PATH_MAX && ::pread(memory, &byte, 1, static_cast<off_t>(address + text.size())) == 1 && byte)
    text += byte;
  ::close(memory);
  return text;
}

// Resolves a directory descriptor and a name to a path. An empty name refers to the descriptor's own file.
std::string named(std::uint32_t process, std::uint64_t folder, std::uint64_t name) {
  std::string text = text_at(process, name);
  if (text.starts_with('/')) return text;
  const std::string above = folder_of(process, folder);
  return text.empty() || text == "." ? above : above + "/" + text;
}

bool is_meant(const FailingRead& failing, const seccomp_notif& asked) {
  using Call = FailingRead::Call;
  const auto& arguments = asked.data.args;
  switch (asked.data.nr) {
    case SYS_getdents64:
      return failing.call == Call::list && folder_of(asked.pid, arguments[0]) == failing.path;
    case SYS_newfstatat:
      return failing.call == Call::stat && named(asked.pid, arguments[0], arguments[1]) == failing.path;
    case SYS_openat:
      return failing.call == Call::open && (arguments[2] & O_ACCMODE) == O_RDONLY &&
             named(asked.pid, arguments[0], arguments[1]) == failing.path;
    case SYS_fsync:
      return failing.call == Call::sync && folder_of(asked.pid, arguments[0]) == failing.path;
    default:
      return (failing.call == Call::read || failing.call == Call::end) &&
             folder_of(asked.pid, arguments[0]) == failing.path;
  }
}

void answer(int listener, const FailingRead& failing, std::uint64_t& left) {
  seccomp_notif asked{};
  if (::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &asked) != 0) return;  // the caller has exited
  seccomp_notif_resp answer{asked.id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  if (left > 0 && is_meant(failing, asked)) {
    --left;
    answer.flags = 0;
    answer.error = failing.call == FailingRead::Call::end ? 0 : -failing.error;
  }
  ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
}

}  // namespace

std::optional<FailingRead::Call> call_of(std::string_view word) {
  const auto* const found = std::find(words.begin(), words.end(), word);
  if (found == words.end()) return std::nullopt;
  return static_cast<FailingRead::Call>(found - words.begin());
}

int run_with(const FailingRead& failing, const std::function<int()>& body) {
  int sockets[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0) give_up("socketpair");
  const pid_t child = ::fork();
  if (child < 0) give_up("fork");
  if (child == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    const int listener = install_filter();
    send_descriptor(sockets[1], listener);
    ::close(listener);
    ::_exit(body());
  }
  ::close(sockets[1]);
  const int listener = receive_descriptor(sockets[0]);
  ::close(sockets[0]);
  const int ended = static_cast<int>(::syscall(SYS_pidfd_open, child, 0));
  std::uint64_t left = failing.times;
  pollfd both[] = {{listener, POLLIN, 0}, {ended, POLLIN, 0}};
  while (both[1].revents == 0) {
    if (::poll(both, 2, -1) < 0 && errno != EINTR) give_up("poll");
    if ((both[0].revents & POLLIN) != 0) answer(listener, failing, left);
    if ((both[0].revents & POLLHUP) != 0) both[0].fd = -1;
  }
  ::close(listener);
  ::close(ended);
  int status = 0;
  ::waitpid(child, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

}  // namespace tests
