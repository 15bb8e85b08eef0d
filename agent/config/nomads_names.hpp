// `/v1/agent/self` names settings after the keys of the files. Nomad names some after its Go fields, which programs
// read.
#pragma once

#include <boost/json/value.hpp>

namespace agent::config {

/// Adds each such setting under Nomad's name. It stays under its own, too.
void add_nomads_names(boost::json::value& config);

}  // namespace agent::config
