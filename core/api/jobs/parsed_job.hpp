// A job file as /v1/jobs/parse shows it without `Canonicalize`. The folder's own.
#pragma once

#include <boost/json/object.hpp>

namespace core::api {

/// Adds the fields that the file leaves out to `written`, which holds only what it says. They are null, so that a
/// caller can tell them from a zero, except where Nomad's client library has no null for them.
boost::json::object parsed_job_json(boost::json::object written);

}  // namespace core::api
