#include "core/api/call.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/stream_parser.hpp>

#include "core/base/base64.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace json = boost::json;
namespace {

constexpr int jitter_fraction = 16;
constexpr std::size_t copied_bytes_a_step = 12;  // with what it costs to send them
constexpr std::size_t uuid_length = 36;
constexpr std::size_t uuid_digits = 32;

// Spreads out those who wait for the same thing. The same request draws the same, however often it is asked again.
Duration jitter(const Call& call) {
  std::uint64_t hash = 0xcbf29ce484222325u;  // FNV-1a
  const auto mix = [&](std::string_view text) {
    for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3u;
  };
  mix(call.view.node_name());
  mix(call.request.target);
  Rng rng(hash ^ static_cast<std::uint64_t>(call.first_asked.ns));
  const Duration most = call.wait / jitter_fraction;
  return most > Duration{} ? rng.between(Duration{}, most) : Duration{};
}

Answer bad_json(std::string_view body, std::size_t at, const std::string& why) {
  const std::string_view before = body.substr(0, std::min(at, body.size()));
  const auto line = 1 + std::count(before.begin(), before.end(), '\n');
  const auto newline = before.rfind('\n');
  const std::size_t column = newline == std::string_view::npos ? before.size() + 1 : before.size() - newline;
  return failure(400, fmt::format("invalid JSON at line {}, column {}: {}", line, column, why));
}

Answer wrong_member(std::string_view name, std::string_view wanted) {
  return failure(400, fmt::format("{}: expected {}", name, wanted));
}

}  // namespace

const jobspec::VaultClusters& View::vaults() const {
  static const jobspec::VaultClusters none;
  return none;
}

const jobspec::ConsulIdentities& View::consul_identities() const {
  static const jobspec::ConsulIdentities none;
  return none;
}

const AclSettings& View::acl() const {
  static const AclSettings off;
  return off;
}

bool Call::may_see(std::string_view in) const {
  return may(shows, in) || (sees_own_namespace && (identity.workload || in == namespace_()));
}

bool Call::is_listed(std::string_view in) const {
  const std::string wanted = namespace_();
  return spend_on_row(budget) && (wanted == "*" || in == wanted) && may_see(in);
}

std::optional<Answer> take_namespace(Call& call, const json::object& body) {
  auto named = text_member(body, "Namespace");
  if (!named) return std::move(named.error());
  call.body_namespace = named->empty() ? std::string(model::default_namespace) : std::move(*named);
  return std::nullopt;
}

Answer permission_denied() { return failure(403, "Permission denied"); }

Answer denied_without(std::string_view capability, std::string_view namespace_) {
  Answer out = permission_denied();
  out.body.append(": this request needs ").append(capability);
  if (namespace_ != "*") out.body.append(" in namespace \"").append(namespace_).append("\"");
  return out;
}

std::string new_secret(Call& call) { return call.view.new_secret(call.rng.uuid()); }

bool is_uuid(std::string_view text) {
  if (text.size() != uuid_length) return false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    const bool wants_hyphen = at == 8 || at == 13 || at == 18 || at == 23;
    const bool is_digit = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
    if (wants_hyphen ? c != '-' : !is_digit) return false;
  }
  return true;
}

bool is_plain_name(std::string_view name) {
  constexpr std::size_t longest = 128;
  return !name.empty() && name.size() <= longest && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
  });
}

WriteAnswer done() {
  return [](std::uint64_t index, const state::Applied& applied, const state::State&) {
    if (!applied.error.empty()) return failure(500, applied.error);
    return Answer{200, {{"X-Nomad-Index", std::to_string(index)}}, ""};
  };
}

std::uint64_t index_of(const Call& call, state::Table table) {
  return std::max<std::uint64_t>(1, call.state().table_index(table));
}

json::value hash_json(std::uint64_t hash) {
  std::string bytes;
  for (int shift = 0; shift < 64; shift += 8) bytes.push_back(static_cast<char>(hash >> shift));
  return json::string(base::to_base64(bytes));
}

Answer failure(std::uint16_t status, std::string text) {
  return {status, {{"Content-Type", "text/plain; charset=utf-8"}}, std::move(text)};
}

std::string json_text(const json::value& value, bool pretty) {
  describe::JsonWriter writer(pretty);
  writer.write(describe::view_of(value));
  return writer.finish();
}

