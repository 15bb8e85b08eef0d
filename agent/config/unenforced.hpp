// Rejects Nomad security settings that this agent cannot enforce, because an operator who enables one relies on its
// protection. Other unsupported settings only cause a warning (idle_settings.hpp).
#pragma once

#include "core/hcl/body.hpp"
#include "core/hcl/diagnostic.hpp"

namespace agent::config {

void refuse_unenforced(const core::hcl::Body& file, core::hcl::Diagnostics& out);

}  // namespace agent::config
