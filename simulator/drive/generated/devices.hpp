// Generates `device` blocks for the devices that the nodes report, and the faults of devices and plugins.
#pragma once

#include <boost/json/object.hpp>

#include "simulator/drive/generated/job_blocks.hpp"
#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Usually adds one or two `device` blocks to the task, which must already have resources.
void draw_device_requests(const Drawing& drawing, boost::json::object& task);

/// Makes a device unhealthy, or makes it vanish.
Drawn break_device(Scene& scene);
/// Gives an external driver or a device plugin a fault. Many faults wait for a call that a later step will cause.
Drawn break_plugin(Scene& scene);
Drawn restart_agent(Scene& scene);

}  // namespace simulator::generated
