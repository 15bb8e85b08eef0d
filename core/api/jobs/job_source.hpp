// Job submissions: the original source of a job. Internal to this folder.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "core/api/call.hpp"
#include "core/model/job_source.hpp"

namespace core::api {

/// Returns the source in a register request, or null. An oversized source is dropped with a warning.
std::expected<std::shared_ptr<const model::JobSource>, Answer> source_in(const Call& call,
                                                                         const boost::json::object& body,
                                                                         std::vector<std::string>& warnings);
/// Returns the source of `version`, or of a recent earlier version, if that version equals `job` except for the stop
/// flag. This lets a version created by a stop, start or rollback reuse the original source. Returns null if no version
/// matches.
state::Ref<model::JobSource> source_of(const state::State& state, const model::Job& job, std::uint64_t version);

}  // namespace core::api
