// A job on its way in, and the answer once it is registered. The folder's own.
#pragma once

#include <optional>
#include <string>

#include "core/api/call.hpp"

namespace core::api {

/// Operators have the region take no jobs: what to answer then.
std::optional<Answer> refused_by_operators(const Call& call);

/// What a registration, an evaluation or a scaling answers: the evaluation, and the job's index as it is then.
WriteAnswer registered(std::string eval_id, std::string warnings, bool pretty);

/// Sets `nomad_token_id` to the caller's token. A job that changes nothing of `stored` keeps the one that it has, so
/// that another token alone makes no new version.
void note_submitter(const Call& call, const model::Job* stored, model::Job& job);

}  // namespace core::api
