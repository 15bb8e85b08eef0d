// Which handler answers a path and a method, and what must be so before it is asked.
#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/api/acl/audit_facts.hpp"
#include "core/api/acl/author.hpp"
#include "core/api/admission.hpp"
#include "core/api/catalogue.hpp"
#include "core/api/cross_site.hpp"
#include "core/api/namespaces/authority.hpp"
#include "core/api/operator/archive_route.hpp"
#include "core/api/route.hpp"
#include "core/api/routes.hpp"
#include "core/describe/text.hpp"
#include "core/server/requests/row_limits.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_shared_body_bytes = 16 << 10;

/// What stands for ":id" or ":uuid" in a path that fits; nothing for one that does not. In a path with two such it is
/// all from the first to the end of the second.
std::optional<std::string> id_in(const Route& route, const Query& query) {
  const std::string_view path = query.path();
  const auto colon = route.path.find(':');
  if (colon == std::string_view::npos) return path == route.path ? std::optional<std::string>("") : std::nullopt;
  const std::string_view before = route.path.substr(0, colon);
  const bool is_uuid = route.path.substr(colon).starts_with(":uuid");
  std::string_view after = route.path.substr(colon + (is_uuid ? 5 : 3));
  std::string_view between;
  if (const auto second = after.find(':'); second != std::string_view::npos) {
    between = after.substr(0, second);
    after = after.substr(after.find('/', second));
  }
  if (path.size() <= before.size() + after.size()) return std::nullopt;
  if (!path.starts_with(before) || !query.ends_with(after)) return std::nullopt;
  const std::string_view id = path.substr(before.size(), path.size() - before.size() - after.size());
  if (id.find(between, between.empty() ? 0 : 1) == std::string_view::npos) return std::nullopt;
  return is_uuid ? stored_id(id) : std::string(id);
}

const MissingRoute* missing_at(const Query& query) {
  const std::string_view path = query.path();
  const auto fits = [&](const MissingRoute& one) {
    if (!path.starts_with(one.before)) return false;
    return one.after.empty() || (query.ends_with(one.after) && path.size() > one.before.size() + one.after.size());
  };
  const auto found = std::ranges::find_if(missing_routes(), fits);
  return found == missing_routes().end() ? nullptr : &*found;
}

std::optional<Method> method_of(std::string_view name) {
  if (name == "GET") return Method::get;
  if (name == "PUT" || name == "POST") return Method::put;
  if (name == "DELETE") return Method::del;
  return std::nullopt;
}

struct Found {
  const Route* route = nullptr;  // null: the path is known, and not with this method
  std::string id;
};

std::optional<Found> find(const Query& query, std::string_view method_name) {
  const auto method = method_of(method_name);
  const auto rows = routes();
  // Most rows differ from the path in the letter after "/v1/", which is cheaper to see than what id_in() does.
  constexpr std::size_t family = 4;
  const std::string_view path = query.path();
  const bool has_family = path.size() > family && path.starts_with("/v1/");
  for (auto row = rows.begin(); row != rows.end(); ++row) {
    if (has_family && row->path.size() > family && row->path[family] != path[family]) continue;
    auto id = id_in(*row, query);
    if (!id) continue;
    const auto fits = std::find_if(
        row, rows.end(), [&](const Route& other) { return other.path == row->path && other.method == method; });
    return Found{fits == rows.end() ? nullptr : &*fits, std::move(*id)};
  }
  return std::nullopt;
}

// What a blocking query asks for (http-api.md §1). Nothing: it is as it should be.
std::optional<Answer> read_blocking(Call& call) {
  if (const std::string wait = call.query.get("wait"); !wait.empty()) {
    const auto duration = describe::parse_duration(wait);
    if (!duration || *duration < Duration{}) return failure(400, "Invalid wait time");
    call.wait = *duration == Duration{} ? default_wait : std::min(*duration, longest_wait);
  }
  const auto index = call.query.number("index", 0);
  if (!index) return failure(400, "Invalid index");
  call.min_index = *index;
  return std::nullopt;
}

