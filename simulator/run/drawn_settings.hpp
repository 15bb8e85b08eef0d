// The timings and disk faults that a run draws from its scenario's ranges.
#pragma once

#include "io-sim/world.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/worlds/cluster/topology.hpp"

namespace simulator {

inline io_sim::Timings timings_of(const DiskPlan& plan, const HostPlan& hosts, io_sim::Stream chance) {
  io_sim::Timings out;
  out.compute = hosts.compute;
  out.step = hosts.step;
  const double slow = draw(chance, plan.slow);
  out.disk_write = plan.write;
  out.disk_sync = slow > 0 ? plan.sync.with_tail(slow, plan.slow_by) : plan.sync;
  return out;
}

inline io_sim::DiskFaults faults_of(const DiskPlan& plan, io_sim::Stream chance) {
  io_sim::DiskFaults out;
  out.hang = draw(chance, plan.hang);
  out.hang_for = plan.hang_for;
  if (plan.capacity) out.capacity_bytes = plan.capacity->bytes;
  out.write_error = draw(chance, plan.write_errors);
  out.sync_error = draw(chance, plan.sync_errors);
  out.lost = draw(chance, plan.lost);
  out.misdirected = draw(chance, plan.misdirected);
  out.corrupt = draw(chance, plan.corrupt);
  return out;
}

}  // namespace simulator
