#include "io-real/host/supervisor/supervisor_program.hpp"

#include <fcntl.h>
#include <sys/mman.h>

#include <cerrno>

#include "io-real/host/system/files.hpp"
#include "io-real/host/system/spawn.hpp"

namespace io_real::host {

Fd open_supervisor_program() {
  const auto bytes = supervisor_program_bytes();
  if (bytes.empty()) return {};
  constexpr unsigned flags = MFD_CLOEXEC | MFD_ALLOW_SEALING;
  constexpr unsigned executable = 0x10;  // MFD_EXEC; unsupported and unnecessary before Linux 6.3
  Fd made(::memfd_create("nomad-supervise", flags | executable));
  if (!made && errno == EINVAL) made.reset(::memfd_create("nomad-supervise", flags));
  Fd file = lifted(std::move(made));
  const bool is_ready = file && write_all(file.get(), {reinterpret_cast<const char*>(bytes.data()), bytes.size()}) &&
                        ::fcntl(file.get(), F_ADD_SEALS, F_SEAL_WRITE | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_SEAL) == 0;
  return is_ready ? std::move(file) : Fd();
}

int spawn_supervisor(const Fd& program, const std::vector<std::string>& args, const Fd& spec, const Fd& report,
                     pid_t& pid) {
  static_assert(supervisor_program_fd == 3, "the program is passed as the fourth descriptor");
  if (program && spawn_program("/proc/self/fd/3", args, {spec.get(), report.get(), -1, program.get()}, pid,
                               HelperSignals::blocked) == 0)
    return 0;
  return spawn_helper(args, {spec.get(), report.get(), -1}, pid);
}

}  // namespace io_real::host
