// The decisions of `nomad-dns`, the process that serves a client's DNS sockets while its agent does not run.
//
// While the agent runs, pass its effects SetDnsFallback and UpdateDnsCopy to on(). Afterwards, pass each query to
// decide(). Nothing is read from a disk or a server, so the answers stay as the agent last knew them.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/client/dns/answers.hpp"
#include "core/client/dns/copy.hpp"

namespace core::client {

class DnsStandby {
 public:
  void on(world::SetDnsFallback fallback);
  void on(const world::UpdateDnsCopy& update);

  /// Pass the query to a world::DnsRelay with these arguments.
  struct Forward {
    std::string alloc_id;
    world::DnsUpstream upstream;
  };
  /// Run the program, unless it has succeeded before, and send the answer for its result.
  struct WriteRules {
    world::RunProgram program;
    world::AnswerDns after_success;
    world::AnswerDns after_failure;
  };
  std::variant<world::AnswerDns, Forward, WriteRules> decide(const world::DnsQueried& query, Rng& rng) const;

  const world::SetDnsFallback& fallback() const { return fallback_; }
  /// The whole copy (copy.hpp), for the next agent.
  std::string services() const;

 private:
  using Spellings = std::map<std::pair<std::string, std::string>, std::vector<DnsInstance>>;  // by namespace and name
  KnownDnsInstances find(const DnsName& name) const;

  world::SetDnsFallback fallback_;
  DnsSettings settings_;
  std::vector<base::Subnet> allowed_;
  std::map<std::string, Spellings> services_;  // by folded_dns_service()
  CompleteNamespaces complete_;
};

}  // namespace core::client