// Where the request has to go before it can be answered; nothing: here.
std::optional<Outcome> elsewhere(const Call& call, By by) {
  if (by == By::agent) return std::nullopt;
  std::string region = call.query.get("region");
  const std::string authority = authoritative_region(call.view);
  if (by == By::authority && !authority.empty()) region = authority;
  if (!region.empty() && region != call.view.region()) return ToRegion{region};
  if (by == By::region) return std::nullopt;
  if (!call.view.is_server() || call.view.state() == nullptr) return ToLeader{};
  if (by == By::authority_if_global && !authority.empty() && is_about_global_token(call)) return ToRegion{authority};
  if (by == By::follower && call.query.flag("consistent")) {
    if (call.request.verified) return std::nullopt;
    return call.view.is_raft_leader() ? Outcome{VerifyLeader{}} : Outcome{ToLeader{}};
  }
  if (by == By::server) return std::nullopt;
  if (by == By::follower && call.query.flag("stale")) return std::nullopt;
  // A leader that was cut off does not know yet that another was elected, so it asks a quorum before it reads.
  // A deletion reads too, because it may succeed without a write if it finds nothing to delete.
  const bool reads =
      by == By::follower || (call.request.method == "DELETE" && call.query.path().starts_with("/v1/job/"));
  if (call.view.is_leader() && reads && !call.request.verified && !call.view.holds_lease()) return VerifyLeader{};
  if (call.view.is_leader()) return std::nullopt;
  return ToLeader{};
}

// A task's socket is there for whoever finds it, and tasks need not be trusted: so a token is asked for on every route,
// and without ACLs, too. Nothing: the caller is known.
std::optional<Outcome> unknown_to_task_api(const View& view, const Request& request) {
  const std::string secret = secret_of(request);
  if (secret.empty()) return failure(401, "Unauthorized");
  const auto identity = view.identity(secret);
  if (!identity) return AskIdentity{secret};
  return identity->has_value() ? std::nullopt : std::optional<Outcome>(failure(403, "Forbidden"));
}

// Tools recognise a refused token by Nomad's words, "Permission denied". The reason after them is for people.
Answer unknown_caller(const std::string& reason) {
  Answer denied = permission_denied();
  if (reason != denied.body) denied.body += ": " + reason;
  return denied;
}

// A client does not know the namespace of another client's allocation. Servers skip the origin check for forwarded
// requests, so a cross-site request stays here.
bool server_decides(const Call& call, const needs::InNamespace& needs) {
  return needs.of == Of::the_allocation && call.view.state() == nullptr && !call.request.forwarded &&
         call.view.alloc(call.id) == nullptr && call.may(needs.capability, "*") &&
         !is_cross_site(call.request, call.view.allowed_origin());
}

// The one place where it is asked who may do what. Nothing: the caller may.
std::optional<Outcome> refused(Call& call, const Needs& needs) {
  if (call.request.trusted) return std::nullopt;
  const std::string secret = secret_of(call.request);
  if (!call.view.acl().enabled) {
    // Other agents of the region may ask for tokens already: their callers are known here, and may do what they like.
    if (call.request.forwarded && call.view.state() != nullptr)
      call.identity.token = call.view.state()->token_by_secret(secret);
    return std::nullopt;
  }
  // What a node may read depends on its allocations, and only servers know those.
  const auto* const in_namespace = base::get_if<needs::InNamespace>(&needs);
  if (!call.view.is_server() && !call.request.forwarded && in_namespace != nullptr && in_namespace->or_successor &&
      secret.contains('/'))
    return ToLeader{};
  const bool is_for_all = base::holds_alternative<needs::Nothing>(needs);
  auto identity = call.view.identity(is_for_all ? "" : secret);
  if (!identity) {
    if (is_for_all) return std::nullopt;
    return AskIdentity{secret};
  }
  if (!identity->has_value()) return unknown_caller(identity->error());
  call.identity = std::move(**identity);
  if (are_met(needs, call)) return std::nullopt;
  if (in_namespace != nullptr && server_decides(call, *in_namespace)) return ToLeader{};
  return refusal_of(needs, call);
}

std::size_t max_body_of(const Route& route) {
  if (route.max_body != 0) return route.max_body;
  if (base::holds_alternative<needs::Nothing>(route.needs) || base::holds_alternative<needs::AnyToken>(route.needs))
    return max_open_body_bytes;
  return route.is_computed ? max_body_bytes : max_loop_body_bytes;
}

// Of a body that is yet to come, as far as the head says it.
std::size_t body_bytes_of(const Request& request) {
  if (!request.body_follows) return request.body.size();
  std::size_t bytes = max_open_body_bytes + 1;
  if (const auto length = request.headers.find("content-length"); length != request.headers.end())
    std::from_chars(length->second.data(), length->second.data() + length->second.size(), bytes);
  return bytes;
}

