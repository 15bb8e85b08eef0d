#include "core/client/dns/forwarder.hpp"

#include <utility>

#include "core/client/dns/task_resolver.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_dns_forwards = 1024;  // each needs a socket
constexpr std::size_t max_dns_forwards_of_alloc = 256;
constexpr Duration dns_forward_timeout = 2s;  // two attempts fit in the C library's 5 s
constexpr Duration resolv_conf_lifetime = 30s;
constexpr Duration resolv_conf_retry = 1s;
constexpr Duration dns_forward_warning_interval = 1min;

}  // namespace

void DnsForwarder::forward(Turn& turn, world::DnsQueryId query, const std::string& alloc_id) {
  if (find_at_ <= turn.now.instant) find_recursors(turn);
  Forward pending{query, alloc_id, preferred_};
  ++total_in_flight_;
  if (++in_flight_[alloc_id] > max_dns_forwards_of_alloc || total_in_flight_ > max_dns_forwards)
    finish(turn, pending, "too many concurrent queries");
  else if (recursors_.empty() && is_finding_)
    waiting_.push_back(std::move(pending));
  else
    attempt(turn, std::move(pending));
}

// The agent is in the host's network, so it can use a stub on the loopback address, such as systemd-resolved.
void DnsForwarder::find_recursors(Turn& turn) {
  find_at_ = Instant::never();
  if (!settings_.recursors.empty()) return set_recursors(turn, settings_.recursors);
  is_finding_ = true;
  send<world::ProgramRan>(turn, calls_, read_resolv_conf(host_resolv_conf), "the host's resolv.conf",
                          [this](Turn& next, const world::ProgramRan& ran) {
                            std::vector<Address> found;
                            for (const std::string& server : parse_resolv_conf(ran.output).servers)
                              found.push_back(dns_address(server, standard_dns_port));
                            is_finding_ = false;
                            find_at_ = next.now.instant + (found.empty() ? resolv_conf_retry : resolv_conf_lifetime);
                            set_recursors(next, found.empty() ? recursors_ : found);
                          });
}

void DnsForwarder::set_recursors(Turn& turn, std::vector<Address> recursors) {
  std::erase_if(recursors, [&](const Address& one) { return !one.is_set() || one == listeners_.address(); });
  recursors_ = std::move(recursors);
  for (Forward& pending : std::exchange(waiting_, {})) attempt(turn, std::move(pending));
}

void DnsForwarder::attempt(Turn& turn, Forward pending) {
  if (recursors_.empty()) return finish(turn, pending, "no other name server is known; set client.dns.recursors");
  const std::size_t position = (pending.first + pending.attempts++) % recursors_.size();
  const Address& to = recursors_[position];
  send<world::DnsForwarded>(turn, calls_, world::ForwardDns{{}, pending.query, to, dns_forward_timeout},
                            "a DNS recursor",
                            [this, pending, position, to](Turn& next, const world::DnsForwarded& forwarded) {
                              if (forwarded.error.empty()) {
                                preferred_ = position;
                                finish(next, pending, "");
                              } else if (pending.attempts < recursors_.size()) {
                                attempt(next, pending);
                              } else {
                                finish(next, pending, to.text() + ": " + forwarded.error);
                              }
                            });
}

void DnsForwarder::finish(Turn& turn, const Forward& pending, const std::string& error) {
  --total_in_flight_;
  if (--in_flight_[pending.alloc_id] == 0) in_flight_.erase(pending.alloc_id);
  ++(error.empty() ? successes_ : failures_);
  if (error.empty()) return;
  turn.out.emplace_back(
      world::AnswerDns{.query = pending.query, .code = world::DnsCode::server_failure, .recursion_available = true});
  if (warn_at_ > turn.now.instant) return;
  warn_at_ = turn.now.instant + dns_forward_warning_interval;
  turn.log(world::LogLevel::warn, "failed to forward a query", {{"error", error}}, "client.dns");
}

}  // namespace core::client
