// Three words describe how far an allocation is up:
//
//   running    is_running()               its client runs it, and the servers have not stopped it
//   available  scheduler::is_available()  its main tasks are up, no restart is due, and the checks that updates heed
//   pass serving    is_serving()               its main tasks are up, its node is reachable, and its checks pass
#pragma once

#include "core/model/allocation.hpp"

namespace core::model {

inline bool is_running(const Allocation& alloc) {
  return alloc.desired_status == DesiredStatus::run && alloc.client_status == ClientStatus::running;
}

}  // namespace core::model
