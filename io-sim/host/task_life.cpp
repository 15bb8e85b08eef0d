#include "io-sim/host/task_life.hpp"

namespace io_sim {
namespace {

// From SIGCHLD to SIGURG, and SIGWINCH: the kernel ignores them, or stops the process.
constexpr bool is_non_fatal(std::int32_t signal) { return (signal >= 17 && signal <= 23) || signal == 28; }

}  // namespace

bool TaskLife::is_ended_by(std::int32_t signal) const {
  return signal == sigkill || !(ignores_signals || is_non_fatal(signal) || (survives & signal_bit(signal)) != 0);
}

}  // namespace io_sim
