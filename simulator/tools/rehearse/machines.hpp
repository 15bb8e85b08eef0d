// Works out where the servers stand. They have no metadata, so it is taken from the client on the same machine.
#pragma once

#include <string>
#include <vector>

#include "simulator/tools/rehearse/capture.hpp"

namespace simulator::rehearse {

/// Sets the machine of each server that has no client of the same name, if exactly one client has its IP address.
void locate_servers(Capture& capture);

/// Returns a sentence for each machine, rack or datacenter whose loss would leave too few servers for a quorum. It
/// names only places that the cluster has several of.
std::vector<std::string> quorum_risks(const Capture& capture, const std::string& rack_key);

}  // namespace simulator::rehearse
