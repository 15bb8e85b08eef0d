// Security settings of Nomad's that this agent cannot enforce. Whoever sets one relies on it, so it is an error, where
// other settings without effect get a warning (idle_settings.hpp).
#pragma once

#include "core/hcl/body.hpp"
#include "core/hcl/diagnostic.hpp"

namespace agent::config {

void refuse_unenforced(const core::hcl::Body& file, core::hcl::Diagnostics& out);

}  // namespace agent::config
