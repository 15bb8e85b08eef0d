// What is to happen in a rehearsal. Times count from the beginning of the story.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "simulator/rehearse/expected.hpp"
#include "simulator/rehearse/selection.hpp"

namespace simulator::rehearse {

struct Registration {
  Duration at{};
  JobRef job;  // a stand-in
};

struct Plot {
  Scenario scenario;  // timeline, nemeses, expectations; `until` is the length of the story
  std::vector<Registration> registrations;
  std::vector<std::string> added;  // IDs of nodes that become eligible at the beginning
  std::vector<Expected> expectations;
};

/// Those members by their names.
Selectors selectors_of(const std::vector<Member>& members, const Selection& selection);
/// An entry of the timeline for the beginning of the story.
Entry at_once(Action action);

/// The stand-in of the job in a file, or why there is none.
using JobReader = std::function<std::expected<JobRef, std::string>(const std::string& file)>;

/// Reads a scenario file whose nodes and jobs are those of the real cluster. The error is a line with the place.
std::expected<Plot, std::string> load_plot(const std::string& file, const Capture& capture, const Replica& replica,
                                           const JobReader& read_job);

/// Makes the scenario's times count from the beginning of the simulation, `warm_up` before that of the story.
void postpone(Scenario& scenario, Duration warm_up);

}  // namespace simulator::rehearse
