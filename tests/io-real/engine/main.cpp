// This program runs the tests. When started with collect_argument, it acts as a container's log collector instead.
#include <sys/prctl.h>

#include <csignal>
#include <cstring>

#include <gtest/gtest.h>

#include "io-real/engine/collect.hpp"

int main(int argc, char** argv) {
  if (argc > 1 && std::strcmp(argv[1], io_real::engine::collect_argument) == 0)
    return io_real::engine::collect_main(argc, argv);
  std::signal(SIGPIPE, SIG_IGN);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);  // adopt the log collectors of agents that have exited
  testing::InitGoogleTest(&argc, argv);
  return RUN_ALL_TESTS();
}
