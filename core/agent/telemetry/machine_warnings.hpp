// Tells the servers what is going wrong on this machine: a certificate or a CA near its end, a disk that is almost
// full, root keys that cannot be decrypted, and what other parts raise with WarningChanged
// (core/model/machine_warnings.hpp). A healthy machine reports nothing.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/halves/server_half.hpp"
#include "core/agent/rpc/admissions.hpp"

namespace core::agent {

class MachineWarnings {
 public:
  MachineWarnings(const Config& config, Calls& calls, ServerHalf& server, ClientHalf& client,
                  const Admissions& admissions)
      : config_(config),
        calls_(calls),
        server_(server),
        client_(client),
        admissions_(admissions),
        certificate_ends_(config.certificate_ends),
        ca_ends_(config.ca_ends) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, parts::Metrics, Started, world::Reloaded, WarningChanged>;
  void on(Turn& turn, const Started&);
  void on(Turn& turn, const world::Reloaded& event);
  void on(Turn& turn, const WarningChanged& changed);
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return look_at_; }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  void report(Turn& turn);

  const Config& config_;
  Calls::Owner calls_;
  ServerHalf& server_;
  ClientHalf& client_;
  const Admissions& admissions_;
  WallTime certificate_ends_;
  WallTime ca_ends_;
  std::string disk_lacks_;
  std::map<std::string, std::string> raised_;  // by other parts
  std::map<std::string, std::string> reported_;
  Instant look_at_ = Instant::never();
};

}  // namespace core::agent
