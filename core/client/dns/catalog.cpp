#include "core/client/dns/catalog.hpp"

#include <algorithm>

#include "core/base/url.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/namespace.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_dns_listed = 10'000;
constexpr std::size_t max_dns_services = 2 * max_dns_listed;
constexpr std::size_t max_dns_guesses = 256;  // limits the reads that random names cause
constexpr std::size_t max_dns_watches = 256;
constexpr std::size_t max_dns_lists = 256;
constexpr Duration dns_watch_idle = 10min;      // a watch ends if no query has used it for this long
constexpr Duration dns_watch_interval = 250ms;  // between two reads of a watch
constexpr Duration dns_read_lifetime = 1s;      // how long a result without a watch counts as current
constexpr Duration dns_read_delay = 1s;         // how long queries wait for a read; twice that if there is no copy
constexpr Duration dns_retry_delay = 1s;        // up to three times that
constexpr Duration dns_retry_idle = 10s;        // retries without a watch end this long after the last query
// The servers do not wake a blocking query for everything that ends a last known instance.
constexpr Duration dns_last_known_wait = 1s;
constexpr Duration dns_first_read_interval = 20ms;
constexpr Duration dns_refresh_interval = 1s;
// A list costs the servers more the longer it is, so the pause after it grows with it.
constexpr Duration dns_list_interval = 1s;
constexpr Duration dns_list_interval_per_name = 100ms;
constexpr Duration dns_save_delay = 5s;

std::string dns_text(const boost::json::value& value) {
  return value.is_string() ? std::string(value.get_string()) : "";
}

std::span<const boost::json::value> dns_items(const boost::json::value& value) {
  if (!value.is_array()) return {};
  return {value.get_array().data(), value.get_array().size()};
}

Instant dns_retry_time(Turn& turn) { return turn.now.instant + turn.rng.between(dns_retry_delay, 3 * dns_retry_delay); }

}  // namespace

DnsCatalog::Key DnsCatalog::key_of(const std::string& namespace_, const std::string& name) {
  return {folded_dns_service(namespace_, name), namespace_, name};
}

DnsCatalog::Found DnsCatalog::find(Instant now, const std::string& namespace_, const std::string& name) {
  const Key first{key_of(namespace_, name).folded, "", ""};
  auto entry = services_.lower_bound(first);
  const auto matches = [&] { return entry != services_.end() && entry->first.folded == first.folded; };
  const bool is_kept = kept_.contains(first.folded);
  if (!matches() && (is_kept || guessed_.size() < max_dns_guesses)) {
    // The API is case-sensitive, and no list has shown the spelling yet.
    for (const Key& key : {key_of(namespace_, name), key_of(dns_lower(namespace_), dns_lower(name))})
      if (add(key) != nullptr) guessed_.insert(key);
    entry = services_.lower_bound(first);
  }
  Found out;
  for (; matches(); ++entry) {
    Service& service = entry->second;
    service.asked_at = now;
    if (is_kept && !service.is_watched && !service.is_reading) schedule(entry->first, service, now);
    if (service.current_until <= now) {
      if (!service.wait_until) {
        service.wait_until = now + (service.instances ? dns_read_delay : 2 * dns_read_delay);
        if (!service.is_reading) schedule(entry->first, service, now);
      }
      out.is_stale = true;
      out.wait_until = std::max(out.wait_until, *service.wait_until);
    }
    if (!service.instances) continue;
    out.is_known = true;
    for (const DnsInstance& instance : *service.instances) out.instances.push_back(&instance);
  }
  // The standby has just answered from this copy, so its askers do not wait for servers that may be starting too.
  if (out.is_known && has_inherited_ && !has_read_) out.wait_until = {};
  out.is_known = out.is_known || complete_.contains(namespace_);
  return out;
}

DnsCatalog::Service* DnsCatalog::add(const Key& key) {
  return services_.size() < max_dns_services || services_.contains(key) ? &services_[key] : nullptr;
}