// Blocking queries share their computations. Filters and sorted lists read rows that they do not return.
bool may_be_quick(const Route& route, const Call& call) {
  const Query& query = call.query;
  return route.is_quick && call.min_index == 0 && call.request.body.size() <= max_shared_body_bytes &&
         !query.has("filter") && !query.has("sort") && !query.has("sort_first") && !query.has("count_by");
}

// The cost of checking a job follows its size, except for a constraint's regular expression. An escape could hide one.
bool is_brief_write(const Route& route, std::string_view body) {
  constexpr std::size_t max_brief_bytes = 4096;
  return route.is_brief && body.size() <= max_brief_bytes && !body.contains("regexp") && !body.contains("\\u");
}

Outcome run_handler(Call& call, const Route& route) {
  if (call.request.next != nullptr) return call.request.next->run(call, call.request.step_result);
  if (route.is_computed)
    if (auto refusal = spend_on_body(call.budget, call.request.body)) return std::move(*refusal);
  if (const auto* const in_namespace = base::get_if<needs::InNamespace>(&route.needs)) {
    call.shows = in_namespace->capability;
    call.sees_own_namespace = in_namespace->or_task && is_for_own_tasks(call);
    if (in_namespace->of == Of::the_body) {
      const auto body = body_object(call.request, true);
      if (!body) return body.error();
      if (auto wrong = take_namespace(call, *body)) return std::move(*wrong);
      if (!are_met(route.needs, call)) return refusal_of(route.needs, call);
    }
  }
  return route.handler(call);
}

}  // namespace

std::string secret_of(const Request& request) {
  const auto header = [&](const std::string& name) {
    const auto found = request.headers.find(name);
    return found == request.headers.end() ? std::string_view{} : std::string_view(found->second);
  };
  if (const std::string_view own = header("x-nomad-token"); !own.empty()) return std::string(own);
  constexpr std::string_view scheme = "bearer ";
  const std::string_view given = header("authorization");
  const bool is_bearer = given.size() > scheme.size() &&
                         std::equal(scheme.begin(), scheme.end(), given.begin(), [](char wanted, char found) {
                           return wanted == (found >= 'A' && found <= 'Z' ? found - 'A' + 'a' : found);
                         });
  if (!is_bearer) return {};
  const auto from = given.find_first_not_of(' ', scheme.size());
  return from == std::string_view::npos ? "" : std::string(given.substr(from));
}

Waits waits(const Request& request) {
  const auto query = Query::parse(request.target);
  const auto found = query ? find(*query, request.method) : std::nullopt;
  if (!found || found->route == nullptr) return Waits::no;
  const bool asks_for_a_change = query->number("index", 0).value_or(0) > 0;
  return found->route->waits == Waits::for_a_change && !asks_for_a_change ? Waits::no : found->route->waits;
}

