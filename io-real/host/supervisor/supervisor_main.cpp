// The supervisor as a program of its own (supervisor_program.hpp). Its arguments are only for lists of processes.
#include <unistd.h>

#include "io-real/host/supervisor/supervise_task.hpp"
#include "io-real/host/supervisor/supervisor_program.hpp"

int main() {
  ::close(io_real::host::supervisor_program_fd);  // or the task would inherit it
  io_real::host::supervise_task();
}