void DnsCatalog::remove(const Key& key) {
  for (std::set<Key>* const keys : {&guessed_, &unread_, &outdated_}) keys->erase(key);
  services_.erase(key);
}

void DnsCatalog::schedule(const Key& key, Service& service, Instant due) {
  schedule_.erase({service.due, key});
  service.due = due;
  if (due != Instant::never()) schedule_.emplace(due, key);
}

void DnsCatalog::set_watched(Service& service, bool is_watched) {
  if (service.is_watched == is_watched) return;
  service.is_watched = is_watched;
  watches_ = is_watched ? watches_ + 1 : watches_ - 1;
}

void DnsCatalog::advance(Turn& turn, const Key& key) {
  Service& service = services_.at(key);
  schedule(key, service, Instant::never());
  const Duration idle = service.is_watched ? dns_watch_idle : dns_retry_idle;
  if (kept_.contains(key.folded) ||
      ((service.is_watched || service.wait_until) && turn.now.instant < service.asked_at.value_or(Instant{}) + idle))
    return read(turn, key, service);
  set_watched(service, false);
  service.wait_until.reset();
  service.index = 0;
  service.current_until = {};
  if (!service.is_listed && (!service.instances || service.instances->empty())) remove(key);
}

void DnsCatalog::read(Turn& turn, const Key& key, Service& service) {
  check(!service.is_reading, "a service has at most one read in flight");
  if (!reads_.is_ready()) {
    service.current_until = {};
    service.index = 0;
    return schedule(key, service, turn.now.instant + dns_watch_interval);
  }
  schedule(key, service, Instant::never());
  service.is_reading = true;
  reads_.get(turn, "/v1/service/" + base::url_escaped(key.name), key.namespace_, service.index,
             service.has_last_known ? dns_last_known_wait : DnsReads::default_wait,
             [this, key](Turn& next, const std::optional<DnsReads::Result>& result) { take(next, key, result); });
}

void DnsCatalog::take(Turn& turn, const Key& key, const std::optional<DnsReads::Result>& result) {
  const Instant now = turn.now.instant;
  Service& service = services_.at(key);
  service.is_reading = false;
  ++version_;
  if (!result) {
    service.index = 0;
    service.current_until = {};
    if (service.is_listed) outdated_.insert(key);
    if (service.wait_until > now && reads_.renews_identity()) return schedule(key, service, now + dns_watch_interval);
    if (service.wait_until) service.wait_until = now;
    return schedule(key, service, dns_retry_time(turn));
  }
  has_read_ = true;
  std::vector<DnsInstance> instances = decode_dns_instances(result->rows);
  service.has_last_known = std::ranges::count(instances, DnsInstance::last_known, &DnsInstance::fallback) > 0;
  if (service.instances ? *service.instances != instances : !instances.empty()) note_change(now, key);
  if (!instances.empty()) {
    guessed_.erase(key);
    list(key.namespace_);
    if (service.wait_until && watches_ < max_dns_watches) set_watched(service, true);
  }
  if (kept_.contains(key.folded)) {
    set_watched(service, true);
    turn.tell(ServiceRead{key.namespace_, key.name});
  }
  const bool is_first = !std::exchange(service.instances, std::move(instances));
  if (is_first && service.is_listed) {
    unread_.erase(key);
    if (unread_.empty()) note_completeness(now);
  }
  service.wait_until.reset();
  service.index = service.is_watched ? std::max<std::uint64_t>(result->index, 1) : 0;
  service.current_until = service.is_watched ? Instant::never() : now + dns_read_lifetime;
  schedule(key, service, now + (service.is_watched ? dns_watch_interval : dns_read_lifetime));
}

// A workload identity can list the services of a namespace that it names, but it cannot list the namespaces.
void DnsCatalog::list(const std::string& namespace_) {
  if (lists_.size() < max_dns_lists && lists_.try_emplace(settings_.acl_enabled ? namespace_ : "*").second)
    lists_due_ = at_once;
}

