#include "io-real/fetch/confine.hpp"

#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <optional>

#include "io-real/fetch/landlock.hpp"
#include "io-real/fetch/system_calls.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

using host::errno_text;

// Returns the path part of an entry such as "d:rx:/srv/git".
std::string_view path_of(std::string_view extra) {
  for (int i = 0; i < 2; ++i) extra.remove_prefix(std::min(extra.size(), extra.find(':') + 1));
  return extra;
}

// Allocations are often below a directory that only the agent's user can traverse. Bind-mount the staging area at an
// accessible path in a private mount namespace. If that is not permitted, the original path is used.
std::optional<std::string> bind_where_reachable(const Confinement& what) {
  if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return std::nullopt;
  for (std::string place : {"/media", "/mnt", "/tmp"}) {
    const auto hides = [&](std::string_view extra) { return path_of(extra).starts_with(place + '/'); };
    if (std::ranges::any_of(what.extra_paths, hides)) continue;
    if (::mount(what.folder.c_str(), place.c_str(), nullptr, MS_BIND, nullptr) != 0) continue;
    ::mount(nullptr, place.c_str(), nullptr, MS_BIND | MS_REMOUNT | MS_NOSUID | MS_NODEV, nullptr);
    return place;
  }
  return std::nullopt;
}

void set_limits(std::uint64_t max_file_bytes) {
  const auto set = [](__rlimit_resource resource, rlim_t value) {
    rlimit limit{};
    if (::getrlimit(resource, &limit) != 0) return;
    limit.rlim_max = std::min(limit.rlim_max, value);
    limit.rlim_cur = limit.rlim_max;
    ::setrlimit(resource, &limit);
  };
  constexpr rlim_t open_files = 4096;
  set(RLIMIT_CORE, 0);  // a core dump would contain keys
  set(RLIMIT_NOFILE, open_files);
  set(RLIMIT_FSIZE, max_file_bytes == 0 ? RLIM_INFINITY : max_file_bytes);
  ::signal(SIGXFSZ, SIG_IGN);                              // writes then fail with EFBIG, a clearer error
  host::write_control("/proc/self/oom_score_adj", "500");  // OOM-kill a fetch first; it can be retried
}

std::string drop_privileges() {
  if (::geteuid() == 0 && (::setgroups(0, nullptr) != 0 || ::setresgid(nobody, nobody, nobody) != 0 ||
                           ::setresuid(nobody, nobody, nobody) != 0))
    return errno_text("setuid", errno);
  // This must follow setuid, which clears the parent-death signal.
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
    return errno_text("prctl", errno);
  return "";
}

}  // namespace

Confined confine(const Confinement& what) {
  Confined confined{.folder = what.folder, .error = ""};
  set_limits(what.max_file_bytes);
  if (::geteuid() == 0) confined.folder = bind_where_reachable(what).value_or(what.folder);
  const auto fail = [&](std::string error) {
    return confined.error = "failed to sandbox the download: " + std::move(error), confined;
  };
  if (::chdir(confined.folder.c_str()) != 0) return fail(errno_text(confined.folder, errno));
  ::umask(022);
  std::optional<Landlock> rules;
  if (what.isolate) rules.emplace(confined.folder, what.extra_paths);
  if (auto error = drop_privileges(); !error.empty()) return fail(std::move(error));
  if (::access(confined.folder.c_str(), X_OK) != 0 && errno == EACCES)
    return fail("user \"nobody\" cannot access " + confined.folder +
                ", and the agent cannot bind-mount it elsewhere: run chmod o+x on its parent directories");
  if (rules)
    if (auto error = rules->enforce(); !error.empty()) return fail(std::move(error));
  if (auto error = forbid_system_calls(); !error.empty()) return fail(std::move(error));
  return confined;
}

}  // namespace io_real::fetch
