// The ingress's variables as one decision of the leader reads and changes them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/server/leader/ingress/records.hpp"
#include "core/server/leader/reconciler.hpp"

namespace core::server::ingress {

struct Ledger {
  const state::State& state;
  Rng& rng;
  WallTime now;
  std::map<std::string, Record> records{};  // by path; they do not show this decision's own changes
  Decision decision{.waits = true};

  const Record& at(const std::string& path) const;
  /// Does nothing if the variable has these items.
  void put(const std::string& path, const keyring::Items& items);
  void erase(const std::string& path);
  /// If the time has not come, the key is decided again then.
  bool has_come(WallTime time);
};

/// Gives each host name that one of these jobs declares to a namespace, and lists that namespace's serving instances.
/// Returns the names that were in use before this decision, and still are.
std::vector<std::string> decide_routes(Ledger& ledger, const std::set<std::string, std::less<>>& job_keys);
/// Takes in the job's results, and has one of its allocations order the next certificate that is due.
void decide_orders(Ledger& ledger, const std::vector<std::string>& names);

}  // namespace core::server::ingress
