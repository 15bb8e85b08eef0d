// Login routes for JWT and OIDC.
//
// A handler that must call the identity provider returns a FetchDocument outcome, and runs again when the response
// arrives. No state is kept between the two OIDC steps: the secrets are derived from the client's nonce and a secret of
// this server.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/acl/acl_shapes.hpp"
#include "core/api/acl/client_assertion.hpp"
#include "core/api/acl/login.hpp"
#include "core/api/call.hpp"
#include "core/api/routes.hpp"
#include "core/base/base64.hpp"
#include "core/base/url.hpp"
#include "core/base/utf8.hpp"
#include "core/crypto/seal.hpp"
#include "core/crypto/signature.hpp"
#include "core/describe/loose_json.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr Duration fetch_timeout = 20s;
constexpr std::uint64_t longest_document = 1 << 20;
constexpr std::string_view discovery_path = "/.well-known/openid-configuration";

template <class T>
using Known = std::expected<T, Outcome>;

/// Returns the HTTP response, or an outcome that fetches it. `key` identifies the fetch within the request.
Known<const world::HttpAnswered*> answer_to(const Call& call, world::CallHttp wanted, std::string key) {
  if (const auto found = call.request.fetched.find(key); found != call.request.fetched.end()) return &found->second;
  wanted.timeout = fetch_timeout;
  wanted.answer_limit = longest_document;
  wanted.to_service = true;
  wanted.headers["User-Agent"] = {"nomad"};
  return std::unexpected(FetchDocument{std::move(wanted), std::move(key)});
}

/// Returns the fetched JSON object, or an outcome that fetches it or reports an error.
Known<json::object> document(const Call& call, const world::CallHttp& wanted, const std::string& way = "") {
  auto found = answer_to(call, wanted, way + wanted.url);
  if (!found) return std::unexpected(std::move(found.error()));
  const world::HttpAnswered& answer = **found;
  const auto failed = [&](const std::string& why) {
    return std::unexpected(Outcome{failure(500, fmt::format("{}: {}", wanted.url, why))});
  };
  if (!answer.error.empty()) return failed(answer.error);
  if (answer.status != 200) return failed(fmt::format("{} {}", answer.status, answer.body.substr(0, 200)));
  json::value value = describe::parse_or_null(answer.body);
  if (!value.is_object()) return failed("the response is not a JSON object");
  return std::move(value.get_object());
}

world::CallHttp get(std::string url, std::string authorities) {
  world::CallHttp out;
  out.url = std::move(url);
  out.tls.ca_pem = std::move(authorities);
  return out;
}

std::string all_of(const std::vector<std::string>& certificates) {
  std::string out;
  for (const std::string& pem : certificates) out += pem.ends_with('\n') ? pem : pem + '\n';
  return out;
}

Known<json::object> provider_of(const Call& call, const model::AuthMethodConfig& config) {
  std::string url = config.oidc_discovery_url;
  if (url.ends_with('/')) url.pop_back();
  auto found = document(call, get(url + std::string(discovery_path), all_of(config.discovery_ca_pem)));
  if (found && describe::LooseJson(*found, "issuer").text() != config.oidc_discovery_url &&
      describe::LooseJson(*found, "issuer").text() != url)
    return std::unexpected(
        Outcome{failure(500, fmt::format("oidc: issuer did not match the issuer returned by provider, expected \"{}\" "
                                         "got \"{}\"",
                                         config.oidc_discovery_url, describe::LooseJson(*found, "issuer").text()))});
  return found;
}

Known<json::array> keys_at(const Call& call, const std::string& url, const std::string& authorities) {
  auto set = document(call, get(url, authorities));
  if (!set) return std::unexpected(std::move(set.error()));
  const json::value* const keys = set->if_contains("keys");
  return keys != nullptr && keys->is_array() ? keys->get_array() : json::array{};
}

Known<json::array> keys_of(const Call& call, const model::AuthMethodConfig& config) {
  if (!config.jwt_validation_pub_keys.empty()) {
    json::array out;
    for (const std::string& pem : config.jwt_validation_pub_keys) out.emplace_back(pem);
    return out;
  }
  if (!config.jwks_url.empty()) return keys_at(call, config.jwks_url, config.jwks_ca_cert);
  auto provider = provider_of(call, config);
  if (!provider) return std::unexpected(std::move(provider.error()));
  return keys_at(call, describe::LooseJson(*provider, "jwks_uri").text(), all_of(config.discovery_ca_pem));
}

