// HashiCorp's servers and ours canonicalize a job slightly differently. These functions convert between the two stored
// forms, so that resubmitting an unchanged job file after a migration changes nothing.
#pragma once

#include "core/model/job.hpp"

namespace core::jobspec {

/// Converts a canonical job in either form to our form. Fields that have no effect and that Nomad does not store are
/// reset to their defaults, so both forms give the same result. Idempotent.
model::Job in_own_form(model::Job job);

/// Converts a canonical job in either form to Nomad's form.
model::Job in_nomad_form(model::Job job);

}  // namespace core::jobspec
