// Gives the job of `nomad ingress enable` its routes, and tells it which certificate to order (records.hpp). It does
// nothing in a cluster without that command's settings.
//
// Invariants:
// - A host name stays with its namespace until an operator deletes its variable, or it has been unused for 30 days.
// - A route has only a valid host name, and host ports of that namespace's serving allocations.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/server/leader/reconciler.hpp"

namespace core::server {

class Ingress : public Reconciler {
 public:
  // A route must reach the proxies within the shutdown delay of the instance that has left it.
  explicit Ingress(Leader& leader) : Reconciler(leader, {.gathering = 50ms}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;

  /// The keys of the jobs that have a host name in their specification or in an instance. Unset while it is off.
  std::optional<std::set<std::string, std::less<>>> jobs_;
};

}  // namespace core::server