Known<state::Ref<model::AuthMethod>> method_named(const Call& call, const json::object& body) {
  const std::string name = describe::LooseJson(body, "AuthMethodName").text();
  if (name.empty()) return std::unexpected(Outcome{failure(400, "missing auth method name")});
  auto method = call.state().row<state::AuthMethods>(name);
  if (method == nullptr)
    return std::unexpected(Outcome{failure(400, fmt::format("auth-method \"{}\" not found", name))});
  // Like Nomad, we store algorithm names without validating them, because tools rely on that. A method with only
  // unsupported algorithms therefore fails here, at login.
  const std::vector<std::string>& algorithms = method->config.signing_algs;
  if (!algorithms.empty() && std::ranges::none_of(algorithms, &crypto::is_known_algorithm))
    return std::unexpected(
        Outcome{failure(500, fmt::format("unsupported signing algorithm \"{}\"", algorithms.front()))});
  return method;
}

/// Creates an ACL token by applying the auth method's binding rules to the claims.
Outcome create_login_token(Call& call, const model::AuthMethod& method, const json::object& claims) {
  const auto seen = mapped(claims, method.config);
  if (!seen) return failure(500, seen.error());
  auto token = token_by_rules(call.state(), method, *seen, call.now.wall, call.budget);
  if (!token) return failure(400, token.error());
  token->accessor_id = call.rng.uuid();
  token->secret_id = new_secret(call);
  constexpr std::size_t max_subject_bytes = 255;  // OpenID Connect Core, section 2
  auto author = std::make_shared<const model::Author>(
      model::Author{token->accessor_id, token->name,
                    base::valid_utf8(describe::LooseJson(claims, "sub").text().substr(0, max_subject_bytes))});
  return Write{state::PutRows{{row_entry<state::AclTokenRecord>(*token)}, call.now.wall, std::move(author)},
               shows_token(token->accessor_id, call.query.pretty())};
}

// The OIDC state, nonce and PKCE verifier of one login.

struct Secrets {
  std::string state;
  std::string nonce;
  std::string verifier;
};
Secrets secrets_of(const Call& call, const std::string& client_nonce) {
  const auto made = [&](const char* label) { return call.view.new_secret(client_nonce + label); };
  // A PKCE verifier must be at least 43 characters long (RFC 7636).
  return {made(" state"), made(" nonce"), made(" verifier") + made(" more")};
}

std::string parameter(std::string_view name, std::string_view value) {
  return fmt::format("{}={}", name, base::url_escaped(value));
}

// The assertion replaces the client secret, which is never sent with it.
Known<json::object> exchange_with_assertion(Call& call, const model::AuthMethodConfig& config, world::CallHttp post) {
  if (!call.request.fetched.contains(post.url)) {
    auto assertion = sign_assertion(call, config);
    if (!assertion) return std::unexpected(std::move(assertion.error()));
    post.body += "&" + parameter("client_id", config.oidc_client_id) + "&" +
                 parameter("client_assertion_type", client_assertion_type) + "&" +
                 parameter("client_assertion", *assertion);
  }
  return document(call, post);
}

// Providers accept the client secret in a header or in the form, and may not advertise which. Try the header first.
Known<json::object> exchange_code(Call& call, const model::AuthMethodConfig& config, const std::string& endpoint,
                                  const json::object& body, const Secrets& secrets) {
  world::CallHttp in_form = get(endpoint, all_of(config.discovery_ca_pem));
  in_form.method = "POST";
  in_form.headers = {{"Content-Type", {"application/x-www-form-urlencoded"}}};
  in_form.body = "grant_type=authorization_code&" + parameter("code", describe::LooseJson(body, "Code").text()) + "&" +
                 parameter("redirect_uri", describe::LooseJson(body, "RedirectURI").text());
  if (config.oidc_enable_pkce) in_form.body += "&" + parameter("code_verifier", secrets.verifier);
  if (config.oidc_client_assertion) return exchange_with_assertion(call, config, std::move(in_form));
  world::CallHttp in_header = in_form;
  in_header.headers["Authorization"] = {"Basic " + base::to_base64(base::url_escaped(config.oidc_client_id) + ":" +
                                                                   base::url_escaped(config.oidc_client_secret))};
  const auto first = answer_to(call, in_header, endpoint);
  if (!first || (*first)->status / 100 != 4) return document(call, in_header);
  in_form.body += "&" + parameter("client_id", config.oidc_client_id);
  if (!config.oidc_client_secret.empty()) in_form.body += "&" + parameter("client_secret", config.oidc_client_secret);
  return document(call, in_form, "form ");
}

}  // namespace

Outcome acl_login(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto method = method_named(call, *body);
  if (!method) return std::move(method.error());
  const std::string token = describe::LooseJson(*body, "LoginToken").text();
  if (token.empty()) return failure(400, "invalid login request: missing login token");
  const model::AuthMethod& by = **method;
  if (by.type != "JWT") return failure(400, fmt::format("unsupported auth-method type: {}", by.type));
  auto keys = keys_of(call, by.config);
  if (!keys) return std::move(keys.error());
  const auto claims = claims_of(token, *keys, expected_of(by.config), call.now.wall);
  if (!claims) return failure(401, fmt::format("unable to validate provided token: {}", claims.error()));
  return create_login_token(call, by, *claims);
}

