// The reference model: a sequential server of JSON rows. A handler states the expected response to one request in one
// state, and the row that the request changes. It takes generated IDs and indexes from the real response.
#pragma once

#include <memory>
#include <span>

#include "simulator/rules/api/history.hpp"
#include "simulator/rules/api/values.hpp"

namespace simulator::api_model {

using Row = std::shared_ptr<const json::value>;
/// Rows by "kind namespace id". A space sorts before every character of a name.
using Rows = std::map<std::string, Row, std::less<>>;

struct Expected {
  static constexpr int any_refusal = -1;
  static constexpr int not_denied = -2;

  int status = 200;
  json::value body = any_value;  // a pattern
  std::uint64_t min_index = 0;   // of the header X-Nomad-Index
  std::optional<std::string> next_token{};
};

class Attempt;
using Handler = Expected (*)(Attempt&);

/// A kind of object. Attempt::has() explains permissions.
struct Kind {
  std::string_view name;
  std::string_view id_field;
  bool has_namespace = false;
  bool has_generated_id = false;
  std::string_view listed_with = "none";  // the permission to see a row in a list
  std::string_view not_in_lists{};        // fields
  std::string_view optional_fields{};     // which a write clears by omitting them
  std::string_view topic{};               // of its events
  std::string_view event_permission = "management";
  int missing_on_delete = 404;                     // the status
  void (*show)(Attempt&, json::value&) = nullptr;  // adapts a row to the caller
};

struct Route {
  enum class Effect {
    read,
    local_read,       // answered by the agent that was asked
    write,            // the response has the index of the write
    unindexed_write,  // takes several log entries
  };

  std::string_view pattern;  // "GET /v1/job/*/scale"
  std::string_view kind;
  std::string_view permission;
  Handler handler;
  Effect effect = Effect::read;
};

/// An exchange, parsed.
struct Call {
  Call(const History& all, const Exchange& one);

  const History& history;
  const Exchange& exchange;
  const Route* route = nullptr;  // null if the reference model has none
  std::string request;           // the method and the path
  std::string id;                // what '*' matched
  std::string namespace_;
  std::multimap<std::string, std::string, std::less<>> query;
  json::value body;
  json::value response;
  std::uint64_t index = 0;  // 0: unknown

  std::string parameter(std::string_view name) const;
  /// Sets `id` if the request matches a route's pattern.
  bool match(std::string_view pattern);
  bool is_restore() const { return route->pattern == "PUT /v1/operator/snapshot"; }
  bool succeeded() const { return exchange.status == 200 || exchange.status == 204; }
};

/// Returns the row with the longest pattern that matches the call, or null, and sets the call's ID.
template <class Entry>
const Entry* entry_for(std::span<const Entry> table, Call& call, const Entry* out = nullptr) {
  for (const Entry& entry : table)
    if ((out == nullptr || entry.pattern.size() > out->pattern.size()) && call.match(entry.pattern)) out = &entry;
  return out;
}

/// How the real response differs from the expected one, or "".
std::string mismatch_of(const Expected& expected, const Call& call);

/// The model's result for one call in one state.
///
/// A server authorises a write and checks its references to other objects before it commits the write. Those checks
/// are guards: they must pass at some moment of the request, and always pass in the phase `commit`.
class Attempt {
 public:
  enum class Phase { check, commit };
  struct Change {
    std::string key;
    Row row;  // null: deleted
  };

  Attempt(const Call& of, const Rows& rows, Phase phase);
  std::string mismatch() const { return mismatch_of(expected, call); }

  const Call& call;
  Expected expected;
  std::optional<Change> change;
  std::string event_type;  // of the event that the change must cause
  bool passed_guards = true;
  std::vector<std::string> inputs;  // prefixes of the keys that the result depends on
  std::string subject;              // the prefix of the keys that a blocking query watches

  // For handlers.

  const Kind& kind() const;
  std::string key_of(std::string_view id) const;
  /// Null if there is no such row.
  const json::value& find(const std::string& key);
  const json::value& stored() { return find(subject = key_of(call.id)); }
  std::vector<Row> scan(const std::string& prefix);
  void put(std::string_view id, json::value row);
  void erase() { change = Change{key_of(call.id), nullptr}; }
  /// The index of this write, as a pattern.
  json::value index() const;
  /// Compares a check-and-set index. If the stored index is unknown, it believes `accepted`.
  static bool is_current(const json::value& stored_index, std::uint64_t given, bool accepted);
  bool guard(bool condition);

  /// A permission is "none", "token", "management", "own:KIND", or "SCOPE:CAPABILITY" with the scopes of a policy.
  /// Several, separated by spaces, are all required.
  bool has(std::string_view permissions, std::string_view namespace_, std::string_view id);
  bool has(std::string_view permissions) { return has(permissions, call.namespace_, call.id); }
  /// The caller's token; null if it is anonymous or unknown.
  const json::value& token();
  /// The earliest and the latest time at which that token expires.
  std::pair<Instant, Instant> expiry();

 private:
  Expected serve();
  bool is_authenticated();
  std::vector<std::string> policy_names();
  bool has_one(std::string_view permission, std::string_view namespace_, std::string_view id);

  const Rows& rows_;
  Phase phase_;
  const json::value* token_ = nullptr;
};

Rows initial_rows(const History& history);
std::span<const Kind> kinds();
const Kind& kind_named(std::string_view name);

// Handlers for any kind.
Expected read_object(Attempt& attempt);
Expected list_objects(Attempt& attempt);
Expected search_objects(Attempt& attempt);
Expected search_names(Attempt& attempt);
Expected delete_object(Attempt& attempt);
/// Stores `row` with its indexes, and returns it.
json::value store_object(Attempt& attempt, json::value row);
/// A guard: whether the scheduler's configuration lets the caller create a job.
bool accepts_jobs(Attempt& attempt);

std::span<const Route> object_routes();
std::span<const Route> variable_routes();
std::span<const Route> job_routes();
std::span<const Route> probe_routes();
Expected open_stream(Attempt& attempt);
Expected log_in(Attempt& attempt);

/// What a fuzzy search can find.
struct Named {
  std::string name;
  std::vector<std::string> scope;
};
Expected fuzzy_matches(const Call& call, const std::map<std::string, std::vector<Named>>& by_context);

/// The writes that servers make by themselves, as exchanges with the method INTERNAL. Each may happen after `sent`, and
/// must have happened at `answered`.
std::deque<Exchange> lock_expiries(const std::deque<Call>& calls);

}  // namespace simulator::api_model
