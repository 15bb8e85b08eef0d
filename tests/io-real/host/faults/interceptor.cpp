#include "tests/io-real/host/faults/interceptor.hpp"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstddef>
#include <cstdint>
#include <system_error>
#include <utility>
#include <vector>

namespace io_real::host {
namespace {

struct Signature {
  int number;
  std::string_view name;
  SystemCall::Kind kind;
  int descriptor;  // index of the descriptor argument, or -1 if there is none
  int path;
};

const std::vector<Signature>& signatures() {
  using enum SystemCall::Kind;
  static const std::vector<Signature> all{
      {SYS_openat, "open", read, 0, 1},
      {SYS_openat2, "open", read, 0, 1},
      {SYS_read, "read", read, 0, -1},
      {SYS_getdents64, "list", read, 0, -1},
      {SYS_execve, "exec", read, -1, 0},
      {SYS_chdir, "chdir", look_up, -1, 0},
      {SYS_fstat, "stat", look_up, 0, -1},
      {SYS_newfstatat, "stat", look_up, 0, 1},
      {SYS_statx, "stat", look_up, 0, 1},
      {SYS_fstatfs, "statfs", look_up, 0, -1},
      {SYS_faccessat, "access", look_up, 0, 1},
      {SYS_readlinkat, "readlink", look_up, 0, 1},
      {SYS_write, "write", allocate, 0, -1},
      {SYS_mkdirat, "mkdir", allocate, 0, 1},
      {SYS_symlinkat, "symlink", allocate, 1, 2},
      {SYS_renameat, "rename", allocate, 2, 3},
      {SYS_renameat2, "rename", allocate, 2, 3},
      {SYS_unlinkat, "remove", change, 0, 1},
      {SYS_fchmod, "chmod", change, 0, -1},
      {SYS_fchmodat, "chmod", change, 0, 1},
      {SYS_fgetxattr, "getxattr", look_up, 0, -1},
      {SYS_fsetxattr, "setxattr", allocate, 0, -1},
      {SYS_fchown, "chown", change, 0, -1},
      {SYS_fchownat, "chown", change, 0, 1},
      {SYS_fsync, "fsync", sync, 0, -1},
      {SYS_unshare, "unshare", mount, -1, -1},
      {SYS_fsconfig, "fsconfig", mount, -1, -1},
      {SYS_fsmount, "fsmount", mount, -1, -1},
      {SYS_open_tree, "open_tree", mount, -1, -1},
      {SYS_move_mount, "move_mount", mount, -1, -1},
#ifdef SYS_mkdir  // arm64 has only the calls above
      {SYS_access, "access", look_up, -1, 0},
      {SYS_readlink, "readlink", look_up, -1, 0},
      {SYS_mkdir, "mkdir", allocate, -1, 0},
      {SYS_rename, "rename", allocate, -1, 1},
      {SYS_unlink, "remove", change, -1, 0},
      {SYS_rmdir, "remove", change, -1, 0},
      {SYS_chmod, "chmod", change, -1, 0},
#endif
  };
  return all;
}

// Installs the filter on the calling thread and returns the notification descriptor.
Fd install_filter() {
  std::vector<sock_filter> filter{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  auto to_last = static_cast<std::uint8_t>(signatures().size());
  for (const Signature& call : signatures())
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, static_cast<std::uint32_t>(call.number), to_last--, 0));
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF));
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  Fd listener;
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0)
    listener.reset(
        static_cast<int>(::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program)));
  if (!listener) throw std::system_error(errno, std::generic_category(), "seccomp");
  // Set SYNC_WAKE_UP with SECCOMP_IOCTL_NOTIF_SET_FLAGS, so that Linux 6.6 and later run the intercepted thread and the
  // handler on the same CPU.
  ::ioctl(listener.get(), SECCOMP_IOW(4, std::uint64_t), 1UL);
  return listener;
}

std::string target_of(const std::string& link) {
  char path[PATH_MAX];
  const auto length = ::readlink(link.c_str(), path, sizeof path);
  return {path, length > 0 ? static_cast<std::size_t>(length) : 0};
}

