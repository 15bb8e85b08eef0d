// Resets the job fields that only servers may set, before the job is validated or stored. Internal to this folder.
#pragma once

#include "core/model/job.hpp"

namespace core::api {

/// `stored` is the job that is registered under the same ID, or null.
inline void reset_server_fields(model::Job& job, const model::Job* stored) {
  job.status = model::JobStatus::pending;
  job.status_description.clear();
  job.stable = false;
  job.version_tag.reset();
  job.version = 0;
  job.redeploy_version = stored != nullptr ? stored->redeploy_version : 0;
  job.admission.reset();
  job.submit_time = 0;
  job.nomad_token_id = stored != nullptr ? stored->nomad_token_id : "";
  job.create_index = job.modify_index = job.job_modify_index = 0;
  // Keep the stored parent when a child job is registered again, because the parent determines which identity and
  // variables the tasks get.
  job.parent_id = stored != nullptr ? stored->parent_id : "";
  job.dispatched = stored != nullptr && stored->dispatched;
  if (stored != nullptr && stored->dispatched) job.payload = stored->payload;
  job.dispatch_idempotency_token = stored != nullptr ? stored->dispatch_idempotency_token : "";
}

}  // namespace core::api
