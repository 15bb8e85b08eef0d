// -baseline: compares a survey with the JSON of an earlier one.
//
// Losses are not compared by name, because nodes are replaced and instances move. For each size of loss (a machine, a
// rack, a datacenter), the worst that any loss does is compared. Harm that depends on the order of placement, such as
// which group gets the last free memory, is compared only as a total.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "simulator/tools/rehearse/survey.hpp"

namespace simulator::rehearse {

struct Baseline {
  std::string region;
  Duration length{};
  std::vector<SurveyedLoss> losses;
  std::vector<std::string> doubts;
  bool judges_only_services = false;  // written by a release that ignored data, restarts and system jobs
};

/// Reads the output of `-survey -json`. Returns the reason if `json` is something else.
std::expected<Baseline, std::string> read_baseline(const boost::json::value& json);

/// Returns one sentence for each way in which `losses` are worse. Adds to `notes` what cannot be compared.
std::vector<std::string> weaker_than(const Baseline& baseline, const std::vector<SurveyedLoss>& losses, Duration length,
                                     Notes& notes);

/// Returns false if a doubt about single groups concerns only their times, or if the baseline has the same doubt about
/// the same groups.
bool touches_comparison(const Baseline& baseline, const std::string& doubt);

}  // namespace simulator::rehearse
