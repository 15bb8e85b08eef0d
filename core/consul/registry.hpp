// Holds the desired Consul services and syncs them to the Consul agent in rounds.
//
// A round reads the Consul agent's services, registers missing or changed ones together with their checks, and
// deregisters obsolete ones. Each round compares the full state, so it also repairs the registrations after Consul or
// this agent has lost state.
//
// Invariant: only this agent's own services are deregistered: services that this process registered earlier, and
// services whose `nomad-node` meta value has this agent's node ID or address.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/consul/connection.hpp"
#include "core/consul/registration.hpp"

namespace core::consul {

struct CheckResult {
  std::string status;  // "passing", "warning", "critical"
  std::string output;
  friend bool operator==(const CheckResult&, const CheckResult&) = default;
};

class Registry {
 public:
  /// Sets the node ID and address that identify this agent's services in Consul, including services registered before a
  /// restart.
  void set_mark(std::string node_id, std::string address) {
    node_id_ = std::move(node_id);
    address_ = std::move(address);
  }
  /// Returns the value to store under `mark_key` in each service's meta.
  std::string mark() const { return node_id_ + "@" + address_; }
  /// Replaces the services of `owner`. Returns true if anything changed.
  bool want(const std::string& owner, std::vector<Registration> services);

  void begin(Connection& connection, world::Effects& effects);
  /// Starts a round that only reads check results.
  void begin_to_look(Connection& connection, world::Effects& effects);
  bool under_way() const { return under_way_; }
  enum class Answer {
    not_ours,
    going_on,
    done,    // Consul is in sync, except for changes that it rejected
    failed,  // Consul did not respond, or its services or checks could not be read
  };
  Answer answered(const world::HttpAnswered& answer, Connection& connection, world::Effects& effects);
  /// Returns the error of the last failed sync round.
  const std::string& error() const { return error_; }
  /// True if there are known changes that have not been synced.
  bool needs_round() const { return changed_; }
  bool wants_any() const { return !wanted_.empty(); }
  /// True if a removed service whose ID starts with `prefix` may still be registered.
  bool is_deregistering(const std::string& prefix) const {
    const auto first = dropped_.lower_bound(prefix);
    return first != dropped_.end() && first->starts_with(prefix);
  }

  /// The check results of the desired services, by check ID.
  const std::map<std::string, CheckResult>& results() const { return results_; }
  /// Returns the services registered since the last call. Their check results must be reported again.
  std::set<std::string> take_registered() { return std::exchange(registered_, {}); }

  static constexpr const char* mark_key = "nomad-node";

 private:
  struct Wanted {
    std::string owner;
    Registration service;
    bool edited = false;         // changed since it was last registered
    bool has_new_token = false;  // tracked here because Consul does not return a service's token
  };
  struct Change {
    std::string id;
    std::string path;
    std::string body;
    bool registers = false;
    std::string secret{};
  };
  bool is_marked(const std::string& id, const boost::json::object& service) const;
  bool is_to_go(const std::string& id, const boost::json::object& service) const;
  Answer compare(Connection& connection, world::Effects& effects);
  void read_results(const boost::json::object& checks);
  Answer go_on(Connection& connection, world::Effects& effects);
  Answer fail(std::string why);
  void changed_one(const Change& change, const world::HttpAnswered& answer, world::Effects& effects);

  std::string node_id_;
  std::string address_;
  std::map<std::string, Wanted> wanted_;  // by id
  std::set<std::string> dropped_;         // removed services that may still be registered
  bool changed_ = true;

  bool under_way_ = false;
  bool only_looks_ = false;
  std::optional<world::WorkToken> services_call_, checks_call_;
  std::optional<boost::json::object> services_, checks_;  // Consul's responses in this round
  std::vector<Change> changes_;                           // pending changes, taken from the back
  std::map<world::WorkToken, Change> open_;
  std::string error_;
  std::map<std::string, std::string> refused_;  // last error by service, to avoid repeated log lines

  std::map<std::string, CheckResult> results_;
  std::set<std::string> registered_;
};

}  // namespace core::consul
