// Searches for the smallest change that removes each weak spot of a survey.
//
// Each candidate is applied to a copy of the capture, settles during the warm-up, and then meets the same loss with the
// same seeds. Only a change that passes this rehearsal is offered.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/likeness.hpp"
#include "simulator/tools/rehearse/survey.hpp"

namespace simulator::rehearse {

struct RemedySearch {
  const Capture& capture;
  const Replica& replica;
  const Plot& plot;
  /// Makes the survey's plot again, for a changed cluster.
  std::function<std::expected<Plot, std::string>(Capture&, Replica&)> make_plot;
  const Likeness* likeness = nullptr;  // the one that the survey used
  std::string rack_key;
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 1;
  std::uint64_t max_searches = 0;  // weak spots that are alike count once
};

/// Sets the `remedy` of the first weak spots in `losses`.
void find_remedies(const RemedySearch& search, std::vector<SurveyedLoss>& losses);

}  // namespace simulator::rehearse
