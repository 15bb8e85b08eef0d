#include "core/client/dns/server.hpp"

#include <algorithm>
#include <utility>

#include "core/client/dns/answers.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_held_dns_queries = 1024;
constexpr std::size_t max_held_for_unknown_senders = 256;  // so that strangers cannot take all places
constexpr Duration dns_sender_delay = 2s;
constexpr Duration dns_rules_delay = 4s;  // resolvers ask again after five

}  // namespace

void DnsServer::serve(Turn& turn, const world::DnsQueried& query, Instant since) {
  const auto hold = [&](Instant until, std::size_t limit) {
    if (until <= turn.now.instant || held_.size() >= limit) return false;
    held_.push_back({query, since});
    release_at_ = std::min(release_at_, until);
    return true;
  };
  const DnsAskers::Asker asker = askers_.identify(query);
  if (asker.alloc == nullptr && askers_.may_be_new_task(query) &&
      hold(since + dns_sender_delay, max_held_for_unknown_senders))
    return;
  const DnsRights rights{asker.may_resolve, asker.may_forward};
  static const DnsOwner nobody;
  const DnsOwner& owner = asker.owner != nullptr ? *asker.owner : nobody;
  DnsName name =
      queried_dns_name(query, settings_, asker.alloc != nullptr ? asker.alloc->namespace_ : "", owner.caller);
  using Rules = ServiceRoutes::State;
  const bool is_routed = name.is_short && routes_ != nullptr && !owner.caller.network.empty();
  Rules rules = is_routed ? routes_->state(owner.caller.network, short_name_of(name)) : Rules::absent;
  KnownDnsInstances instances;
  if (needs_instances(name, rights) && askers_.has_started() && rules != Rules::written) {
    DnsCatalog::Found found = catalog_.find(turn.now.instant, name.namespace_, name.service);
    if (hold(found.wait_until, max_held_dns_queries)) return;
    if (found.is_known) instances = std::move(found.instances);
    if (found.is_known && found.is_stale && !instances->empty()) ++stale_answers_;
  }
  const bool is_service = name.is_short && (rules != Rules::absent || names_a_service(owner.caller, name, instances));
  if (is_service && is_routed) rules = routes_->want(owner.caller.network, short_name_of(name));
  if (rules == Rules::pending && hold(since + dns_rules_delay, max_held_dns_queries)) return;
  if (name.is_bare && !is_service) name = {};
  if (is_forwarded(name, rights)) return forwarder_.forward(turn, query, owner);
  world::AnswerDns answer = is_service
                                ? answer_short_name(query, name, rights, owner.caller, rules == Rules::written,
                                                    std::move(instances), settings_, turn.rng)
                                : answer_dns_query(query, name, rights, std::move(instances), settings_, turn.rng);
  ++answers_.at(static_cast<std::size_t>(answer.code));
  turn.out.emplace_back(std::move(answer));
}

void DnsServer::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  if (std::exchange(followed_version_, askers_.owners_version()) != askers_.owners_version())
    forwarder_.follow(turn, askers_.owners(), askers_.shortcuts());
  seen_version_ = version();
  release_at_ = Instant::never();
  for (const Held& held : std::exchange(held_, {})) serve(turn, held.query, held.since);
}

DnsCounts DnsServer::counts() const {
  if (!settings_.enabled) return {};
  const auto count = [&](world::DnsCode code) { return answers_.at(static_cast<std::size_t>(code)); };
  return {.enabled = true,
          .queries = {{"noerror", count(world::DnsCode::no_error)},
                      {"nxdomain", count(world::DnsCode::no_such_name)},
                      {"servfail", count(world::DnsCode::server_failure)},
                      {"refused", count(world::DnsCode::refused)},
                      {"forwarded", forwarder_.successes()},
                      {"forward_failed", forwarder_.failures()}},
          .stale_answers = stale_answers_,
          .known_services = catalog_.size(),
          .watched_services = catalog_.watches()};
}

}  // namespace core::client
