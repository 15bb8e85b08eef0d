// What a job needs from every client and its host: drivers' settings, networks, host volumes, Consul and Vault.
#pragma once

#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "core/model/job.hpp"
#include "simulator/scenario/needs/draft.hpp"

namespace simulator::trial {

/// Adds to `cluster` only what the job needs, so that the scenario also tells what a real cluster must have.
void add_client_settings(const core::model::Job& job, Draft& draft);

/// `cluster.config.client`, and `cluster.machine.files`.
boost::json::object& client_config(Draft& draft);
boost::json::object& host_files(Draft& draft);

/// The names of the volumes that the instances of `group` claim for a request.
std::vector<std::string> volume_names(const core::model::TaskGroup& group, const core::model::VolumeRequest& request);

}  // namespace simulator::trial
