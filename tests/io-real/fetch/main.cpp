// Depending on its arguments, this program runs the tests, acts as the download process, or acts as an agent for a test
// to kill.
#include <sys/prctl.h>

#include <cstring>

#include <gtest/gtest.h>

#include "io-real/fetch/fetch.hpp"
#include "tests/io-real/fetch/fetch_fixture.hpp"

int main(int argc, char** argv) {
  if (argc > 1 && std::strcmp(argv[1], io_real::fetch::fetch_argument) == 0)
    return io_real::fetch::fetch_main(argc, argv);
  if (argc > 3 && std::strcmp(argv[1], io_real::fetch::agent_argument) == 0) return io_real::fetch::agent_main(argv);
  // Adopt the children of a killed agent, so that the test can wait for them.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  testing::InitGoogleTest(&argc, argv);
  return RUN_ALL_TESTS();
}