std::expected<Admitted, Outcome> admit(const View& view, const Request& request, Now now, Instant first_asked) {
  const auto end = [](Outcome outcome) { return std::unexpected(std::move(outcome)); };
  if (request.by_task)
    if (auto unknown = unknown_to_task_api(view, request)) return end(std::move(*unknown));
  auto query = Query::parse(request.target);
  if (!query) return end(failure(400, "invalid request target"));
  if (const MissingRoute* missing = missing_at(*query);
      missing != nullptr && std::ranges::find(routes(), query->path(), &Route::path) == routes().end())
    return end(failure(501, missing->what == of_enterprise
                                ? "Nomad Enterprise only endpoint"
                                : std::string(missing->what) + ": not supported by this agent"));
  auto found = find(*query, request.method);
  if (!found) return end(Answer{404, {}, ""});
  if (found->route == nullptr) return end(failure(405, "Invalid method"));
  if (!request.forwarded)
    if (auto refused = refused_as_cross_site(request, view.allowed_origin())) return end(std::move(*refused));
  if (body_bytes_of(request) > max_body_of(*found->route))
    return end(failure(413, fmt::format("request body is larger than {} bytes", max_body_of(*found->route))));
  // Of the agent that is asked first. So tokens can be made before all agents of a region want them.
  // Clients are introduced without ACLs, too.
  const bool is_about_acls = query->path().starts_with("/v1/acl/") && !query->path().starts_with("/v1/acl/identity/");
  if (is_about_acls && !view.acl().enabled && !request.forwarded) return end(failure(400, "ACL support disabled"));
  // Admission draws nothing and spends nothing.
  Rng no_chance(0);
  base::Budget no_budget({});
  Call call{view, request, *query, std::move(found->id), now, first_asked, false, no_chance, no_budget};
  if (request.next != nullptr) {
    // The leader's steps write. An agent's own route only has its answer left to make (metrics.hpp).
    const bool only_answers = found->route->by == By::agent;
    if (!only_answers && !view.is_leader())
      return end(failure(500, "leadership lost before the operation was complete"));
    return Admitted{found->route, std::move(*query), std::move(call.id), {}, 0, call.wait, only_answers};
  }
  if (auto refused = read_blocking(call)) return end(std::move(*refused));
  if (auto there = elsewhere(call, found->route->by)) return end(std::move(*there));
  if (auto no = refused(call, found->route->needs)) return end(std::move(*no));
  const bool takes_parts =
      query->path() == archive_route && request.method != "GET" && request.headers.contains(world::body_parts_header);
  if (request.body_follows && !takes_parts) return end(Answer{100, {}, ""});
  const bool is_quick = may_be_quick(*found->route, call);
  return Admitted{found->route,
                  std::move(*query),
                  std::move(call.id),
                  std::move(call.identity),
                  call.min_index,
                  call.wait,
                  found->route->is_computed,
                  is_quick,
                  is_brief_write(*found->route, request.body)};
}

std::string answer_key(const Request& request, const Admitted& admitted) {
  const Route& route = *admitted.route;
  if (admitted.min_index == 0 || route.waits != Waits::for_a_change || request.next != nullptr ||
      request.body.size() > max_shared_body_bytes)
    return {};
  std::string key;
  const auto add = [&key](std::string_view part) { key.append(std::to_string(part.size())).append(":").append(part); };
  add(request.method);
  add(request.forwarded ? "forwarded" : "");
  add(request.body);
  add(admitted.query.raw_path());
  for (const auto& [name, value] : admitted.query.parameters()) {
    if (name == "index" || name == "wait") continue;
    add(name);
    add(value);
  }
  // Routes that ask for a capability show what the rights allow. Others may show the caller's own token, and a task
  // or a client may see more than its rights say.
  const Identity& caller = admitted.identity;
  const bool is_personal = caller.workload || !caller.node_id.empty() ||
                           base::holds_alternative<needs::AnyToken>(route.needs) ||
                           base::holds_alternative<needs::Nothing>(route.needs);
  key += is_personal ? " secret " : " rights ";
  if (is_personal) add(secret_of(request));
  if (is_personal || caller.token == nullptr) return key;
  for (const std::string& policy : caller.token->policies) add(policy);
  for (const std::string& role : caller.token->roles) add(role);
  return key + (caller.token->is_management() ? "management" : "client");
}

Outcome serve(const View& view, const Request& request, const Admitted& admitted, Occasion occasion, Rng& rng,
              base::Budget& budget, std::optional<Answer>* shared_answer) {
  Call call{
      view, request, admitted.query,     admitted.id,   occasion.now,     occasion.first_asked, occasion.timed_out,
      rng,  budget,  admitted.min_index, admitted.wait, admitted.identity};
  call.shared_answer = shared_answer;
  Outcome outcome = run_handler(call, *admitted.route);
  if (budget.is_used_up()) return over_budget(budget);
  set_audit_facts(call, outcome);
  set_author(call, outcome);
  if (const auto* write = base::get_if<Write>(&outcome))
    if (std::string why = server::refusal_of_rows(write->command); !why.empty()) return failure(413, std::move(why));
  return outcome;
}

Outcome route(const View& view, const Request& request, Now now, Instant first_asked, bool timed_out, Rng& rng) {
  auto admitted = admit(view, request, now, first_asked);
  if (!admitted) return std::move(admitted.error());
  const Occasion occasion{now, first_asked, timed_out};
  if (!admitted->is_computed) {
    base::Budget budget(request_budget);
    return serve(view, request, *admitted, occasion, rng, budget);
  }
  Computation work(view, request, std::move(*admitted), occasion, rng.fork(), request_budget);
  work.run();
  return std::move(*work.take_outcome(0));
}

}  // namespace core::api

template class core::base::Variant<core::api::OutcomeKinds>;
