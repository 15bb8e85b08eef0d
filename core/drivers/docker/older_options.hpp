// Legacy client `options` that predate `plugin "docker"`, such as "docker.endpoint" and "docker.volumes.enabled".
#pragma once

#include <map>
#include <string>

#include <boost/json/object.hpp>

namespace core::drivers::docker {

/// Converts the options to a plugin configuration, which is empty if none of them is set.
boost::json::object from_options(const std::map<std::string, std::string>& options);

}  // namespace core::drivers::docker
