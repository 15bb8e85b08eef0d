// The services that this agent wants Consul to list, and the rounds that make Consul's list so.
//
// A round asks Consul's agent what it has, compares, and changes what differs: it registers what is missing or other
// than wanted, each service at once with its checks, and removes what is wanted no longer. Nothing is remembered of
// what Consul was told: whatever either side has forgotten, the next round puts right.
//
// Invariant: only entries of this agent's own are removed. These are the ones that it wanted earlier in this life, and
// the ones that carry its mark.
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
  /// Entries that carry the mark of this node, or of its address, are this agent's, also those of its earlier lives.
  void set_mark(std::string node_id, std::string address) {
    node_id_ = std::move(node_id);
    address_ = std::move(address);
  }
  /// For the meta of each service, under `mark_key`.
  std::string mark() const { return node_id_ + "@" + address_; }
  /// All that `owner` offers from now on, in the place of what it did. True: something has changed.
  bool want(const std::string& owner, std::vector<Registration> services);

  void begin(Connection& connection, world::Effects& effects);
  /// A round that only looks at what checks say.
  void begin_to_look(Connection& connection, world::Effects& effects);
  bool under_way() const { return under_way_; }
  enum class Answer {
    not_ours,
    going_on,
    done,    // Consul has what is wanted, but what it has refused
    failed,  // it does not answer
  };
  Answer answered(const world::HttpAnswered& answer, Connection& connection, world::Effects& effects);
  /// Why the last round failed.
  const std::string& error() const { return error_; }
  /// Consul does not have, for all that is known, what is wanted.
  bool needs_round() const { return changed_; }
  bool wants_any() const { return !wanted_.empty(); }

  /// What Consul said of the wanted services' checks, by their ids.
  const std::map<std::string, CheckResult>& results() const { return results_; }
  /// Services that have been registered since this was asked last: reports of their checks are to be made again.
  std::set<std::string> take_registered() { return std::exchange(registered_, {}); }

  static constexpr const char* mark_key = "nomad-node";

 private:
  struct Wanted {
    std::string owner;
    Registration service;
    bool edited = false;         // since Consul was told
    bool has_new_token = false;  // Consul does not tell which one it has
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
  std::set<std::string> dropped_;         // wanted earlier, and perhaps still listed
  bool changed_ = true;

  bool under_way_ = false;
  bool only_looks_ = false;
  std::optional<world::WorkToken> services_call_, checks_call_;
  std::optional<boost::json::object> services_, checks_;  // as answered in this round
  std::vector<Change> changes_;                           // to be made, the last first
  std::map<world::WorkToken, Change> open_;
  std::string error_;
  std::map<std::string, std::string> refused_;  // by service: told once

  std::map<std::string, CheckResult> results_;
  std::set<std::string> registered_;
};

}  // namespace core::consul
