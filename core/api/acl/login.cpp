#include "core/api/acl/login.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "core/api/call.hpp"
#include "core/api/search/filter.hpp"
#include "core/base/text.hpp"
#include "core/crypto/token.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::int64_t second_in_ns = 1'000'000'000;
constexpr Duration usual_leeway = 150s;
constexpr Duration usual_skew = 60s;

std::int64_t leeway(Duration wanted, Duration usual) {
  return std::chrono::duration_cast<std::chrono::seconds>(wanted == Duration{} ? usual : std::max(wanted, Duration{}))
      .count();
}

// Returns a time claim in Unix seconds, or 0 if it is missing. The value is clamped, because some issuers express
// "never" with a number that would overflow.
std::int64_t time_in(const json::object& claims, std::string_view name) {
  constexpr std::int64_t latest = std::int64_t{1} << 40;
  const json::value* const found = claims.if_contains(name);
  if (found == nullptr) return 0;
  if (found->is_double())
    return static_cast<std::int64_t>(std::clamp(found->get_double(), -double{latest}, double{latest}));
  if (found->is_uint64()) return latest;  // too large for int64
  return found->is_int64() ? std::clamp(found->get_int64(), -latest, latest) : 0;
}

bool is_one_of(const std::vector<std::string>& wanted, std::string_view found) {
  return std::ranges::find(wanted, found) != wanted.end();
}

bool is_for(const std::vector<std::string>& audiences, const json::value* claim) {
  if (audiences.empty()) return true;
  if (claim == nullptr) return false;
  if (claim->is_string()) return is_one_of(audiences, claim->get_string());
  return claim->is_array() && std::ranges::any_of(claim->get_array(), [&](const json::value& one) {
           return one.is_string() && is_one_of(audiences, one.get_string());
         });
}

// Returns an error if the token has no time claims, is expired, is not yet valid, or was issued in the future.
std::optional<std::string> wrong_time(const json::object& claims, const ExpectedToken& expected, WallTime now) {
  const std::int64_t issued = time_in(claims, "iat");
  std::int64_t ends = time_in(claims, "exp");
  std::int64_t begins = time_in(claims, "nbf");
  if (issued == 0 && ends == 0 && begins == 0)
    return "no issued at (iat), not before (nbf), or expiration time (exp) claims in token";
  if (ends == 0) ends = std::max(issued, begins) + leeway(expected.expiration_leeway, usual_leeway);
  if (begins == 0) begins = issued != 0 ? issued : ends - leeway(expected.not_before_leeway, usual_leeway);
  const std::int64_t skew = leeway(expected.clock_skew_leeway, usual_skew);
  const std::int64_t at = now.unix_ns / second_in_ns;
  if (at + skew < begins) return "invalid not before (nbf) claim: token not yet valid";
  if (at - skew > ends) return "invalid expiration time (exp) claim: token is expired";
  if (at + skew < issued) return "invalid issued at (iat) claim: token issued in the future";
  return std::nullopt;
}

bool signs(const json::value& key, const crypto::Token& token) {
  if (key.is_string()) {
    const auto public_key = crypto::public_key_of_pem(key.get_string());
    return public_key && crypto::is_signature_by(token.algorithm, *public_key, token.signed_text, token.signature);
  }
  const auto public_key = key.is_object() ? crypto::from_jwk(key.get_object()) : std::nullopt;
  return public_key && crypto::is_signature_by(token.algorithm, *public_key, token.signed_text, token.signature);
}

// `where` is a JSON pointer (RFC 6901) if it starts with a slash, and a claim name otherwise.
const json::value* claim_at(const json::value& claims, std::string_view where) {
  if (!where.starts_with('/')) return claims.get_object().if_contains(where);
  boost::system::error_code missing;
  return claims.find_pointer(where, missing);
}

std::optional<std::string> text_of_claim(const json::value& value) {
  if (value.is_string()) return std::string(value.get_string());
  if (value.is_bool()) return value.get_bool() ? "true" : "false";
  if (value.is_double()) return std::to_string(static_cast<std::int64_t>(value.get_double()));
  if (value.is_int64() || value.is_uint64() || value.is_array()) return json::serialize(value);
  return std::nullopt;
}

}  // namespace

ExpectedToken expected_of(const model::AuthMethodConfig& config) {
  return {config.bound_audiences,   config.bound_issuer,      config.signing_algs,
          config.expiration_leeway, config.not_before_leeway, config.clock_skew_leeway};
}

std::expected<json::object, std::string> claims_of(std::string_view text, const json::array& keys,
                                                   const ExpectedToken& expected, WallTime now) {
  auto token = crypto::parse_token(text);
  if (!token) return std::unexpected("not a valid JWT");
  const auto algorithms = expected.algorithms.empty() ? std::vector<std::string>{"RS256"} : expected.algorithms;
  if (!is_one_of(algorithms, token->algorithm))
    return std::unexpected(fmt::format("invalid algorithm (alg) header parameter: {}", token->algorithm));
  if (std::ranges::none_of(keys, [&](const json::value& key) { return signs(key, *token); }))
    return std::unexpected("error verifying token signature: no known key verified the token signature");
  if (!is_for(expected.audiences, token->claims.if_contains("aud")))
    return std::unexpected("invalid audience (aud) claim: audience claim does not match any expected audience");
  if (auto wrong = wrong_time(token->claims, expected, now)) return std::unexpected(std::move(*wrong));
  if (!expected.issuers.empty()) {
    const json::value* const issuer = token->claims.if_contains("iss");
    if (issuer == nullptr || !issuer->is_string() || !is_one_of(expected.issuers, issuer->get_string()))
      return std::unexpected(
          fmt::format("invalid JWT issuer: {}", issuer == nullptr ? "missing iss claim" : json::serialize(*issuer)));
  }
  return std::move(token->claims);
}

