// VISITOR: a request fails only while no working instance can be reached, or within the manual's time for the fault.
//
// Each change of an instance has a time by which the servers must publish it (instances.hpp). Each caller has a time up
// to which it must know what they have published. A failed request is excused only by a change between the two.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/rules/visitors/instances.hpp"

namespace simulator::checkers {

/// A process that finds a service, or balances the requests of others.
struct ServiceCaller {
  NodeId node = 0;
  /// It must know all that had to be published by this time. The excuse tells why it need not know more.
  Deadline knows{{}, "the caller has just started"};
  bool sees_only_serving = true;  // its list omits the instances that do not serve
  bool uses_dns = false;
};

/// A part of a caller's requests that fail for the same reason.
struct FailedShare {
  double share = 0;
  const char* excuse = nullptr;  // null if the rule is broken
  std::string what{};            // set if the rule is broken
};

/// Judges the requests that a caller spreads evenly over `list`. Returns nothing for those that succeed.
std::vector<FailedShare> judge_requests(const Cluster& cluster, const VisitedService& service,
                                        const ServiceCaller& caller, const std::vector<core::Address>& list);
/// Judges requests that fail before they have an address. `why` continues the sentence "it ...".
FailedShare judge_failure(const Cluster& cluster, const VisitedService& service, const ServiceCaller& caller,
                          const std::string& why);
/// Describes a list that names the replacement of an instance which the servers had no reason to give up.
std::optional<std::string> second_copy_in(const Cluster& cluster, const VisitedService& service,
                                          const std::vector<core::Address>& list);
/// Whether a list that was right at `time` may have had to change since.
bool may_have_changed_since(const VisitedService& service, TrueTime time);

}  // namespace simulator::checkers
