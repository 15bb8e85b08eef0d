// A problem that the leader has announced. It is stored so that every server's event stream has it, and so that a new
// leader neither announces it again nor forgets to announce its end. Level 5.
#pragma once

#include <cstdint>
#include <string>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace core::model {

struct AnnouncedProblem {
  std::string id;
  std::string cause_id;  // equal for problems with one root cause
  std::string kind;
  std::string title;
  bool critical = false;
  std::string cause;
  std::string advice;
  std::string namespace_;  // this and `job_id` are empty for the problem of a machine
  std::string job_id;
  std::string machine;  // the name of a node or a server
  WallTime opened_at;
  WallTime resolved_at;    // not set while the problem lasts
  bool delivered = false;  // the webhook has accepted this version of the row
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(AnnouncedProblem, (),
                      (id, cause_id, kind, title, critical, cause, advice, namespace_, job_id, machine, opened_at,
                       resolved_at, delivered, create_index, modify_index))

}  // namespace core::model
