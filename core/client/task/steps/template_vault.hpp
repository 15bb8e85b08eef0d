// Vault as templates see it: secrets, lists of them and certificates, by the functions of consul-template.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "core/client/task/steps/step.hpp"
#include "core/template/source.hpp"
#include "core/vault/secrets.hpp"

namespace core::client {

class TemplateVault {
 public:
  /// The value of a dependency on Vault; nothing while the template has to wait for it.
  std::expected<std::optional<templates::Value>, std::string> find(const StepTurn& turn,
                                                                   const templates::Dependency& wanted);
  /// Asks what is due. After find(), after each of the two below, and at the deadline.
  void ask(StepTurn& turn);
  /// True: a template may read something else now.
  bool answered(StepTurn& turn, const world::HttpAnswered& answer);
  Instant deadline() const { return may_ask_ ? secrets_.deadline() : Instant::never(); }
  void stop(StepTurn& turn);

 private:
  vault::Secrets secrets_;
  bool may_ask_ = false;  // the task has a token
};

}  // namespace core::client
