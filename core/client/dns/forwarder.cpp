#include "core/client/dns/forwarder.hpp"

#include <algorithm>
#include <utility>

#include "core/client/dns/resolver_settings.hpp"
#include "core/describe/compare.hpp"

namespace core::client {
namespace {

constexpr Duration resolver_lifetime = 10s;
constexpr Duration resolver_retry = 1s;
constexpr Duration dns_forward_warning_interval = 1min;

}  // namespace

void DnsForwarder::forward(Turn& turn, const world::DnsQueried& query, const DnsOwner& owner) {
  auto to = upstream(turn, owner);
  if (!to && waiting_.size() < world::DnsRelay::max_queries)
    waiting_.emplace_back(query, owner);
  else
    carry_out(turn,
              relay_.start(turn.now.instant, query, owner.alloc_id, std::move(to).value_or(world::DnsUpstream{})));
}

void DnsForwarder::follow(Turn& turn, const std::map<std::string, DnsOwner>& owners,
                          const world::Shortcuts& shortcuts) {
  shortcuts_ = shortcuts;
  owners_ = owners;
  set_fallback(turn);
}

// Returns null until the first read has ended.
const model::DnsConfig* DnsForwarder::resolver(Turn& turn, const std::string& engine) {
  Resolver& known = resolvers_[engine];
  if (known.read_at <= turn.now.instant) {
    known.read_at = Instant::never();
    send<world::ProgramRan>(turn, calls_, read_resolver_settings(engine), "the resolver settings",
                            [this, engine, &known](Turn& next, const world::ProgramRan& ran) {
                              model::DnsConfig found = parse_resolver_settings(engine, ran.output);
                              const bool is_doubtful = !ran.error.empty() || (engine.empty() && found.servers.empty());
                              known.read_at = next.now.instant + (is_doubtful ? resolver_retry : resolver_lifetime);
                              if (known.settings && (!ran.error.empty() || describe::equal(found, *known.settings)))
                                return;
                              known.settings = std::move(found);
                              set_fallback(next);
                              for (const auto& [query, owner] : std::exchange(waiting_, {}))
                                forward(next, query, owner);
                            });
  }
  return known.settings ? &*known.settings : nullptr;
}

// The agent is in the host's network, so it can use a stub on the loopback address, such as systemd-resolved.
std::optional<world::DnsUpstream> DnsForwarder::upstream(Turn& turn, const DnsOwner& owner) {
  const model::DnsConfig* const of_host = resolver(turn, "");
  const model::DnsConfig* const of_engine = resolver(turn, owner.engine);
  if (of_host == nullptr || of_engine == nullptr) return std::nullopt;
  model::DnsConfig settings = with_default_resolver({{}, {}, owner.options}, *of_engine);
  // The host or the engine may have been pointed at this server.
  const std::string own = listeners_.address().text();
  std::erase_if(settings.servers, [&](const std::string& one) { return one + ":53" == own; });
  world::DnsUpstream out = dns_upstream_of(with_default_resolver(std::move(settings), *of_host));
  if (!config_.dns.recursors.empty()) {
    out = {.timeout = out.timeout};
    for (const Address& one : config_.dns.recursors) out.servers.push_back(one.text());
  }
  std::erase(out.servers, own);
  return out;
}

void DnsForwarder::set_fallback(Turn& turn) {
  const auto of_host = upstream(turn, {});
  if (!of_host) return;
  world::SetDnsFallback fallback{config_.dns.domain, config_.alloc_dir, config_.dns.allow_from, {*of_host}};
  fallback.shortcuts = shortcuts_;
  fallback.ttl = config_.dns.ttl;
  fallback.acl_enabled = config_.dns.acl_enabled;
  for (const auto& [mark, owner] : owners_) {
    const world::DnsUpstream to = upstream(turn, owner).value_or(*of_host);
    const auto place = std::ranges::find(fallback.upstreams, to) - fallback.upstreams.begin();
    if (place == std::ssize(fallback.upstreams)) fallback.upstreams.push_back(to);
    fallback.senders[mark] = {owner.alloc_id, static_cast<std::uint32_t>(place), owner.namespace_, owner.may_forward,
                              config_.private_services.enabled ? owner.caller : world::ServiceCaller{}};
  }
  turn.out.emplace_back(std::move(fallback));
}

void DnsForwarder::carry_out(Turn& turn, world::DnsRelay::Next next) {
  for (world::AnswerDns& answer : next.answers) turn.out.emplace_back(std::move(answer));
  if (next.forward)
    send<world::DnsForwarded>(turn, calls_, *next.forward, "a DNS recursor",
                              [this, query = next.forward->query](Turn& later, const world::DnsForwarded& result) {
                                if (result.error.empty()) ++successes_;
                                carry_out(later, relay_.forwarded(later.now.instant, query, result));
                              });
  if (next.error.empty()) return;
  ++failures_;
  if (warn_at_ > turn.now.instant) return;
  warn_at_ = turn.now.instant + dns_forward_warning_interval;
  turn.log(world::LogLevel::warn, "failed to forward a query", {{"error", next.error}}, "client.dns");
}

}  // namespace core::client