Answer json_answer(const json::value& value, bool pretty, std::uint16_t status) {
  return {status, {{"Content-Type", "application/json"}}, json_text(value, pretty)};
}

Answer json_answer(const Call& call, const json::value& value, std::uint16_t status) {
  if (!spend_on_json(call.budget, value, true)) return over_budget(call.budget);
  return json_answer(value, call.query.pretty(), status);
}

Answer row_answer(const Call& call, describe::JsonView row) {
  describe::JsonWriter writer(call.query.pretty(), call.view.state());
  writer.write(row);
  if (!spend_on_text(call.budget, writer.size())) return over_budget(call.budget);
  return {200, {{"Content-Type", "application/json"}}, writer.finish()};
}

Answer written(json::object body, std::uint64_t index, bool pretty) {
  body["Index"] = index;
  body["LastContact"] = 0;
  body["KnownLeader"] = true;
  body["NextToken"] = "";
  Answer out = json_answer(body, pretty);
  out.headers["X-Nomad-Index"] = std::to_string(index);
  return out;
}

bool knows_leader(const View& view) { return view.is_leader() || !view.leader_address().empty(); }

std::int64_t last_contact_ms(const View& view) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(view.last_contact()).count();
}

void add_query_headers(const Call& call, std::uint64_t index, Answer& answer) {
  answer.headers["X-Nomad-Index"] = std::to_string(std::max<std::uint64_t>(1, index));
  answer.headers["X-Nomad-KnownLeader"] = knows_leader(call.view) ? "true" : "false";
  answer.headers["X-Nomad-LastContact"] = std::to_string(last_contact_ms(call.view));
}

state::Touched prefix(state::Touched touched) {
  touched.key += '*';
  return touched;
}

state::Touched everything(state::Table table) { return prefix(state::watch::all(table)); }

Outcome read(const Call& call, std::uint64_t index, std::vector<state::Touched> on,
             const std::function<Answer()>& make) {
  if (call.min_index > 0 && index <= call.min_index && !call.timed_out) {
    const Instant until = call.first_asked + call.wait + jitter(call);
    if (call.now.instant < until) return Wait{std::move(on), until};
  }
  std::optional<Answer>* const shared = call.shared_answer;
  if (shared != nullptr && *shared) {
    call.budget.spend((*shared)->body.size() / copied_bytes_a_step, (*shared)->body.size());
    return **shared;
  }
  Answer out = make();
  add_query_headers(call, index, out);
  if (shared != nullptr && !call.budget.is_used_up()) *shared = out;
  return out;
}

Outcome read_from_zero(const Call& call, std::uint64_t index, std::vector<state::Touched> on,
                       const std::function<Answer()>& make) {
  Outcome out = read(call, index, std::move(on), make);
  if (auto* const answer = base::get_if<Answer>(&out); answer != nullptr && index == 0)
    answer->headers["X-Nomad-Index"] = "0";
  return out;
}

std::expected<std::optional<std::uint64_t>, Answer> enforced_by_query(const Call& call) {
  if (!call.query.has("cas")) return std::nullopt;
  const auto index = call.query.number("cas", 0);
  if (index && !call.query.get("cas").empty()) return *index;
  return std::unexpected(
      failure(400, fmt::format("Error parsing cas value: found \"{}\", expected an index", call.query.get("cas"))));
}

std::expected<json::object, Answer> body_object(const Request& request, bool may_be_empty, json::storage_ptr storage) {
  const std::string& body = request.body;
  if (body.find_first_not_of(" \t\r\n") == std::string::npos) {
    if (may_be_empty) return json::object{};
    return std::unexpected(failure(400, "EOF"));
  }
  json::parse_options options;
  options.max_depth = max_body_depth;
  unsigned char stack[8192];  // values wait here until their object is complete
  json::stream_parser parser({}, options, stack);
  parser.reset(std::move(storage));
  boost::system::error_code error;
  // What follows the first value is not read, as Go's decoder leaves it.
  const std::size_t taken = parser.write_some(body, error);
  if (error == json::error::too_deep)
    return std::unexpected(
        bad_json(body, taken, fmt::format("nested too deeply, the limit is {} levels", max_body_depth)));
  if (error) return std::unexpected(bad_json(body, taken, error.message()));
  parser.finish(error);
  if (error) return std::unexpected(failure(400, "unexpected EOF"));
  json::value value = parser.release();
  if (value.is_null()) return json::object{};
  if (!value.is_object()) return std::unexpected(failure(400, "request body must be a JSON object"));
  return std::move(value.get_object());
}

