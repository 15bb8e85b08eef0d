#include "core/client/dns/routes.hpp"

#include <algorithm>

#include "core/client/network/nft.hpp"
#include "core/model/machine_warnings.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_routed_services = 1024;  // each has a blocking query
constexpr std::size_t max_rule_writes = 8;
// Also the wait before old rules are listed, by which time the standby has stopped adding some.
constexpr Duration rule_retry_delay = 1s;
constexpr Duration slow_rule_retry_delay = 10s;

}  // namespace

ServiceRoutes::State ServiceRoutes::state(const std::string& network, const ShortName& name) const {
  const auto found = routes_.find({name, network});
  return found != routes_.end() ? found->second.state : State::absent;
}

bool ServiceRoutes::is_followed(const ShortName& name) const {
  const auto first = routes_.lower_bound({name, ""});
  return first != routes_.end() && first->first.first == name;
}

ServiceRoutes::State ServiceRoutes::want(const std::string& network, const ShortName& name) {
  if (const State known = state(network, name); known != State::absent) return known;
  if (!is_followed(name)) {
    if (services_ == max_routed_services) return State::failed;
    ++services_;
  }
  routes_[{name, network}];
  due_.emplace(name, network);
  return State::pending;
}

void ServiceRoutes::forget(const Key& key) {
  routes_.erase(key);
  due_.erase(key);
  errors_.erase(key);
  if (is_followed(key.first)) return;
  --services_;
  catalog_.release(key.first.first, key.first.second);
}

void ServiceRoutes::on(Turn&, const ServiceRead& read) {
  const ShortName name{dns_lower(read.namespace_), dns_lower(read.name)};
  for (auto one = routes_.lower_bound({name, ""}); one != routes_.end() && one->first.first == name; ++one)
    due_.insert(one->first);
}

// A change of the callers may be one of a shortcut, or of what a job declares.
void ServiceRoutes::follow_callers(Turn& turn) {
  followed_version_ = askers_.owners_version();
  callers_.clear();
  for (const auto& [mark, owner] : askers_.owners())
    if (!owner.caller.network.empty()) callers_.try_emplace(owner.caller.network, owner.caller);
  for (auto one = routes_.begin(); one != routes_.end();) {
    const Key key = (one++)->first;
    if (callers_.contains(key.second))
      due_.insert(key);
    else
      forget(key);
  }
  std::erase_if(unlisted_, [&](const std::string& network) { return !callers_.contains(network); });
  if (std::exchange(finds_old_rules_, false)) {
    for (const auto& [network, caller] : callers_) unlisted_.insert(network);
    if (!unlisted_.empty()) retry_at_ = turn.now.instant + rule_retry_delay;
  }
  report(turn);
}

void ServiceRoutes::find_old_rules(Turn& turn, const std::string& network) {
  send<world::ProgramRan>(turn, calls_, list_service_rules(network), "nft to list the rules of services",
                          [this, network](Turn& next, const world::ProgramRan& ran) {
                            if (!callers_.contains(network)) return;
                            if (!nft_error(ran).empty()) {
                              unlisted_.insert(network);
                              retry_at_ = std::min(retry_at_, next.now.instant + slow_rule_retry_delay);
                            }
                            for (const ShortName& name : services_with_rules(ran.output))
                              if (state(network, name) == State::absent && want(network, name) == State::pending)
                                routes_.at({name, network}).state = State::written;
                          });
}

void ServiceRoutes::write(Turn& turn, const Key& key) {
  const auto& [name, network] = key;
  Route& route = routes_.at(key);
  if (route.is_writing) return;  // take() looks again
  catalog_.keep(name.first, name.second);
  const DnsCatalog::Found found = catalog_.find(turn.now.instant, name.first, name.second);
  // The rules of an earlier agent may be newer than the copy that it has stored.
  if (route.state == State::written && route.script.empty() && (found.is_stale || !found.is_known)) return;
  const world::ServiceCaller& caller = callers_.at(network);
  world::RunProgram program =
      write_service_rules(caller, name, instances_for(caller, name, found.instances), askers_.shortcuts());
  if (program.input == route.script && route.failures == 0) return;
  route.is_writing = true;
  ++writes_;
  const std::string script = program.input;
  send<world::ProgramRan>(
      turn, calls_, std::move(program), "nft to write the rules of service " + name.second,
      [this, key, script](Turn& next, const world::ProgramRan& ran) { take(next, key, script, nft_error(ran)); });
}

void ServiceRoutes::take(Turn& turn, const Key& key, const std::string& script, const std::string& error) {
  --writes_;
  ++version_;
  const auto found = routes_.find(key);
  if (found == routes_.end()) return;
  Route& route = found->second;
  route.is_writing = false;
  if (error.empty()) {
    route = {State::written, script};
    errors_.erase(key);
    due_.insert(key);
  } else {
    // Old rules are better than none.
    if (route.state != State::written) route.state = State::failed;
    errors_[key] = error;
    retry_at_ =
        std::min(retry_at_, turn.now.instant + (++route.failures < 3 ? rule_retry_delay : slow_rule_retry_delay));
  }
  report(turn);
}

// One failure is usual for a container that has just exited.
void ServiceRoutes::report(Turn& turn) {
  const auto lasting =
      std::ranges::find_if(errors_, [&](const auto& one) { return routes_.at(one.first).failures > 1; });
  node_.set_warning(turn, model::machine_warning::rules_fail,
                    lasting != errors_.end()           ? lasting->second
                    : services_ == max_routed_services ? "its tasks use 1,024 services, which is the limit"
                                                       : "");
}

void ServiceRoutes::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  if (followed_version_ != askers_.owners_version()) follow_callers(turn);
  if (retry_at_ <= turn.now.instant) {
    retry_at_ = Instant::never();
    for (const auto& [key, error] : errors_) due_.insert(key);
    for (const std::string& network : std::exchange(unlisted_, {})) find_old_rules(turn, network);
  }
  while (!due_.empty() && writes_ < max_rule_writes) write(turn, due_.extract(due_.begin()).value());
}

Instant ServiceRoutes::deadline() const {
  if (!is_enabled_) return Instant::never();
  const bool has_work = followed_version_ != askers_.owners_version() || (!due_.empty() && writes_ < max_rule_writes);
  return has_work ? at_once : retry_at_;
}

}  // namespace core::client
