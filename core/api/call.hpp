// One request on its way to an outcome, and what every route does with it. The folder's own.
#pragma once

#include <concepts>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "core/api/api.hpp"
#include "core/api/costs.hpp"
#include "core/api/limits.hpp"
#include "core/api/page.hpp"
#include "core/api/query.hpp"
#include "core/describe/hash.hpp"
#include "core/model/evaluation.hpp"

namespace core::api {

struct Call {
  const View& view;
  const Request& request;
  const Query& query;
  std::string id;  // what stands for ":id" in the path
  Now now;
  Instant first_asked;
  bool timed_out;
  Rng& rng;
  /// Work that grows with the request or with the state is paid from it, and stops when it is used up (costs.hpp).
  base::Budget& budget;
  // Of a blocking query: answer only when there is something newer than `min_index`.
  std::uint64_t min_index = 0;
  Duration wait = default_wait;
  Identity identity{};
  /// What the route asks for in the namespaces that it shows.
  acl::NamespaceCapability shows = "read-job";
  /// The caller may see the namespace that the query names without that: it is a task, or a task's client.
  bool sees_own_namespace = false;
  std::string body_namespace{};  // counts where the query names none
  /// Of watchers that are served together: the answer that the first of them has made. read() fills and uses it.
  std::optional<Answer>* shared_answer = nullptr;

  /// Only in routes that the router lets through on a server.
  const state::State& state() const { return *view.state(); }
  std::string namespace_() const {
    return body_namespace.empty() || !query.get("namespace").empty() ? query.namespace_or_default() : body_namespace;
  }
  /// In the namespace "*": in any of them.
  bool may(acl::NamespaceCapability what, std::string_view namespace_) const {
    return identity.rights->in_namespace(namespace_).may(what);
  }
  /// Whether the caller may see the rows of this namespace in a list.
  bool may_see(std::string_view namespace_) const;
  /// The same, and the request asks for them.
  bool is_listed(std::string_view namespace_) const;
};

struct NextStep {
  std::function<Outcome(Call&, const std::expected<std::string, std::string>& result)> run;
};

boost::json::value hash_json(std::uint64_t hash);
/// JSON text; with four blanks a level when `pretty`, as Nomad indents. It is valid UTF-8, whatever names of files or
/// words of programs the value holds.
std::string json_text(const boost::json::value& value, bool pretty);
Answer json_answer(const boost::json::value& value, bool pretty, std::uint16_t status = 200);
Answer json_answer(const Call& call, const boost::json::value& value, std::uint16_t status = 200);
/// Written straight from a row of the state.
Answer row_answer(const Call& call, describe::JsonView row);
/// The answer to a write that was carried out at `index`.
Answer written(boost::json::object body, std::uint64_t index, bool pretty);

/// X-Nomad-Index (at least 1: a query with index 0 does not block), X-Nomad-KnownLeader, X-Nomad-LastContact.
void add_query_headers(const Call& call, std::uint64_t index, Answer& answer);
bool knows_leader(const View& view);
std::int64_t last_contact_ms(const View& view);

/// The answer to whoever may not.
Answer permission_denied();
/// The same, with what the caller lacks: "node:read", or "read-job" and a namespace that the caller has named.
Answer denied_without(std::string_view capability, std::string_view namespace_ = "*");
/// An ID that nobody can guess, whatever else this agent has told.
std::string new_secret(Call& call);
bool is_uuid(std::string_view text);
/// Of what operators describe: policies, roles, node pools and so on.
inline constexpr std::size_t longest_description = 256;
/// Letters, digits and hyphens: of policies, roles, auth methods and namespaces.
bool is_plain_name(std::string_view name);

using WriteAnswer = std::function<Answer(std::uint64_t, const state::Applied&, const state::State&)>;
/// The answer to a write that has nothing to tell but its index.
WriteAnswer done();
/// A row as PutRows and DeleteRows have it: row_entry<state::AclPolicyRecord>(policy).
template <class Record, class Value>
state::SnapshotEntry row_entry(Value value) {
  return {Record{std::make_shared<const Value>(std::move(value))}};
}
/// Of a table that was never written to it is 1, so that a blocking query can wait for its first row.
std::uint64_t index_of(const Call& call, state::Table table);
/// Another for another content, whenever it was written. Those who copy rows from region to region compare it.
template <class Row>
boost::json::value content_hash(Row row) {
  row.create_index = row.modify_index = 0;
  return hash_json(describe::hash_of(row));
}

/// A read of state whose result last changed at `index`: made now, or waited for until a row of `on` changes.
Outcome read(const Call& call, std::uint64_t index, std::vector<state::Touched> on,
             const std::function<Answer()>& make);
/// The same for the lists of allocations and evaluations that have index 0 until the first one is stored. Nomad's
/// client library is tested for that. All other reads have at least index 1.
Outcome read_from_zero(const Call& call, std::uint64_t index, std::vector<state::Touched> on,
                       const std::function<Answer()>& make);
/// The same key as a prefix, as the agent understands it.
state::Touched prefix(state::Touched touched);
state::Touched everything(state::Table table);

/// What `filter` says; nothing where it is not given.
std::expected<std::optional<RowFilter>, Answer> filter_of(const Call& call);

/// The body as a JSON object; an empty body is an empty object where `may_be_empty`. It lies in `storage`.
std::expected<boost::json::object, Answer> body_object(const Request& request, bool may_be_empty = false,
                                                       boost::json::storage_ptr storage = {});
/// Makes the body's "Namespace" the call's, unless the query names one. The answer refuses one that is no string.
std::optional<Answer> take_namespace(Call& call, const boost::json::object& body);
/// The index that `?cas=` names: the write is refused unless the stored one is this. Nothing: it is not asked for.
std::expected<std::optional<std::uint64_t>, Answer> enforced_by_query(const Call& call);
/// A member of an object, its name in any case, as Go's decoder takes it; null when there is none.
const boost::json::value* member(const boost::json::object& object, std::string_view name);
/// Members of the kinds one hopes for; an error names the member.
std::expected<std::string, Answer> text_member(const boost::json::object& object, std::string_view name);
std::expected<bool, Answer> bool_member(const boost::json::object& object, std::string_view name);
std::expected<std::int64_t, Answer> number_member(const boost::json::object& object, std::string_view name);

/// An id, or the beginning of one, as UUIDs are stored: in lower case, with hyphens in their places. What can be no
/// UUID stays as it is.
std::string stored_id(std::string_view given);
/// The `prefix` of a list of what has UUIDs.
inline std::string id_prefix(const Call& call) { return stored_id(call.query.get("prefix")); }
/// The error for an id that is no UUID and names nothing: "node lookup failed: index error: ...".
std::optional<Answer> bad_uuid(std::string_view what, std::string_view id);

/// Who has to be asked about this node, by its whole id; "" is this agent's own. Nothing: this agent.
std::optional<Outcome> other_node(const Call& call, const std::string& node_id);
/// Who has to be asked about what an allocation has on its client; nothing: this agent.
std::optional<Outcome> other_client(const Call& call);

/// A new evaluation, pending, with an id of its own.
model::Evaluation new_eval(Call& call, const model::Job& job, model::EvalTrigger trigger);

}  // namespace core::api
