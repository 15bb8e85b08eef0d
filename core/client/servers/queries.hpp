// Sends the queries from catalogue.hpp to the servers and emits TaskDataChanged for each task with a new result.
#pragma once

#include "core/client/servers/catalogue.hpp"
#include "core/client/servers/server_link.hpp"

namespace core::client {

class Queries {
 public:
  Queries(const Config& config, Calls& calls, const ServerLink& link) : link_(link), calls_(calls) {
    catalogue_.set_retry(config.templates.nomad_retry);
  }

  Catalogue& catalogue() { return catalogue_; }
  using Hooks = parts::Hooks<parts::Timer>;
  void wake(Turn& turn);
  Instant deadline() const { return link_.can_call() ? catalogue_.deadline() : Instant::never(); }

  // For programs of release 0.3.0; defined in simulator/package/released.
  Queries(Calls& calls, const ServerLink& link);

 private:
  const ServerLink& link_;
  Calls::Owner calls_;
  Catalogue catalogue_;
  wire::rpc::CallId last_call_;  // the last call ID given to the catalogue
};

}  // namespace core::client
