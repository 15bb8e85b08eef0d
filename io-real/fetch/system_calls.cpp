#include "io-real/fetch/system_calls.hpp"

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

constexpr long forbidden[] = {SYS_ptrace,
                              SYS_process_vm_readv,
                              SYS_process_vm_writev,
                              SYS_kcmp,
                              SYS_pidfd_getfd,
                              SYS_mount,
                              SYS_umount2,
                              SYS_pivot_root,
                              SYS_chroot,
                              SYS_move_mount,
                              SYS_open_tree,
                              SYS_fsopen,
                              SYS_fsconfig,
                              SYS_fsmount,
                              SYS_fspick,
                              SYS_mount_setattr,
                              SYS_unshare,
                              SYS_setns,
                              SYS_bpf,
                              SYS_perf_event_open,
                              SYS_userfaultfd,
                              SYS_io_uring_setup,
                              SYS_io_uring_enter,
                              SYS_io_uring_register,
                              SYS_add_key,
                              SYS_request_key,
                              SYS_keyctl,
                              SYS_init_module,
                              SYS_finit_module,
                              SYS_delete_module,
                              SYS_kexec_load,
                              SYS_reboot,
                              SYS_swapon,
                              SYS_swapoff,
                              SYS_acct,
                              SYS_quotactl,
                              SYS_syslog,
                              SYS_open_by_handle_at,
                              SYS_name_to_handle_at,
                              SYS_sethostname,
                              SYS_setdomainname,
                              SYS_settimeofday,
                              SYS_clock_settime,
                              SYS_clock_adjtime,
                              SYS_adjtimex,
                              SYS_personality,
                              SYS_fanotify_init,
                              SYS_vhangup};

#if defined(__x86_64__)
constexpr std::uint32_t architecture = AUDIT_ARCH_X86_64;
#elif defined(__aarch64__)
constexpr std::uint32_t architecture = AUDIT_ARCH_AARCH64;
#else
constexpr std::uint32_t architecture = 0;
#endif
constexpr std::uint32_t x32_bit = 0x40000000;  // on x86-64, this bit is set in the system call numbers of the x32 ABI

sock_filter statement(int code, std::uint32_t value) { return {static_cast<std::uint16_t>(code), 0, 0, value}; }
sock_filter jump(int code, std::uint32_t value, std::uint8_t if_true, std::uint8_t if_false) {
  return {static_cast<std::uint16_t>(BPF_JMP | BPF_K | code), if_true, if_false, value};
}

std::vector<sock_filter> program() {
  constexpr int load = BPF_LD | BPF_W | BPF_ABS;
  constexpr int answer = BPF_RET | BPF_K;
  const auto refuse = statement(answer, SECCOMP_RET_ERRNO | EPERM);
  std::vector<sock_filter> steps;
  steps.push_back(statement(load, offsetof(seccomp_data, arch)));
  steps.push_back(jump(BPF_JEQ, architecture, 1, 0));
  steps.push_back(refuse);  // reject other architectures, such as 32-bit x86, whose call numbers differ
  steps.push_back(statement(load, offsetof(seccomp_data, nr)));
  steps.push_back(jump(BPF_JGE, x32_bit, 0, 1));
  steps.push_back(refuse);
  for (const long call : forbidden) {
    steps.push_back(jump(BPF_JEQ, static_cast<std::uint32_t>(call), 0, 1));
    steps.push_back(refuse);
  }
  steps.push_back(statement(answer, SECCOMP_RET_ALLOW));
  return steps;
}

}  // namespace

std::string forbid_system_calls() {
  if (architecture == 0) return "";
  auto steps = program();
  const sock_fprog filter{.len = static_cast<unsigned short>(steps.size()), .filter = steps.data()};
  // EINVAL means that the kernel lacks seccomp.
  if (::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0 || errno == EINVAL) return "";
  return host::errno_text("seccomp", errno);
}

}  // namespace io_real::fetch
