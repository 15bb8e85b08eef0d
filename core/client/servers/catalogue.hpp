// Queries that tasks make to the servers: service registrations, variables and workload identities.
//
// Variables are read with the token of the task's default identity.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/consul/held_questions.hpp"
#include "core/wire/rpc/messages.hpp"
#include "core/world/host.hpp"

namespace core::client {

/// Returns the request that signs a task's identities. `node_secret` authenticates the client.
wire::rpc::ApiForward identities_request(const world::TaskKey& who, const std::string& node_secret);
/// Returns the token of the default identity in the response to that request, or "".
std::string default_identity_in(const boost::json::value& response);

class Catalogue : public consul::HeldQuestions<wire::rpc::CallId> {
 public:
  /// A query with no response is retried after this timeout.
  static constexpr Duration timeout = 90s;

  /// These hide the functions of the base class, because they can change deadline().
  Answer ask(const std::string& question, const world::TaskKey& who);
  void forget(const std::string& question, const world::TaskKey& who);
  void forget(const world::TaskKey& who);

  /// Returns the task's tokens by identity name: {"Tokens": {"default": "..."}}. Tokens are renewed before they expire.
  Answer identities(const world::TaskKey& who);
  /// Schedules a renewal of the task's tokens no later than `when`. Requires an earlier identities() call for the task.
  void renew_identities_by(const world::TaskKey& who, Instant when);
  /// Like ask(), but with the task's permissions. The result is JSON null if the path does not exist.
  Answer ask_as(const std::string& question, const world::TaskKey& who);
  base::Failures failures_as(const std::string& question, const world::TaskKey& who) const;
  void forget_as(const std::string& question, const world::TaskKey& who);

  /// Returns the next due query and its request, or nullopt if none is due. `node_secret` authenticates the client.
  std::optional<std::pair<std::string, wire::rpc::ApiForward>> take_due(Now now, const std::string& node_secret);
  void put(const std::string& question, wire::rpc::CallId call);
  /// Handles a response and returns the tasks to notify. Returns none if the call is unknown or the result is
  /// unchanged.
  std::vector<world::TaskKey> answered(Now now, wire::rpc::CallId call, const wire::rpc::Body& body, Rng& rng);
  Instant deadline() const;
  bool watches_services() const {
    const auto first = questions_.lower_bound("/v1/service");
    return first != questions_.end() && first->first.starts_with("/v1/service");
  }

 private:
  std::string token_of(const world::TaskKey& who) const;

  std::map<std::string, world::TaskKey> asked_as_;  // queries that use a task's token
  std::map<std::string, Instant> signed_at_;        // when the tokens arrived, by identity query
  mutable std::optional<Instant> deadline_;         // cached, because the client asks after every event
};

}  // namespace core::client
