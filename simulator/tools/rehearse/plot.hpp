// The planned events of a rehearsal. Times are relative to the end of the warm-up.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/expected.hpp"
#include "simulator/tools/rehearse/selection.hpp"

namespace simulator::rehearse {

struct Registration {
  Duration at{};
  JobRef job;  // the simplified copy of the job (stand_ins.hpp)
};

struct Plot {
  Scenario scenario;  // timeline, nemeses and expectations; `until` is the duration of the rehearsal
  std::vector<Registration> registrations;
  std::vector<std::string> added;  // IDs of nodes that become eligible at the beginning
  std::vector<Expected> expectations;
  std::vector<std::string> doubts{};
};

/// Returns selectors that match the selected members by name.
Selectors selectors_of(const std::vector<Member>& members, const Selection& selection);
/// Returns a timeline entry that runs `action` at time zero.
Entry at_once(Action action);

/// Returns the stand-in of the job that a timeline entry submits, or an error.
using RunReader = std::function<std::expected<JobRef, std::string>(const RunJob& run)>;

/// Reads a scenario file that refers to the real cluster's nodes and jobs. An error includes the source location.
std::expected<Plot, std::string> read_plot(const std::string& file, const Capture& capture, const Replica& replica,
                                           const RunReader& read_job);

/// Reads a job file and returns the job's stand-in, or an error.
using JobReader = std::function<std::expected<JobRef, std::string>(const std::string& file)>;

/// `read_plot` for programs of earlier releases, whose reader gets no options of the entry.
std::expected<Plot, std::string> load_plot(const std::string& file, const Capture& capture, const Replica& replica,
                                           const JobReader& read_job);

/// Shifts all times in the scenario by `warm_up`, making them relative to the start of the simulation.
void postpone(Scenario& scenario, Duration warm_up);

}  // namespace simulator::rehearse
