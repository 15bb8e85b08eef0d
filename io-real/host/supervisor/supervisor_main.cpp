// The standalone supervisor (supervisor_program.hpp). Its arguments only identify it in `ps`.
#include <unistd.h>

#include "io-real/host/supervisor/supervise_task.hpp"
#include "io-real/host/supervisor/supervisor_program.hpp"

int main() {
  ::close(io_real::host::supervisor_program_fd);  // so that the task does not inherit it
  io_real::host::supervise_task();
}
