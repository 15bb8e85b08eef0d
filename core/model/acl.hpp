// ACL objects. Policies grant permissions, roles group policies, and tokens reference both. Auth methods and binding
// rules create tokens from an identity provider's claims.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/describe/type.hpp"

namespace core::model {

/// Attaches a policy to workloads. Each field that is set narrows the scope.
struct JobAcl {
  std::string namespace_;
  std::string job_id;
  std::string group;
  std::string task;
};
BOOST_DESCRIBE_STRUCT(JobAcl, (), (namespace_, job_id, group, task))

struct AclPolicy {
  std::string name;
  std::string description;
  std::string rules;  // the policy source (see core/acl)
  std::optional<JobAcl> job_acl;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(AclPolicy, (), (name, description, rules, job_acl, create_index, modify_index))

struct AclRole {
  std::string id;
  std::string name;
  std::string description;
  std::vector<std::string> policies;  // policy names
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(AclRole, (), (id, name, description, policies, create_index, modify_index))

inline constexpr std::string_view management_token = "management";
inline constexpr std::string_view client_token = "client";

struct AclToken {
  std::string accessor_id;  // public identifier
  std::string secret_id;    // the bearer secret
  std::string name;
  std::string type;                   // management (unrestricted) or client (limited by policies)
  std::vector<std::string> policies;  // policy names
  std::vector<std::string> roles;     // role IDs
  bool global = false;                // replicated to all regions
  WallTime create_time;
  WallTime expiration_time;  // unset if the token never expires
  Duration expiration_ttl{};
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;

  bool is_management() const { return type == management_token; }
  bool is_expired(WallTime now) const { return expiration_time.is_set() && expiration_time.unix_ns <= now.unix_ns; }
};
BOOST_DESCRIBE_STRUCT(AclToken, (),
                      (accessor_id, secret_id, name, type, policies, roles, global, create_time, expiration_time,
                       expiration_ttl, create_index, modify_index))

/// Builds the credential that a client uses to read data for its tasks. It starts with the node ID, so that servers can
/// find the node without an index of secrets.
inline std::string secret_of_node(const std::string& node_id, const std::string& secret_id) {
  return node_id + "/" + secret_id;
}

/// A token that can be exchanged once for the ACL token that created it.
struct OneTimeToken {
  std::string one_time_secret_id;
  std::string accessor_id;
  WallTime expires_at;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(OneTimeToken, (), (one_time_secret_id, accessor_id, expires_at, create_index, modify_index))

/// How an auth method validates credentials.
/// An operator's RSA key for client assertions, and how the provider finds its public part.
struct ClientAssertionKey {
  std::string pem_key;
  std::string pem_key_file;   // a path on the servers
  std::string key_id_header;  // kid, x5t, x5t#S256
  std::string pem_cert;
  std::string pem_cert_file;
  std::string key_id;
};
BOOST_DESCRIBE_STRUCT(ClientAssertionKey, (), (pem_key, pem_key_file, key_id_header, pem_cert, pem_cert_file, key_id))

/// Authenticates to an OIDC provider with a signed JWT (RFC 7523) instead of the client secret.
struct ClientAssertion {
  std::string key_source;  // nomad, client_secret, private_key
  std::vector<std::string> audience;
  std::optional<ClientAssertionKey> private_key;
  std::map<std::string, std::string> extra_headers;
  std::string key_algorithm;
};
BOOST_DESCRIBE_STRUCT(ClientAssertion, (), (key_source, audience, private_key, extra_headers, key_algorithm))

struct AuthMethodConfig {
  std::vector<std::string> jwt_validation_pub_keys;
  std::string jwks_url;
  std::string jwks_ca_cert;
  std::string oidc_discovery_url;
  std::string oidc_client_id;
  std::string oidc_client_secret;
  bool oidc_enable_pkce = false;
  bool oidc_disable_user_info = false;
  std::vector<std::string> oidc_scopes;
  std::vector<std::string> bound_audiences;
  std::vector<std::string> bound_issuer;
  std::vector<std::string> allowed_redirect_uris;
  std::vector<std::string> discovery_ca_pem;
  std::vector<std::string> signing_algs;
  Duration expiration_leeway{};
  Duration not_before_leeway{};
  Duration clock_skew_leeway{};
  std::map<std::string, std::string> claim_mappings;
  std::map<std::string, std::string> list_claim_mappings;
  bool verbose_logging = false;
  std::optional<ClientAssertion> oidc_client_assertion;
};
BOOST_DESCRIBE_STRUCT(AuthMethodConfig, (),
                      (jwt_validation_pub_keys, jwks_url, jwks_ca_cert, oidc_discovery_url, oidc_client_id,
                       oidc_client_secret, oidc_enable_pkce, oidc_disable_user_info, oidc_scopes, bound_audiences,
                       bound_issuer, allowed_redirect_uris, discovery_ca_pem, signing_algs, expiration_leeway,
                       not_before_leeway, clock_skew_leeway, claim_mappings, list_claim_mappings, verbose_logging,
                       oidc_client_assertion))

struct AuthMethod {
  std::string name;
  std::string type;            // OIDC, JWT
  std::string token_locality;  // local, global
  std::string token_name_format;
  Duration max_token_ttl{};
  bool default_ = false;  // used if a login specifies no method
  AuthMethodConfig config;
  WallTime create_time;
  WallTime modify_time;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(AuthMethod, (),
                      (name, type, token_locality, token_name_format, max_token_ttl, default_, config, create_time,
                       modify_time, create_index, modify_index))

/// Grants a role, a policy or management rights to users of an auth method.
struct BindingRule {
  std::string id;
  std::string description;
  std::string auth_method;
  std::string selector;   // expression over the claims: "value.team == ops"
  std::string bind_type;  // role, policy, management
  std::string bind_name;  // may interpolate claims: "${value.team}"
  WallTime create_time;
  WallTime modify_time;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(BindingRule, (),
                      (id, description, auth_method, selector, bind_type, bind_name, create_time, modify_time,
                       create_index, modify_index))

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::AuthMethodConfig> {
  static constexpr std::array rules{JsonRule{"jwt_validation_pub_keys", "JWTValidationPubKeys"},
                                    JsonRule{"jwks_url", "JWKSURL"},
                                    JsonRule{"jwks_ca_cert", "JWKSCACert"},
                                    JsonRule{"oidc_discovery_url", "OIDCDiscoveryURL"},
                                    JsonRule{"oidc_client_id", "OIDCClientID"},
                                    JsonRule{"oidc_client_secret", "OIDCClientSecret"},
                                    JsonRule{"oidc_client_assertion", "OIDCClientAssertion"},
                                    JsonRule{"oidc_enable_pkce", "OIDCEnablePKCE"},
                                    JsonRule{"oidc_disable_user_info", "OIDCDisableUserInfo"},
                                    JsonRule{"oidc_scopes", "OIDCScopes"},
                                    JsonRule{"allowed_redirect_uris", "AllowedRedirectURIs"}};
};
}  // namespace core::describe
