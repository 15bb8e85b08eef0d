// UndefinedBehaviorSanitizer opens a pipe to learn whether a virtual table can be read, and reports a valid object as
// invalid if that fails. This `pipe` also works while a test allows no descriptors. The product does not call it.
#include <sched.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstddef>

namespace {

[[gnu::no_sanitize_address]] int open_past_the_limit(void* ends) {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
  return ::pipe2(static_cast<int*>(ends), 0);
}

}  // namespace

extern "C" int pipe(int ends[2]) noexcept {
  if (::pipe2(ends, 0) == 0) return 0;
  // The child shares the descriptors but has its own limit, so the threads under test still get none.
  alignas(std::max_align_t) char stack[64 << 10];
  const pid_t child = ::clone(open_past_the_limit, stack + sizeof stack, CLONE_VM | CLONE_FILES | CLONE_VFORK, ends);
  int status = 0;
  return child > 0 && ::waitpid(child, &status, __WALL) == child && status == 0 ? 0 : -1;
}
