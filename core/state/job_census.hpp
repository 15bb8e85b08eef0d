// Counts the jobs whose health follows from their own rows, and lists all others, so that the overview and the job list
// diagnose only those. It covers cold jobs too.
//
// A job is routine if routine_of() says so, it is not among the exceptions, it has no gate and no evaluation to retry,
// and its allocations are on reachable nodes that do not drain. The reader checks the last three. A routine job has no
// problem. An exception need not have one, so a new kind of problem needs a reason here that is cheap to tell.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/model/job.hpp"
#include "core/state/persistent_map.hpp"

namespace core::state {

enum class Routine : char { stopped, complete, serving };

/// Returns what the job does unless another row makes it an exception, or nullopt if it always needs a diagnosis.
std::optional<Routine> routine_of(const model::Job& job);

class JobCensus {
 public:
  struct Tally {
    std::int64_t stopped = 0;
    std::int64_t complete = 0;
    std::int64_t serving = 0;
    std::int64_t instances = 0;  // that the serving jobs ask for

    /// Adds (1) or removes (-1) a job. One without a routine_of() changes nothing.
    void count(const model::Job& job, std::int64_t more);
    std::int64_t jobs() const { return stopped + complete + serving; }
    friend bool operator==(const Tally&, const Tally&) = default;
  };

  /// By namespace: the jobs that have a routine_of(), including those that are exceptions.
  const PersistentMap<Tally>& tallies() const { return tallies_; }
  /// The same jobs. A key is the namespace, a zero byte, the ID as base::append_natural_text() writes it, and the ID.
  const PersistentMap<bool>& by_name() const { return by_name_; }
  static std::string_view id_in(std::string_view name_key) { return name_key.substr(name_key.rfind('\0') + 1); }
  /// By job key: the number of reasons. The job may no longer exist.
  const PersistentMap<std::int64_t>& exceptions() const { return exceptions_; }

  /// Either job may be null.
  void change(const model::Job* before, const model::Job* after);
  /// Adds (1) or removes (-1) a reason to diagnose the job.
  void count_reason(std::string_view namespace_, std::string_view job_id, std::int64_t more);

  friend bool operator==(const JobCensus&, const JobCensus&) = default;

 private:
  PersistentMap<Tally> tallies_;
  PersistentMap<bool> by_name_;
  PersistentMap<std::int64_t> exceptions_;
};

}  // namespace core::state
