#include "io-sim/host/task_life.hpp"

namespace io_sim {
namespace {

// Returns true for SIGCHLD through SIGURG, and for SIGWINCH. By default these signals do not terminate a process.
constexpr bool is_non_fatal(std::int32_t signal) { return (signal >= 17 && signal <= 23) || signal == 28; }

}  // namespace

bool TaskLife::is_ended_by(std::int32_t signal) const {
  return signal == sigkill || !(ignores_signals || is_non_fatal(signal) || (survives & signal_bit(signal)) != 0);
}

}  // namespace io_sim
