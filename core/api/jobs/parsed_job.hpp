// The output of /v1/jobs/parse without `Canonicalize`. Internal to this folder.
#pragma once

#include <boost/json/object.hpp>

namespace core::api {

/// Adds the fields that the job file omits to `written`. They are null, to distinguish them from zero, unless Nomad's
/// client library cannot represent null for them.
boost::json::object parsed_job_json(boost::json::object written);

}  // namespace core::api
