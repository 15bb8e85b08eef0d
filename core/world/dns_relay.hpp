// Chooses the server for each forwarded DNS query. The client uses it, and so does the process that stands in for it.
//
// Resolvers differ: glibc and Go ask one server after the other, and musl asks all at once. So the task's resolver
// keeps its own pace. Its resolv.conf names the client once for each upstream server, and a repeated query goes to the
// server after the one that is still being waited for. Nothing is remembered once a query has ended.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/world/dns.hpp"

namespace core::world {

/// Looks the sender of a query up in a map by mark, or returns null. A mark is the ID of an allocation with a listener
/// of its own, an IP address, or a slash and the name of a cgroup.
template <class Map>
const typename Map::mapped_type* find_dns_sender(const Map& senders, const DnsQueried& query) {
  const auto find = [&](const std::string& mark) {
    const auto found = senders.find(mark);
    return found == senders.end() ? nullptr : &found->second;
  };
  if (!query.alloc_id.empty()) return find(query.alloc_id);
  if (!query.is_local) return find(query.from.ip_text());
  // The outermost match counts, because a task can choose the names of the cgroups inside its own.
  constexpr std::string_view unit_suffix = ".scope";
  for (std::string_view path = query.cgroup; !path.empty();) {
    std::string_view name = path.substr(0, path.find('/', 1));
    path.remove_prefix(name.size());
    if (name.ends_with(unit_suffix)) name.remove_suffix(unit_suffix.size());
    if (const auto* const found = find(std::string(name))) return found;
  }
  return nullptr;
}

class DnsRelay {
 public:
  static constexpr std::size_t max_queries = 1024;  // each needs a socket
  static constexpr std::size_t max_queries_of_alloc = 256;

  /// What to do next. The caller gives `forward` a token, and reports its result to forwarded().
  struct Next {
    std::optional<ForwardDns> forward{};
    std::vector<AnswerDns> answers{};
    std::string error{};  // set if the query has failed
  };

  /// `alloc_id` is empty if the sender is not a task.
  Next start(Instant now, const DnsQueried& query, const std::string& alloc_id, DnsUpstream upstream);
  /// Does nothing for a query that has ended.
  Next forwarded(Instant now, DnsQueryId query, const DnsForwarded& result);
  bool is_idle() const { return open_.empty(); }

 private:
  using Questions = std::multimap<std::string, DnsQueryId>;
  struct Open {
    std::string alloc_id;
    Address from;
    std::uint16_t message_id = 0;
    DnsUpstream upstream;
    std::size_t first = 0;    // the server that the order starts with
    std::size_t attempt = 0;  // the place in that order of the server that is being asked
    Instant asked_at{};
    bool awaits_repeat = true;  // a later query with another ID may be its sender's next attempt
    Questions::iterator question{};
  };

  static Next ask(Instant now, DnsQueryId query, Open& open);
  void close(DnsQueryId query);

  std::map<DnsQueryId, Open> open_;
  Questions questions_;                        // by allocation, type and name; oldest first
  std::map<std::string, std::size_t> counts_;  // by allocation ID
  std::size_t rotation_ = 0;
};

}  // namespace core::world
