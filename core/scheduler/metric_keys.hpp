// The keys under which AllocMetric counts the nodes that could not take an allocation. They are part of Nomad's API and
// are stored in evaluations, so whoever needs to know the obstacle matches a key against these.
//
// Other keys are "cpu", "cores", "memory" and "disk", those of device_requests.hpp, and the text of a job's constraint.
#pragma once

#include <string_view>

#include "core/base/phrase.hpp"

namespace core::scheduler::metric_key {

// In `dimension_exhausted`.
inline constexpr base::Phrase static_port{"network: reserved port collision {}"};  // "LABEL=PORT"
inline constexpr base::Phrase no_address{"network: no addresses available for {} network"};
inline constexpr const char* no_dynamic_port = "network: dynamic port selection failed";

// In `constraint_filtered`.
inline constexpr const char* missing_drivers = "missing drivers";
inline constexpr const char* missing_network = "missing network";
inline constexpr base::Phrase missing_host_network{"missing host network {}"};
inline constexpr const char* missing_host_volumes = "missing compatible host volumes";
inline constexpr base::Phrase missing_csi_volume{"missing CSI volume(s) {}"};
inline constexpr base::Phrase csi_plugin{"CSI plugin {}"};  // its ID, and what is wrong with it
inline constexpr base::Phrase csi_volume{"CSI volume {}"};  // likewise
inline constexpr const char* distinct_hosts = "distinct_hosts";
inline constexpr base::Phrase distinct_property{"distinct_property: {}"};

constexpr bool is_about_csi(std::string_view key) {
  return missing_csi_volume.matches(key) || csi_plugin.matches(key) || csi_volume.matches(key);
}

}  // namespace core::scheduler::metric_key