std::string why_not_for_client(const json::object& claims, const std::string& client_id) {
  const json::value* const audience = claims.if_contains("aud");
  const json::value* const party = claims.if_contains("azp");
  const bool is_audience = is_for({client_id}, audience);
  const bool has_several = audience != nullptr && audience->is_array() && audience->get_array().size() > 1;
  if (has_several && !is_audience) return "invalid audience (aud) claim: no value matches the client ID";
  if (party != nullptr)
    return party->is_string() && party->get_string() == client_id
               ? ""
               : "invalid authorized party (azp) claim: does not match the client ID";
  if (has_several)
    return "invalid authorized party (azp) claim: a token with several audiences must name the client ID";
  return is_audience ? "" : "invalid audience (aud) claim: audience claim does not match any expected audience";
}

std::expected<json::object, std::string> mapped(const json::object& given, const model::AuthMethodConfig& config) {
  const json::value claims(given);
  json::object values;
  json::object lists;
  for (const auto& [source, target] : config.claim_mappings) {
    const json::value* const claim = claim_at(claims, source);
    if (claim == nullptr || claim->is_null()) continue;
    auto text = text_of_claim(*claim);
    if (!text) return std::unexpected(fmt::format("error converting claim '{}' to string", source));
    values[target] = *text;
  }
  for (const auto& [source, target] : config.list_claim_mappings) {
    const json::value* const claim = claim_at(claims, source);
    if (claim == nullptr || claim->is_null()) continue;
    json::array list;
    const auto add = [&](const json::value& one) {
      auto text = text_of_claim(one);
      if (text) list.emplace_back(std::move(*text));
      return text.has_value();
    };
    bool is_list = true;
    if (claim->is_array())
      for (const json::value& one : claim->get_array()) is_list = add(one) && is_list;
    else
      is_list = add(*claim);
    if (!is_list) return std::unexpected(fmt::format("error converting claim '{}' to a list of strings", source));
    lists[target] = std::move(list);
  }
  return json::object{{"value", std::move(values)}, {"list", std::move(lists)}};
}

std::expected<std::string, std::string> filled_in(std::string_view text,
                                                  const std::map<std::string, std::string>& values) {
  std::string out;
  for (;;) {
    const auto begin = text.find("${");
    out += text.substr(0, begin);
    if (begin == std::string_view::npos) return out;
    const auto end = text.find('}', begin);
    if (end == std::string_view::npos) return std::unexpected("\"${\" is missing its closing \"}\"");
    const std::string_view name = base::trimmed(text.substr(begin + 2, end - begin - 2), " ");
    const auto found = values.find(std::string(name));
    if (found == values.end()) return std::unexpected(fmt::format("unknown variable accessed: {}", name));
    out += found->second;
    text.remove_prefix(end + 1);
  }
}

std::expected<model::AclToken, std::string> token_by_rules(const state::State& state, const model::AuthMethod& method,
                                                           const json::object& claims, WallTime now,
                                                           base::Budget& budget) {
  std::map<std::string, std::string> values{{"auth_method_type", method.type}, {"auth_method_name", method.name}};
  std::map<std::string, std::string> lower_values;
  for (const auto& [name, value] : claims.at("value").as_object()) {
    const std::string key = "value." + std::string(name);
    values[key] = value.as_string();
    lower_values[key] = base::lower_case(values[key]);
  }
  model::AclToken token;
  token.type = model::client_token;
  std::string error;
  state.rows<state::BindingRules>("", [&](const state::Ref<model::BindingRule>& rule) {
    if (rule->auth_method != method.name) return true;
    if (!rule->selector.empty()) {
      const auto selector = Filter::parse(rule->selector, budget);
      if (!selector || !selector->matches(claims, budget).value_or(false)) return true;
    }
    const auto name = filled_in(rule->bind_name, lower_values);
    if (!name) {
      error = fmt::format("cannot compute \"{}\" bind name for bind target: {}", rule->bind_type, name.error());
    } else if (rule->bind_type == "management") {
      token.type = model::management_token;
    } else if (!is_plain_name(*name)) {
      error = fmt::format("computed \"{}\" bind name for bind target is invalid: \"{}\"", rule->bind_type, *name);
    } else if (rule->bind_type == "policy") {
      if (state.row<state::AclPolicies>(*name) != nullptr && !is_one_of(token.policies, *name))
        token.policies.push_back(*name);
    } else {
      state.rows<state::AclRoles>("", [&](const auto& role) {
        if (role->name == *name && !is_one_of(token.roles, role->id)) token.roles.push_back(role->id);
        return true;
      });
    }
    return error.empty() && !token.is_management();
  });
  if (!error.empty()) return std::unexpected(std::move(error));
  if (token.is_management()) {
    token.policies.clear();
    token.roles.clear();
  } else if (token.policies.empty() && token.roles.empty()) {
    return std::unexpected("no role or policy bindings matched");
  }
  auto name = filled_in(method.token_name_format, values);
  if (!name) return std::unexpected("failed to generate ACL token name: " + name.error());
  token.name = std::move(*name);
  token.global = method.token_locality == "global";
  token.create_time = now;
  token.expiration_ttl = method.max_token_ttl;
  token.expiration_time = now + method.max_token_ttl;
  return token;
}

}  // namespace core::api
