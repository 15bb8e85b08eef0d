// A job on its way in, and the answer once it is registered. The folder's own.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

/// Operators have the region take no jobs: what to answer then.
std::optional<Answer> refused_by_operators(const Call& call);

/// Whether the region takes this complete job as a new version: the warnings if it does, or else the answer. Each route
/// by which a user chooses a job's specification asks this: register, plan and revert. Scaling, dispatching, launching
/// and automatic rollbacks go on with a specification that was admitted before.
std::expected<std::vector<std::string>, Answer> admit_job(const Call& call, const model::Job& job);

/// What a registration, an evaluation or a scaling answers: the evaluation, and the job's index as it is then.
WriteAnswer registered(std::string eval_id, std::string warnings, bool pretty);

/// Sets `nomad_token_id` to the caller's token. A job that changes nothing of `stored` keeps the one that it has, so
/// that another token alone makes no new version.
void note_submitter(const Call& call, const model::Job* stored, model::Job& job);

}  // namespace core::api
