// failing_read CALL PATH ERRNO TIMES COMMAND...: runs the command with the given read fault (failing_read.hpp).
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include "tests/support/failing_read.hpp"

int main(int count, char** arguments) {
  const auto call = count > 5 ? tests::call_of(arguments[1]) : std::nullopt;
  if (!call) {
    std::fprintf(stderr, "usage: failing_read list|stat|open|read|end PATH ERRNO TIMES COMMAND...\n");
    return 2;
  }
  const tests::FailingRead failing{*call, arguments[2], std::atoi(arguments[3]),
                                   std::strtoull(arguments[4], nullptr, 10)};
  return tests::run_with(failing, [&] {
    ::execvp(arguments[5], arguments + 5);
    std::perror(arguments[5]);
    return 127;
  });
}
