// `/v1/agent/self` derives setting names from configuration keys. Nomad reports some settings under different names
// (its Go field names). API clients depend on those names, so the response includes them too.
#pragma once

#include <boost/json/value.hpp>

namespace agent::config {

/// Adds a copy of each setting that Nomad names differently, under Nomad's name.
void add_nomads_names(boost::json::value& config);

}  // namespace agent::config
