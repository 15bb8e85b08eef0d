#include "io-real/host/supervisor/supervise.hpp"

#include <unistd.h>

#include <string_view>

#include "io-real/host/programs/program.hpp"
#include "io-real/host/supervisor/supervise_task.hpp"

namespace io_real::host {

int supervise_main(int argc, char** argv) {
  // The argument count distinguishes the program helper from a supervisor, which also gets an allocation ID, a task
  // name and a record path.
  if (argc == 3 && std::string_view(argv[2]) == program_argument) ::_exit(program_main());
  supervise_task();
}

}  // namespace io_real::host
