// Functions of simulator_rehearse that only programs of earlier releases call.
#include "simulator/tools/rehearse/plot.hpp"

namespace simulator::rehearse {

std::expected<Plot, std::string> load_plot(const std::string& file, const Capture& capture, const Replica& replica,
                                           const JobReader& read_job) {
  return read_plot(file, capture, replica, [&](const RunJob& run) { return read_job(run.file); });
}

}  // namespace simulator::rehearse
