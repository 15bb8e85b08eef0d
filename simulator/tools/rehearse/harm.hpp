// Defines which outcomes are weak spots. The survey, its remedies and the baseline all use these rules.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/outcome.hpp"

namespace simulator::rehearse {

/// The group ends without any instance.
bool is_gone(const GroupOutcome& group);
/// The group has no instance at some time, and may or may not recover.
bool loses_all_instances(const GroupOutcome& group);
/// Returns the number of instances that find no room, or that are missing at the end.
std::int32_t missing_instances(const GroupOutcome& group);

/// Returns a sort key, with the most serious kind of harm first. Only the last entry does not make a weak spot.
std::array<std::int64_t, 7> harm_of(const Outcome& outcome);

/// Returns true if a run ends without a leader, data is lost, an expectation fails, a group does not recover or cannot
/// be placed, or a service or system group temporarily has no instance.
bool is_weak_spot(const Outcome& outcome);

/// Explains why the outcome is a weak spot: "no leader remains", "an outage of web.g (up to 23s)".
std::vector<std::string> consequences_of(const Outcome& outcome);
/// Joins the consequences with semicolons.
std::string consequences_text(const Outcome& outcome);

/// Returns " in 2 of 5 runs", or an empty string for a single run.
std::string odds_text(std::uint32_t some, std::uint32_t runs);

}  // namespace simulator::rehearse
