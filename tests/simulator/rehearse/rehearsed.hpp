// Rehearses the story of a trial as `nomad operator rehearse` does.
#pragma once

#include <string>

#include "simulator/tools/rehearse/capture.hpp"
#include "simulator/tools/rehearse/outcome.hpp"
#include "tests/simulator/rehearse/trial.hpp"

namespace tests::rehearse {

/// The rehearsal's seed differs from that of the full run. The outcome includes the capture's notes.
simulator::rehearse::Outcome rehearsed(const Trial& trial, simulator::rehearse::Capture capture);

/// Returns "HELD", "FAILED" or "UNPROVEN".
std::string verdict_of(const simulator::rehearse::Outcome& outcome, const std::string& expectation);

/// Returns the answer as the command prints it.
std::string printed(const simulator::rehearse::Outcome& outcome);

}  // namespace tests::rehearse