const json::value* member(const json::object& object, std::string_view name) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  for (const auto& [key, value] : object) {
    if (key.size() != name.size()) continue;
    if (std::equal(key.begin(), key.end(), name.begin(), [&](char a, char b) { return lower(a) == lower(b); }))
      return value.is_null() ? nullptr : &value;
  }
  return nullptr;
}

std::expected<std::string, Answer> text_member(const json::object& object, std::string_view name) {
  const json::value* value = member(object, name);
  if (value == nullptr) return std::string{};
  if (!value->is_string()) return std::unexpected(wrong_member(name, "a string"));
  return std::string(value->get_string());
}

std::expected<bool, Answer> bool_member(const json::object& object, std::string_view name) {
  const json::value* value = member(object, name);
  if (value == nullptr) return false;
  if (!value->is_bool()) return std::unexpected(wrong_member(name, "true or false"));
  return value->get_bool();
}

std::expected<std::int64_t, Answer> number_member(const json::object& object, std::string_view name) {
  const json::value* value = member(object, name);
  if (value == nullptr) return 0;
  if (!value->is_int64()) return std::unexpected(wrong_member(name, "a whole number"));
  return value->get_int64();
}

std::string stored_id(std::string_view given) {
  std::string out;
  std::size_t digits = 0;
  for (const char c : given) {
    if (c == '-') continue;
    const char digit = c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c;
    const bool is_hex = (digit >= '0' && digit <= '9') || (digit >= 'a' && digit <= 'f');
    if (!is_hex || digits == uuid_digits) return std::string(given);
    if (digits == 8 || digits == 12 || digits == 16 || digits == 20) out += '-';
    out += digit;
    ++digits;
  }
  return out;
}

std::optional<Answer> bad_uuid(std::string_view what, std::string_view id) {
  if (id.size() == uuid_length) return std::nullopt;
  return failure(500, fmt::format("{} lookup failed: index error: UUID must be 36 characters", what));
}

std::optional<Outcome> other_node(const Call& call, const std::string& node_id) {
  const std::string wanted = stored_id(node_id);
  const model::Node* const node = call.view.node();
  if (node == nullptr && wanted.empty()) return failure(400, "No local Node and node_id not provided");
  if (wanted.empty() || (node != nullptr && node->id == wanted)) return std::nullopt;
  const state::State* const state = call.view.state();
  if (state == nullptr) return call.request.forwarded ? Outcome(failure(404, "Unknown node " + wanted)) : ToLeader{};
  if (state->node(wanted) == nullptr) return failure(404, "Unknown node " + wanted);
  return ToNode{wanted};
}

std::optional<Outcome> other_client(const Call& call) {
  const state::State* const state = call.view.state();
  const model::Node* const node = call.view.node();
  if (state == nullptr) {
    // A client needs no server for its own allocation. A server forwards only to the client that has the allocation.
    if (call.view.alloc(call.id) != nullptr || call.request.forwarded) return std::nullopt;
    return ToLeader{};
  }
  const auto alloc = state->alloc(call.id);
  if (alloc == nullptr) {
    // A follower may not have heard of it yet; nor may this server of an allocation its own client runs.
    if (call.request.forwarded && node != nullptr) return std::nullopt;
    if (!call.view.is_leader() && !call.request.forwarded) return ToLeader{};
    return failure(404, fmt::format("Unknown allocation \"{}\"", call.id));
  }
  if (node != nullptr && node->id == alloc->node_id) return std::nullopt;
  if (state->node(alloc->node_id) == nullptr) return failure(404, "Unknown node " + alloc->node_id);
  return ToNode{alloc->node_id};
}

model::Evaluation new_eval(Call& call, const model::Job& job, model::EvalTrigger trigger) {
  return server::evaluation_of(job, trigger, call.now, call.rng);
}

std::expected<std::optional<RowFilter>, Answer> filter_of(const Call& call) {
  const std::string text = call.query.get("filter");
  if (text.empty()) return std::nullopt;
  auto filter = RowFilter::parse(text, call.budget);
  if (!filter) return std::unexpected(failure(400, "failed to read filter expression: " + filter.error()));
  return std::move(*filter);
}

}  // namespace core::api