void DnsCatalog::read_lists(Turn& turn) {
  lists_due_ = Instant::never();
  for (auto& entry : lists_) {
    if (entry.second.due > turn.now.instant) {
      lists_due_ = std::min(lists_due_, entry.second.due);
      continue;
    }
    entry.second.due = Instant::never();
    reads_.get(turn, "/v1/services", entry.first, entry.second.index,
               [this, namespace_ = entry.first](Turn& next, const std::optional<DnsReads::Result>& result) {
                 List& state = lists_.at(namespace_);
                 const std::uint64_t index = result ? std::max<std::uint64_t>(result->index, 1) : 0;
                 state.due = result ? next.now.instant + dns_list_interval : dns_retry_time(next);
                 if (std::exchange(state.index, index) != index && result)
                   state.due = state.due + dns_list_interval_per_name *
                                               static_cast<std::int64_t>(take_list(next, namespace_, result->rows));
                 lists_due_ = std::min(lists_due_, state.due);
               });
  }
}

// Returns the number of names. The list does not show which services have changed, so all of them are read again.
std::size_t DnsCatalog::take_list(Turn& turn, const std::string& namespace_, const boost::json::array& rows) {
  std::set<Key> listed;
  for (const boost::json::value& row : rows)
    for (const boost::json::value& one : dns_items(describe::LooseJson(row, "Services").value()))
      listed.insert(key_of(dns_text(describe::LooseJson(row, "Namespace").value()),
                           dns_text(describe::LooseJson(one, "ServiceName").value())));
  for (const Key& key : listed)
    if (services_.size() < max_dns_listed) add(key);
  for (auto& [key, service] : services_) {
    if (namespace_ != "*" && key.namespace_ != namespace_) continue;
    service.is_listed = listed.contains(key);
    if (service.is_listed) guessed_.erase(key);
    if (service.is_watched) continue;
    if (service.is_listed) {
      (service.instances ? outdated_ : unread_).insert(key);
    } else if (service.is_reading || service.due != Instant::never()) {
      outdated_.insert(key);  // its own read may be newer than the list
    } else {
      service.instances.emplace();
      schedule(key, service, turn.now.instant);
      note_change(turn.now.instant, key);
    }
  }
  lists_.at(namespace_).was_read = true;
  lists_.at(namespace_).has_every_name =
      std::ranges::all_of(listed, [&](const Key& key) { return services_.contains(key); });
  note_completeness(turn.now.instant);
  return listed.size();
}

void DnsCatalog::note_completeness(Instant now) {
  std::set<std::string_view> lacking;
  for (const auto& [key, service] : services_)
    if (service.is_listed && !service.instances) lacking.insert({key.namespace_, "*"});
  for (const auto& [namespace_, list] : lists_) {
    const bool is_complete = list.has_every_name && !lacking.contains(namespace_);
    // Until its list has been read, a namespace is as the stored copy says.
    if (!list.was_read || !complete_.set(namespace_, is_complete)) continue;
    changed_completeness_[namespace_] = is_complete;
    save_soon(now);
  }
}

void DnsCatalog::refresh_next(Turn& turn) {
  const bool is_first = !unread_.empty();
  std::set<Key>& keys = is_first ? unread_ : outdated_;
  const auto next = keys.upper_bound(last_refreshed_);
  const Key key = std::move(keys.extract(next == keys.end() ? keys.begin() : next).value());
  if (!is_first) last_refreshed_ = key;
  Service& service = services_.at(key);
  if (service.is_watched) return;
  refresh_at_ = turn.now.instant + (is_first ? dns_first_read_interval : dns_refresh_interval);
  if (service.is_reading)
    outdated_.insert(key);
  else
    read(turn, key, service);
}

void DnsCatalog::on(Turn&, const ClientStarted& started) {
  if (!settings_.enabled) return;
  list(std::string(model::default_namespace));
  load(started.stored->dns_services);
}

