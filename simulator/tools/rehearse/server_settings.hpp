// Copies the settings of a real server, as the table of fields says.
#pragma once

#include <boost/json/value.hpp>

#include "simulator/tools/rehearse/capture.hpp"

namespace simulator::rehearse {

/// `block` is the `server` block from /v1/agent/self. Fills in `capture.server_settings`, and adds doubts.
void take_server_settings(Capture& capture, const boost::json::value& block);

}  // namespace simulator::rehearse
