// Why `try` gives no answer about a job.
#pragma once

#include <string>

namespace simulator::trial {

struct Refusal {
  enum class Kind {
    invalid,      // the command line or the job is wrong, and `job run` would fail too
    unsupported,  // the job is valid, but cannot be played
  };
  Kind kind = Kind::invalid;
  std::string reason;
};

}  // namespace simulator::trial
