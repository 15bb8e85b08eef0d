// `/v1/agent/self` derives setting names from configuration keys. Nomad uses its Go field names for some settings, and
// API clients depend on them.
#pragma once

#include <boost/json/value.hpp>

namespace agent::config {

/// Adds a copy of each setting that Nomad names differently, under Nomad's name.
void add_nomads_names(boost::json::value& config);

}  // namespace agent::config
