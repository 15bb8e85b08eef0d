// Decides which disks and links are reliable enough to count as part of a healthy cluster.
#pragma once

#include "io-sim/disk.hpp"
#include "io-sim/network.hpp"

namespace simulator::checkers {

/// Returns false if the disk has faults that could keep a server from acknowledging writes in time.
inline bool is_sound(const io_sim::DiskFaults& faults) {
  return !faults.write && !faults.sync && faults.hang == 0 && faults.capacity_bytes == io_sim::DiskFaults::no_end &&
         faults.write_error == 0 && faults.sync_error == 0 && faults.lies() == 0 && !faults.is_read_only &&
         !faults.is_frozen && !faults.no_descriptors;
}

inline bool is_sound(const io_sim::Link& link, core::Duration election_timeout) {
  return link.loss <= 0.2 && link.latency.quantile(0.99) * 8 <= election_timeout && link.bytes_per_second == 0 &&
         link.largest_packet == 0;
}

}  // namespace simulator::checkers
