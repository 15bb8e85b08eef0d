// This client's copy of the serving instances.
//
// A service in use is watched with a blocking query. Any other service is read when it is asked for. All services are
// also read slowly in the background and stored on disk, but that copy is used only if the servers do not respond. The
// standby gets each change at once, and hands its copy to the next agent, so a restart loses nothing on a full disk.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/client/dns/copy.hpp"
#include "core/client/dns/reads.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/store.hpp"

namespace core::client {

class DnsCatalog {
 public:
  DnsCatalog(const Config& config, Calls& calls, const Store& store, const Allocations& allocations, DnsReads& reads)
      : settings_(config.dns), store_(store), allocations_(allocations), reads_(reads), writes_(calls) {}

  struct Found {
    std::vector<const DnsInstance*> instances;  // valid until the next call
    bool is_known = false;
    bool is_stale = false;
    Instant wait_until;  // if it is in the future, a current result may arrive by then
  };
  /// Looks a service up, ignoring case, and starts to read it unless the copy is current.
  Found find(Instant now, const std::string& namespace_, const std::string& name);
  /// Until release(), the service is watched even if nobody asks for it, and each read of it emits ServiceRead. Call
  /// find() afterwards.
  void keep(const std::string& namespace_, const std::string& name) {
    kept_.insert(folded_dns_service(namespace_, name));
  }
  void release(const std::string& namespace_, const std::string& name) {
    kept_.erase(folded_dns_service(namespace_, name));
  }
  /// Increases whenever a read of a service has ended.
  std::uint64_t version() const { return version_; }
  std::size_t size() const { return services_.size(); }
  std::size_t watches() const { return watches_; }

  using Hooks = parts::Hooks<parts::Timer, ClientStarted, DnsCopyInherited, AllocChanged>;
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const DnsCopyInherited& inherited);
  void on(Turn& turn, const AllocChanged& changed);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Key {
    std::string folded;  // in lower case, so that all spellings of a name are adjacent
    std::string namespace_;
    std::string name;
    friend auto operator<=>(const Key&, const Key&) = default;
  };
  struct Service {
    std::optional<std::vector<DnsInstance>> instances;
    std::uint64_t index = 0;            // of the watch; 0 if the next read must not block
    Instant current_until;              // never() while a watch works
    std::optional<Instant> asked_at;    // by the last query
    std::optional<Instant> wait_until;  // set while a query needs a read; in the past once that has failed
    Instant due = Instant::never();     // its place in `schedule_`
    bool is_reading = false;
    bool is_watched = false;
    bool is_listed = false;
    bool has_last_known = false;  // an instance is named only because nothing has replaced it
  };
  struct List {
    std::uint64_t index = 0;
    Instant due;
    bool was_read = false;
    bool has_every_name = false;  // the last result is in `services_`, and no limit has cut it
  };

  static Key key_of(const std::string& namespace_, const std::string& name);
  Service* add(const Key& key);
  void remove(const Key& key);
  void schedule(const Key& key, Service& service, Instant due);
  void set_watched(Service& service, bool is_watched);
  void advance(Turn& turn, const Key& key);
  void read(Turn& turn, const Key& key, Service& service);
  void take(Turn& turn, const Key& key, const std::optional<DnsReads::Result>& result);
  void list(const std::string& namespace_);
  void read_lists(Turn& turn);
  std::size_t take_list(Turn& turn, const std::string& namespace_, const boost::json::array& rows);
  void note_completeness(Instant now);
  void refresh_next(Turn& turn);
  void load(const std::string& services);
  void note_change(Instant now, const Key& key);
  void update_standby(Turn& turn);
  void save_soon(Instant now);
  void save(Turn& turn);

  const DnsSettings& settings_;
  const Store& store_;
  const Allocations& allocations_;
  DnsReads& reads_;
  Calls::Owner writes_;
  std::map<Key, Service> services_;
  std::set<std::pair<Instant, Key>> schedule_;
  std::set<std::string> kept_;         // by folded name
  std::set<Key> guessed_;              // asked for, but neither listed nor found yet
  std::map<std::string, List> lists_;  // by namespace, or "*" without ACLs
  Instant lists_due_ = Instant::never();
  std::set<Key> unread_;    // listed, and waiting for their first background read
  std::set<Key> outdated_;  // may have changed since their last read
  std::set<Key> changed_;   // the standby does not have their instances yet
  CompleteNamespaces complete_;
  std::map<std::string, bool> changed_completeness_;  // the standby does not have it yet
  bool has_read_ = false;                             // the servers have answered a read of a service
  bool has_inherited_ = false;
  Key last_refreshed_;
  Instant refresh_at_;
  Instant save_at_ = Instant::never();
  std::size_t watches_ = 0;
  std::uint64_t version_ = 0;
};

}  // namespace core::client
