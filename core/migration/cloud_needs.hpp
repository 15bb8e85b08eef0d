// Finds what depends on the setting `client.cloud`. HashiCorp's Nomad needs no setting, because it probes every cloud.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/model/job.hpp"

namespace core::migration {

/// Returns the clouds whose node attributes the job names in a constraint, a template or any other string.
std::set<std::string> clouds_read_by(const model::Job& job);
/// Returns the clouds whose instance credentials the job's artifacts may use, because they bring no keys of their own.
std::set<std::string> clouds_signing_for(const model::Job& job);
/// Returns the cloud that a node's attributes come from, or "".
std::string cloud_of_node(const std::map<std::string, std::string>& attributes);

}  // namespace core::migration