// The stored copy is older by the delay of its writes, or by much more if the disk is full.
void DnsCatalog::on(Turn& turn, const DnsCopyInherited& inherited) {
  if (has_read_) return;
  has_inherited_ = true;
  ++version_;
  for (auto& [key, service] : services_) {
    service.instances.reset();
    changed_.insert(key);
  }
  for (const DnsService& row : std::exchange(complete_, {}).rows()) changed_completeness_[row.namespace_] = false;
  load(inherited.services);
  save_soon(turn.now.instant);
}

void DnsCatalog::load(const std::string& services) {
  for (DnsService& one : decode_dns_services(services)) {
    if (one.name.empty()) {
      complete_.set(one.namespace_, changed_completeness_[one.namespace_] = one.is_complete);
      list(one.namespace_);
      continue;
    }
    const Key key = key_of(one.namespace_, one.name);
    if (Service* const service = add(key)) service->instances = std::move(one.instances);
    changed_.insert(key);
    list(key.namespace_);
  }
}

void DnsCatalog::on(Turn&, const AllocChanged& changed) {
  if (!settings_.enabled) return;
  if (const AllocRunner* const runner = allocations_.find(changed.alloc_id)) list(runner->alloc().namespace_);
}

void DnsCatalog::note_change(Instant now, const Key& key) {
  changed_.insert(key);
  save_soon(now);
}

void DnsCatalog::update_standby(Turn& turn) {
  std::vector<DnsService> changes;
  for (const auto& [namespace_, is_complete] : std::exchange(changed_completeness_, {}))
    changes.push_back({namespace_, "", {}, is_complete});
  for (const Key& key : std::exchange(changed_, {})) {
    DnsService& change = changes.emplace_back(key.namespace_, key.name, std::vector<DnsInstance>{});
    if (const auto found = services_.find(key); found != services_.end() && found->second.instances)
      change.instances = *found->second.instances;
  }
  turn.out.emplace_back(world::UpdateDnsCopy{encode_dns_services(changes)});
}

void DnsCatalog::save_soon(Instant now) {
  if (store_.keeps()) save_at_ = std::min(save_at_, now + dns_save_delay);
}

void DnsCatalog::save(Turn& turn) {
  save_at_ = Instant::never();
  if (writes_.has_open()) return save_soon(turn.now.instant);
  std::vector<DnsService> all = complete_.rows();
  for (const auto& [key, service] : services_)
    if (service.instances && !service.instances->empty()) all.push_back({key.namespace_, key.name, *service.instances});
  store_.write(
      turn, writes_, store_.put_dns_services(encode_dns_services(all)), [this](Turn& next, const std::string& error) {
        if (error.empty()) return;
        next.log(world::LogLevel::warn, "failed to store services, retrying", {{"error", error}}, "client.dns");
        save_soon(next.now.instant);
      });
}

void DnsCatalog::wake(Turn& turn) {
  const Instant now = turn.now.instant;
  if (deadline() > now) return;
  while (!schedule_.empty() && schedule_.begin()->first <= now) advance(turn, Key(schedule_.begin()->second));
  if (!changed_.empty() || !changed_completeness_.empty()) update_standby(turn);
  if (save_at_ <= now) save(turn);
  if (!reads_.is_ready()) return;
  if (lists_due_ <= now) read_lists(turn);
  while (refresh_at_ <= now && !(unread_.empty() && outdated_.empty())) refresh_next(turn);
}

Instant DnsCatalog::deadline() const {
  if (!settings_.enabled) return Instant::never();
  if (!changed_.empty() || !changed_completeness_.empty()) return at_once;
  const Instant own = std::min(save_at_, schedule_.empty() ? Instant::never() : schedule_.begin()->first);
  if (!reads_.is_ready()) return own;
  return std::min({own, lists_due_, unread_.empty() && outdated_.empty() ? Instant::never() : refresh_at_});
}

}  // namespace core::client
