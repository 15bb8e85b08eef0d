// The text that a job was written as. The folder's own.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "core/api/call.hpp"
#include "core/model/job_source.hpp"

namespace core::api {

/// What a registration brings of it; null: nothing. One that is too long is dropped with a warning.
std::expected<std::shared_ptr<const model::JobSource>, Answer> source_in(const Call& call,
                                                                         const boost::json::object& body,
                                                                         std::vector<std::string>& warnings);
/// The source of a stored version that says the same as `job`, stopped or not: of `version`, or else of one shortly
/// before it. So a version that a stop, a start or a rollback made has the source of the one that it copies. Null:
/// there is none.
state::Ref<model::JobSource> source_of(const state::State& state, const model::Job& job, std::uint64_t version);

}  // namespace core::api
