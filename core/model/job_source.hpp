// The submitted source of a job version: the job file and its variable values.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <boost/describe/class.hpp>

namespace core::model {

struct JobSource {
  std::string namespace_;
  std::string job_id;
  std::uint64_t version = 0;
  std::uint64_t job_modify_index = 0;
  std::string source;
  std::string format;                                 // hcl2, json
  std::map<std::string, std::string> variable_flags;  // the values of the -var flags
  std::string variables;                              // the concatenated -var-file contents
};
BOOST_DESCRIBE_STRUCT(JobSource, (),
                      (namespace_, job_id, version, job_modify_index, source, format, variable_flags, variables))

}  // namespace core::model
