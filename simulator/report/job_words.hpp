// Formats job names and placement failures for the story and the verdict.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "core/model/allocation.hpp"
#include "core/model/job.hpp"

namespace simulator {
class Cluster;
}

namespace simulator::report {

/// Returns a label such as "web" or "web (namespace team, region us)". It omits the default namespace and the first
/// region.
std::string job_label(const Cluster& cluster, std::size_t region, std::string_view namespace_, std::string_view id);

/// The lines that `nomad job status` prints under "Placement Failure", joined by "; ".
std::string placement_failure_text(const core::model::AllocMetric& metric);
/// The cause in the words of the diagnosis. Those need the group, so it is the text above if `job` is null or lacks it.
std::string placement_failure_text(const core::model::Job* job, const std::string& group,
                                   const core::model::AllocMetric& metric);

}  // namespace simulator::report
