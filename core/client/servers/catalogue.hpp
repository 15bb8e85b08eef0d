// What tasks read of the servers: the services that jobs offer each other, variables, and the tasks' own identities.
//
// Variables are read as the task that wants them: with the token of its default identity.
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

class Catalogue : public consul::HeldQuestions<wire::rpc::CallId> {
 public:
  /// A question without an answer is due again after this.
  static constexpr Duration timeout = 90s;

  /// The task's tokens, by the names of its identities: {"Tokens": {"default": "..."}}. They are renewed in time.
  Answer identities(const world::TaskKey& who);
  /// Only for a task that has identities().
  void renew_identities_by(const world::TaskKey& who, Instant when);
  /// As ask(), with the rights of the task. An answer that is JSON's null: there is nothing at that path.
  Answer ask_as(const std::string& question, const world::TaskKey& who);
  base::Failures failures_as(const std::string& question, const world::TaskKey& who) const;
  void forget_as(const std::string& question, const world::TaskKey& who);

  /// A question that is to be put to a server now, as it is put; nothing: none. `node_secret` shows whose client asks.
  std::optional<std::pair<std::string, wire::rpc::ApiForward>> take_due(Now now, const std::string& node_secret);
  void put(const std::string& question, wire::rpc::CallId call);
  /// Those who are to hear of an answer. None also where it was no answer to a question of these, or nothing new.
  std::vector<world::TaskKey> answered(Now now, wire::rpc::CallId call, const wire::rpc::Body& body, Rng& rng);
  Instant deadline() const;

 private:
  std::string token_of(const world::TaskKey& who) const;

  std::map<std::string, world::TaskKey> asked_as_;  // questions that are asked with a task's token
  std::map<std::string, Instant> signed_at_;        // when the tokens came, by the question for them
};

}  // namespace core::client
