// Generates a CSI plugin, CSI volumes and dynamic host volumes, and the job blocks that request them. There are few
// volumes, so that jobs compete for them.
#pragma once

#include <boost/json/object.hpp>

#include "simulator/drive/generated/job_blocks.hpp"
#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

boost::json::value draw_csi_request(const Drawing& drawing);
boost::json::value draw_sticky_request(const Drawing& drawing);
/// Mounts the volume that these functions requested, and removes settings of the group that are invalid with it.
void fit_to_volumes(boost::json::object& group);

/// Returns the next step that the mix's volumes need before any job can use them, if one can be taken now.
Drawn set_up_storage(Scene& scene);
/// Runs or updates the plugin's system job.
Drawn run_csi_plugin(Scene& scene);
/// Creates, deletes, deregisters or detaches a CSI volume.
Drawn change_csi_volume(Scene& scene);
/// Creates or deletes a host volume, or deletes a claim on one.
Drawn change_host_volume(Scene& scene);

}  // namespace simulator::generated
