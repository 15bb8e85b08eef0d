// What templates read of Consul: keys, services, nodes.
#pragma once

#include <optional>
#include <vector>

#include "core/base/rng.hpp"
#include "core/consul/connection.hpp"
#include "core/consul/held_questions.hpp"
#include "core/world/host.hpp"

namespace core::consul {

/// An answer is JSON null for a key that Consul does not have. Any server may answer, so reads go on while Consul has
/// no leader.
class Questions : public HeldQuestions<world::WorkToken> {
 public:
  /// The question for a path that is read with this ACL token; empty: with the agent's. Tokens share no answers.
  static std::string with_token(const std::string& path, const std::string& secret);
  /// Consul limits the connections of one address, so put_due() ends the request of a question that nobody has any
  /// more.
  void forget(const std::string& question, const world::TaskKey& who);
  void put_due(Now now, Connection& connection, world::Effects& effects);
  /// Nothing: it was no answer to one of these. Else those who are to hear of something new.
  std::optional<std::vector<world::TaskKey>> answered(Now now, const world::HttpAnswered& answer, Rng& rng);
  Instant deadline() const;

 private:
  std::vector<world::WorkToken> abandoned_;
};

}  // namespace core::consul