// Reads a string from another process's memory. `process` is its directory in /proc, with a trailing slash.
std::string string_at(const std::string& process, std::uint64_t address) {
  const Fd memory(::open((process + "mem").c_str(), O_RDONLY | O_CLOEXEC));
  char bytes[512] = "";
  return ::pread(memory.get(), bytes, sizeof bytes - 1, static_cast<off_t>(address)) > 0 ? bytes : "";
}

bool runs_our_code(const std::string& process) {
  static const std::string own = target_of("/proc/self/exe");
  const std::string program = target_of(process + "exe");
  return program == own || program.starts_with("/memfd:nomad-supervise");
}

// Returns nullopt if the call is not relevant.
std::optional<SystemCall> describe_call(const seccomp_notif& asked) {
  const std::string process = "/proc/" + std::to_string(asked.pid) + '/';
  const auto& arguments = asked.data.args;
  if (!runs_our_code(process)) return std::nullopt;
  if (asked.data.nr == SYS_fsconfig && arguments[1] != FSCONFIG_CMD_CREATE) return std::nullopt;
  const Signature& signature = *std::ranges::find(signatures(), asked.data.nr, &Signature::number);
  SystemCall call{.name = signature.name, .kind = signature.kind};
  if (asked.data.nr == SYS_openat && (arguments[2] & O_CREAT) != 0)
    call = {.name = "create", .kind = SystemCall::Kind::allocate};
  if (signature.path >= 0) call.path = string_at(process, arguments[signature.path]);

  constexpr std::string_view by_descriptor = "/proc/self/fd/";
  if (call.path.starts_with(by_descriptor) && call.name != "readlink") {
    const auto end = std::min(call.path.find('/', by_descriptor.size()), call.path.size());
    const std::string number = call.path.substr(by_descriptor.size(), end - by_descriptor.size());
    call.path.replace(0, end, target_of(process + "fd/" + number));
  } else if (signature.descriptor >= 0 && !call.path.starts_with('/')) {
    const int number = static_cast<int>(arguments[signature.descriptor]);
    call.descriptor = process + (number == AT_FDCWD ? "cwd" : "fd/" + std::to_string(number));
    const std::string folder = target_of(call.descriptor);
    const bool is_itself = call.path.empty() || call.path == ".";
    call.path = is_itself ? folder : folder + (folder == "/" ? "" : "/") + call.path;
  }
  return call;
}

}  // namespace

Interceptor::Interceptor(Decide decide)
    : decide_(std::move(decide)), stop_(::eventfd(0, EFD_CLOEXEC)), worker_([this] { work_until_stopped(); }) {
  run([this] { listener_ = install_filter(); });
  answerer_ = std::thread([this] { answer_until_stopped(); });
}

Interceptor::~Interceptor() {
  run([this] { is_stopping_ = true; });
  worker_.join();
  ::eventfd_write(stop_.get(), 1);
  answerer_.join();
}

void Interceptor::run(const std::function<void()>& work) {
  std::unique_lock lock(mutex_);
  work_ = &work;
  changed_.notify_all();
  changed_.wait(lock, [this] { return work_ == nullptr; });
}

void Interceptor::work_until_stopped() {
  std::unique_lock lock(mutex_);
  while (!is_stopping_) {
    changed_.wait(lock, [this] { return work_ != nullptr; });
    (*std::exchange(work_, nullptr))();
    changed_.notify_all();
  }
}

void Interceptor::answer_until_stopped() const {
  pollfd both[] = {{listener_.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}};
  while (both[1].revents == 0) {
    if (::poll(both, 2, -1) <= 0) continue;
    if ((both[0].revents & POLLHUP) != 0) return;
    seccomp_notif asked{};
    // The ioctl fails if the caller has been killed in the meantime.
    if ((both[0].revents & POLLIN) == 0 || ::ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_RECV, &asked) != 0) continue;
    const auto call = describe_call(asked);
    const std::optional<int> result = call ? decide_(*call) : std::nullopt;
    seccomp_notif_resp answer{.id = asked.id, .val = 0, .error = -result.value_or(0), .flags = 0};
    if (!result) answer.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    ::ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_SEND, &answer);
  }
}

}  // namespace io_real::host