Outcome acl_oidc_auth_url(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto method = method_named(call, *body);
  if (!method) return std::move(method.error());
  const model::AuthMethodConfig& config = (*method)->config;
  const std::string back_to = describe::LooseJson(*body, "RedirectURI").text();
  const std::string client_nonce = describe::LooseJson(*body, "ClientNonce").text();
  if (client_nonce.empty() || back_to.empty())
    return failure(400, "invalid OIDC auth-url request: missing client nonce or redirect URI");
  if (std::ranges::find(config.allowed_redirect_uris, back_to) == config.allowed_redirect_uris.end())
    return failure(500, fmt::format("failed to generate auth URL: redirect_uri \"{}\" is not allowed", back_to));
  auto provider = provider_of(call, config);
  if (!provider) return std::move(provider.error());
  const Secrets secrets = secrets_of(call, client_nonce);
  std::string scopes = "openid";
  for (const std::string& scope : config.oidc_scopes)
    if (scope != "openid") scopes += " " + scope;
  std::string url = describe::LooseJson(*provider, "authorization_endpoint").text();
  url += url.find('?') == std::string::npos ? '?' : '&';
  url += parameter("client_id", config.oidc_client_id) + "&" + parameter("nonce", secrets.nonce) + "&" +
         parameter("redirect_uri", back_to) + "&response_type=code&" + parameter("scope", scopes) + "&" +
         parameter("state", secrets.state);
  if (config.oidc_enable_pkce)
    url += "&" + parameter("code_challenge", base::to_base64url(crypto::sha256(secrets.verifier))) +
           "&code_challenge_method=S256";
  return json_answer(call, json::object{{"AuthURL", url}});
}

Outcome acl_oidc_complete(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto method = method_named(call, *body);
  if (!method) return std::move(method.error());
  const model::AuthMethodConfig& config = (*method)->config;
  auto provider = provider_of(call, config);
  if (!provider) return std::move(provider.error());
  const Secrets secrets = secrets_of(call, describe::LooseJson(*body, "ClientNonce").text());
  if (describe::LooseJson(*body, "State").text() != secrets.state)
    return failure(500, "no OIDC request found for client nonce");
  const std::string authorities = all_of(config.discovery_ca_pem);

  auto answer = exchange_code(call, config, describe::LooseJson(*provider, "token_endpoint").text(), *body, secrets);
  if (!answer) return std::move(answer.error());
  auto keys = keys_at(call, describe::LooseJson(*provider, "jwks_uri").text(), authorities);
  if (!keys) return std::move(keys.error());

  const auto refused = [](const std::string& why) {
    return failure(500, "failed to exchange token with provider: " + why);
  };
  ExpectedToken expected = expected_of(config);
  const std::string issuer = describe::LooseJson(*provider, "issuer").text();
  if (!expected.issuers.empty() && std::ranges::find(expected.issuers, issuer) == expected.issuers.end())
    return refused(fmt::format("invalid JWT issuer: \"{}\" is not in BoundIssuer", issuer));
  expected.issuers = {issuer};
  auto claims = claims_of(describe::LooseJson(*answer, "id_token").text(), *keys, expected, call.now.wall);
  if (!claims) return refused(claims.error());
  if (const std::string why = why_not_for_client(*claims, config.oidc_client_id); !why.empty()) return refused(why);
  if (describe::LooseJson(*claims, "sub").text().empty()) return refused("the token has no subject (sub) claim");
  if (describe::LooseJson(*claims, "nonce").text() != secrets.nonce) return refused("the token's nonce does not match");
  const std::string about_user = describe::LooseJson(*provider, "userinfo_endpoint").text();
  if (!config.oidc_disable_user_info && !about_user.empty()) {
    world::CallHttp ask = get(about_user, authorities);
    ask.headers = {{"Authorization", {"Bearer " + describe::LooseJson(*answer, "access_token").text()}}};
    auto user = document(call, ask);
    if (!user) return std::move(user.error());
    // Compare the subjects, because the access token may have been swapped for another user's (OpenID Connect Core
    // 5.3.2).
    if (describe::LooseJson(*user, "sub").text() != describe::LooseJson(*claims, "sub").text())
      return failure(500, "failed to retrieve the user info claims: the subject (sub) does not match the ID token");
    for (const auto& [name, value] : *user)
      if (name != "iss" && name != "sub") (*claims)[name] = value;
  }
  return create_login_token(call, **method, *claims);
}

}  // namespace core::api
