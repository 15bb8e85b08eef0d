// Validates jobs before registration, and builds the registration response.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

/// Returns the job that a request names, without checking it. The namespace is the query's, the request's or the job's.
state::JobName job_named_in(const Query& query, const boost::json::object& body);

/// Returns an error if operators have disabled job registration.
std::optional<Answer> refused_by_operators(const Call& call);

/// Validates a complete job as a new version, and returns its warnings or an error. Register, plan and revert call
/// this. Scaling, dispatch, periodic launches and automatic rollbacks reuse a specification that was already admitted.
std::expected<std::vector<std::string>, Answer> admit_job(const Call& call, const model::Job& job);

/// Builds the response to a register, evaluate or scale request, which contains the evaluation ID and the job's modify
/// index. `names_version` adds the version, and the runs that have met its dependencies.
WriteAnswer registered(std::string eval_id, std::string warnings, bool pretty, bool names_version = false);

/// Sets `nomad_token_id` to the accessor ID of the caller's token. An otherwise unchanged job keeps the stored value,
/// so that a different token alone does not create a version.
void note_submitter(const Call& call, const model::Job* stored, model::Job& job);

}  // namespace core::api
