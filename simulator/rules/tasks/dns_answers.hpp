// DNS: a client answers each query once, serves only those who may ask, and names the instances that serve, or else the
// last known ones. So does its standby while the agent does not run.
//
// It understands the names that drive/workload/dns_queries.hpp generates.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/tasks/known_serving.hpp"

namespace simulator::checkers {

class DnsAnswers final : public Rule {
 public:
  DnsAnswers(const Cluster& cluster, std::size_t region, const KnownServing& known, const core::state::State& committed,
             coverage::Coverage& coverage);

  bool has_clients() const { return !clients_.empty(); }
  std::optional<Violation> server_handled(const Handled& step) override;
  std::optional<Violation> client_handled(const Handled& step) override;
  Wrong at_intervals(const Round& round) override;

 private:
  using Name = std::tuple<std::string, std::string, std::string>;  // namespace, service and tag, in lower case
  /// The last period in which the committed state had an instance as serving.
  struct Period {
    TrueTime from;
    TrueTime to = TrueTime::never();
    bool is_avoided = false;     // its node is unresponsive, so an answer may name only others
    bool is_last_known = false;  // the servers have given its node up
    bool is_optional = false;    // its replacement or its job has changed, so an answer may name nothing
    bool is_first = true;        // the instance has had no earlier period
  };
  using Instances = std::map<std::pair<core::Address, std::string>, Period>;  // by address and allocation ID
  struct Query {
    core::world::DnsQueried event;
    TrueTime at;
    bool is_stranger = false;
    std::optional<core::world::TaskKey> task{};  // unset also if the task has exited since
    std::optional<Name> name{};                  // unset outside the domain; the namespace is empty if unknown
    core::world::WorkToken forward{};
  };
  struct Client {
    std::uint64_t life = 0;
    std::map<core::world::DnsQueryId, Query> open;
    std::string node_id;
    TrueTime has_copy_of{};                // the client must have stored all instances that served at this time
    core::world::WorkToken host_listen{};  // of its last attempt to listen on the host
    // The instances that the agent has named, or an earlier agent whose copy it has inherited.
    std::map<Name, Instances::key_type> named{};
    bool has_listened = false;                          // in this life
    std::map<core::world::TaskKey, TrueTime> served{};  // the tasks that it has recognised, and when they started
  };

  void read_state();
  std::optional<Period> standing_of(const core::model::Allocation& alloc,
                                    const core::model::ServiceInstance& instance) const;
  Client& client_of(NodeId node);
  Wrong judge_listening(const Handled& step);
  Query understand(NodeId node, const core::world::DnsQueried& event) const;
  Wrong judge_rights(NodeId node, const Query& query, bool is_refused) const;
  Wrong judge_records(NodeId node, const Query& query, const core::world::AnswerDns& answer);
  Wrong judge_named(NodeId node, const Query& query, const core::world::AnswerDns& answer, const Instances& instances,
                    bool is_current);
  Wrong judge_standby(NodeId node);
  Wrong judge_standby_answer(NodeId node, core::world::DnsQueried event, const std::optional<Name>& name);
  bool is_connected(NodeId node, core::Duration span) const;
  std::optional<bool> serves(const std::string& alloc_id, const std::string& service) const;

  const Cluster& cluster_;
  const KnownServing& known_;
  const core::state::State& committed_;
  coverage::Coverage& coverage_;
  std::map<NodeId, Client> clients_;  // those with DNS
  std::map<Name, Instances> services_;
  std::uint64_t read_index_ = 0;
  std::set<std::pair<std::string, std::string>> have_served_;  // by allocation ID and service
  std::uint64_t standby_queries_ = 0;
};

}  // namespace simulator::checkers
