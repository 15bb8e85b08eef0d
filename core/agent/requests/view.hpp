// Implements api::View, the API's read access to the agent's parts. A view copies nothing and is valid for one turn.
#pragma once

#include <memory>

#include "core/agent/requests/identities.hpp"
#include "core/agent/settings.hpp"
#include "core/agent/telemetry/publishing.hpp"

namespace core::agent {

class Views {
 public:
  using Hooks = parts::Hooks<>;

  Views(const Config& config, const Calls& calls, const ServerHalf& server, const ClientHalf& client,
        const Settings& settings, Identities& identities, const Publishing& publishing)
      : config_(config),
        calls_(calls),
        server_(server),
        client_(client),
        settings_(settings),
        identities_(identities),
        publishing_(publishing) {}

  std::unique_ptr<api::View> view(Turn& turn) const;

 private:
  class View;

  const Config& config_;
  const Calls& calls_;
  const ServerHalf& server_;
  const ClientHalf& client_;
  const Settings& settings_;
  Identities& identities_;
  const Publishing& publishing_;
};

}  // namespace core::agent
