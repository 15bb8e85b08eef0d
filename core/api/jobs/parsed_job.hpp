// The output of /v1/jobs/parse without `Canonicalize`. Internal to this folder.
#pragma once

#include <boost/json/object.hpp>

namespace core::api {

/// Adds to `written` the fields that the job file omits. An added field is null, to distinguish it from an explicit
/// zero, unless Nomad's client library cannot represent null for that field.
boost::json::object parsed_job_json(boost::json::object written);

}  // namespace core::api
