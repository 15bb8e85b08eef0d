// The servers of HashiCorp's Nomad and ours complete one job file a little differently. These functions turn what one
// has stored into what the other would have, so that the unchanged file changes nothing after a cluster has moved.
#pragma once

#include "core/model/job.hpp"

namespace core::jobspec {

/// Takes a complete job of either kind, and gives it our completions. Details that have no effect, and that Nomad does
/// not store, get their defaults: so both kinds of one file give the same job. Does nothing the second time.
model::Job in_own_form(model::Job job);

/// Takes a complete job of either kind, and gives it Nomad's completions.
model::Job in_nomad_form(model::Job job);

}  // namespace core::jobspec
