// Batch jobs that wait for capacity. BlockedEvals wakes all of its evaluations for each free slot, which would make a
// backlog cost the square of its length.
//
// Jobs whose needs differ only in size share a line. A line follows the changes of capacity in order. For each changed
// node, it wakes its oldest job that is small enough, one at a time. If that job is blocked again, something that the
// whole line needs is missing there, and the line goes on to the next node.
//
// Invariant: no job of a line fits a node whose last change is before the line's cursor.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/state/state.hpp"

namespace core::server {

class Backlog {
 public:
  using Eval = state::Ref<model::Evaluation>;

  /// Takes a blocked evaluation of a job that is not in a line. Returns false if other jobs say nothing about whether
  /// it fits, as when it has allocations of its own.
  bool add(const state::State& state, const Eval& eval);
  /// Returns the job's blocked evaluation, or null.
  Eval remove(const std::string& job_key);
  void capacity_changed(const state::State& state, const std::string& node_id);

  /// Returns the evaluations to run now. `is_running` tells whether one that was returned earlier still lacks a result.
  std::vector<Eval> wake(const state::State& state, base::FunctionRef<bool(const std::string&)> is_running);
  /// Lets the next job go without waiting for this result to be stored.
  void placed(const std::string& eval_id) { woken_.erase(eval_id); }
  bool is_woken(const std::string& eval_id) const { return woken_.contains(eval_id); }

  /// Keeps a new job's evaluation back while its line is taking free capacity. Returns false if it may run.
  bool defer(const state::State& state, const model::Evaluation& eval);
  /// Returns a deferred evaluation that may run now, or null.
  Eval take_deferred(const state::State& state);

  std::size_t size() const { return places_.size(); }
  std::vector<Eval> evals() const;

 private:
  using Size = std::array<std::int64_t, 4>;               // the fields of model::Capacity
  using Indexed = std::pair<std::uint64_t, std::string>;  // a job, evaluation or node, ordered by an index
  using LineId = std::uint64_t;
  struct Place {
    LineId line = 0;
    Size size{};
    Indexed order;
    Eval eval{};
  };
  struct Line {
    std::map<Size, std::set<Indexed>> by_size;
    std::map<Indexed, Size> oldest;                      // of each size
    std::array<std::multiset<std::int64_t>, 4> amounts;  // the sizes by dimension, to find the smallest
    Indexed cursor;                                      // the first change that it has yet to use
    std::uint64_t failed_at = 0;                         // in the state of this index, `failed_size` fitted no node
    Size failed_size{};
    std::string woken;
  };

  static std::optional<Place> place_of(const state::State& state, const model::Evaluation& eval);
  const Place* first_that_fits(const state::State& state, const Line& line, const Indexed& change) const;
  Eval next_of(const state::State& state, Line& line);

  std::map<std::string, Place> places_;  // by job key
  std::map<LineId, Line> lines_;
  std::set<LineId> active_;  // lines with a woken evaluation or unused changes
  std::set<std::string> woken_;
  std::map<LineId, std::set<Indexed>> deferred_;
  std::set<Indexed> changes_;  // the last one of each node
  std::map<std::string, std::uint64_t> changed_at_;
  std::optional<Indexed> changed_since_;  // the last wake()
};

}  // namespace core::server
