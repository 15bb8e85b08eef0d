#include "simulator/rules/api/model.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "core/base/check.hpp"

namespace simulator::api_model {
namespace {

std::optional<std::string_view> id_in(std::string_view pattern, std::string_view request) {
  const std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == request ? std::optional<std::string_view>("") : std::nullopt;
  if (request.size() < pattern.size() || !request.starts_with(pattern.substr(0, star)) ||
      !request.ends_with(pattern.substr(star + 1)))
    return std::nullopt;
  return request.substr(star, request.size() - pattern.size() + 1);
}

std::string url_decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    int code = text[i] == '+' ? ' ' : static_cast<unsigned char>(text[i]);
    if (code == '%' && i + 2 < text.size()) {
      std::from_chars(text.data() + i + 1, text.data() + i + 3, code, 16);
      i += 2;
    }
    out += static_cast<char>(code);
  }
  return out;
}

}  // namespace

Call::Call(const History& all, const Exchange& one)
    : history(all),
      exchange(one),
      body(parsed(one.body)),
      response(parsed(one.response)),
      index(number_in(one.header("X-Nomad-Index"))) {
  const auto parts = split(one.target, '?');
  for (const std::string_view pair : split(parts.size() > 1 ? parts[1] : "", '&'))
    query.emplace(pair.substr(0, pair.find('=')),
                  pair.contains('=') ? url_decoded(pair.substr(pair.find('=') + 1)) : "");
  for (const std::string& named :
       {parameter("namespace"), text_at(body, "Namespace"), text_at(body, "Job.Namespace"), std::string("default")})
    if (namespace_.empty()) namespace_ = named;
  request = fmt::format("{} {}", one.method, parts[0]);
  if (has_word("csi host", parameter("type"))) request += "?type=" + parameter("type");
  for (const auto table : {variable_routes(), object_routes(), job_routes(), probe_routes()})
    route = entry_for(table, *this, route);
}

bool Call::match(std::string_view pattern) {
  const auto found = id_in(pattern, request);
  if (found) id = *found;
  return found.has_value();
}

std::string Call::parameter(std::string_view name) const {
  const auto found = query.find(name);
  return found == query.end() ? "" : found->second;
}

Attempt::Attempt(const Call& of, const Rows& rows, Phase phase) : call(of), rows_(rows), phase_(phase) {
  expected = serve();
}

Expected Attempt::serve() {
  const std::string_view permission = call.route->permission;
  if (call.exchange.is_invalid) return {Expected::any_refusal};
  if (phase_ == Phase::check && permission != "none" && !guard(is_authenticated() && has(permission))) return {403};
  return call.route->handler(*this);
}

std::string mismatch_of(const Expected& expected, const Call& call) {
  const int status = call.exchange.status;
  if (expected.status == Expected::not_denied) return status == 403 ? "the token allows this" : "";
  if (expected.status == Expected::any_refusal) return status >= 400 && status != 403 ? "" : "expected a refusal";
  if (status != expected.status) return fmt::format("expected status {}", expected.status);
  if (const std::string why = difference(expected.body, call.response); !why.empty()) return "body" + why;
  if (call.index < expected.min_index) return fmt::format("expected an index of at least {}", expected.min_index);
  if (expected.next_token && *expected.next_token != call.exchange.header("X-Nomad-NextToken"))
    return fmt::format("expected the next token \"{}\"", *expected.next_token);
  return "";
}

const Kind& kind_named(std::string_view name) {
  const auto found = std::ranges::find(kinds(), name, &Kind::name);
  core::check(found != kinds().end(), "a route names a known kind");
  return *found;
}

const Kind& Attempt::kind() const { return kind_named(call.route->kind); }

std::string Attempt::key_of(std::string_view id) const {
  return fmt::format("{} {} {}", call.route->kind, kind().has_namespace ? call.namespace_ : "", id);
}

const json::value& Attempt::find(const std::string& key) {
  static const json::value missing;
  inputs.push_back(key);
  const auto found = rows_.find(key);
  return found == rows_.end() ? missing : *found->second;
}

std::vector<Row> Attempt::scan(const std::string& prefix) {
  inputs.push_back(prefix);
  std::vector<Row> out;
  for (auto row = rows_.lower_bound(prefix); row != rows_.end() && row->first.starts_with(prefix); ++row)
    out.push_back(row->second);
  return out;
}

void Attempt::put(std::string_view id, json::value row) {
  change = Change{key_of(id), std::make_shared<const json::value>(std::move(row))};
  if (id == any_value) change->key += std::to_string(call.exchange.sent.ns) + call.exchange.user;
  inputs.push_back(change->key);
}

json::value Attempt::index() const {
  return call.succeeded() && call.route->effect == Route::Effect::write ? json::value(call.index)
                                                                        : json::value(any_value);
}

bool Attempt::is_current(const json::value& stored_index, std::uint64_t given, bool accepted) {
  return stored_index.is_string() ? given != 0 && accepted : number_at(stored_index, "") == given;
}

bool Attempt::guard(bool condition) {
  if (phase_ == Phase::commit) return true;
  passed_guards = passed_guards && condition;
  return condition;
}

}  // namespace simulator::api_model
