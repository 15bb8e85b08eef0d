// Functions of io_sim that only programs of earlier releases call.
#include "io-sim/host/tasks.hpp"

namespace io_sim {

void Tasks::forget_starts() { starts_.clear(); }

}  // namespace io_sim
