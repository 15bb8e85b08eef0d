// Implements the `nomad login` command.
#include <random>

#include <fmt/format.h>

#include "agent/cli/acl/acl_format.hpp"
#include "agent/cli/acl/redirect.hpp"
#include "agent/cli/commands.hpp"

namespace agent::cli {
namespace {

using Login = std::expected<Json, std::string>;

/// Returns a nonce that ties the browser's callback to this login.
std::string new_nonce() {
  std::random_device random;
  std::string nonce;
  for (int i = 0; i < 5; ++i) nonce += fmt::format("{:08x}", random());
  return nonce;
}

Login answered(std::expected<Json, ApiError> answer) {
  if (!answer) return std::unexpected(std::move(answer.error().text));
  return std::move(*answer);
}

Login log_in_by_token(Call& call, const std::string& method, const std::string& token) {
  const Json body = {{"AuthMethodName", method}, {"LoginToken", token}};
  return answered(call.api().put("/v1/acl/login", {}, &body));
}

/// Prints the identity provider's login URL for the user to open, waits for the callback and completes the login.
Login log_in_by_browser(Call& call, const std::string& method, const std::string& address) {
  const auto listener = RedirectListener::open(address);
  if (!listener) return std::unexpected(listener.error());
  const std::string nonce = new_nonce();
  const Json asked = {{"AuthMethodName", method}, {"RedirectURI", listener->url()}, {"ClientNonce", nonce}};
  const auto where = answered(call.api().put("/v1/acl/oidc/auth-url", {}, &asked));
  if (!where) return where;
  call.output(fmt::format("Open this page in a browser on this machine to log in:\n\n{}\n", text(*where, "AuthURL")));
  auto query = listener->wait();
  if (!query) return std::unexpected(std::move(query.error()));
  if (const auto refused = query->find("error"); refused != query->end())
    return std::unexpected(
        fmt::format("the identity provider rejected the login: {} {}", refused->second, (*query)["error_description"]));
  const Json body = {{"AuthMethodName", method},   {"RedirectURI", listener->url()}, {"ClientNonce", nonce},
                     {"State", (*query)["state"]}, {"Code", (*query)["code"]},       {"Iss", (*query)["iss"]}};
  return answered(call.api().put("/v1/acl/oidc/complete-auth", {}, &body));
}

}  // namespace

int log_in(Call& call) {
  std::string name;
  std::string token;
  std::string address = "localhost:4649";
  std::string ignored;
  call.flags.add("method", name, "Auth method to log in with. Defaults to the cluster's default auth method.", "name");
  call.flags.add("login-token", token, "JWT to log in with, for a JWT auth method.", "jwt");
  call.flags.add("oidc-callback-addr", address, "Local address to listen on for the OIDC callback.", "address");
  call.flags.add("type", ignored, "Ignored; accepted for compatibility.", "type");
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  if (!ignored.empty())
    call.warn("warning: '-type' flag has been deprecated for nomad login command and will be ignored.");

  const auto methods = call.api().get("/v1/acl/auth-methods");
  if (!methods) return call.fail("Error listing ACL auth methods: " + methods.error().text);
  const Json* method = nullptr;
  for (const Json& one : items(*methods))
    if (name.empty() ? truth(one, "Default") : text(one, "Name") == name) method = &one;
  if (!method && name.empty()) return call.fail("Must specify an auth method name, no default found");
  if (!method) return call.fail(fmt::format("Error: method {} not found in the state store. ", name));
  name = text(*method, "Name");
  const std::string type = text(*method, "Type");
  if (type != "OIDC" && token.empty()) return call.fail("You need to provide a login token.");
  if (type != "OIDC" && type != "JWT")
    return call.fail(fmt::format("Unsupported authentication type {}", quoted(type)));

  const Login done = type == "OIDC" ? log_in_by_browser(call, name, address) : log_in_by_token(call, name, token);
  if (!done) return call.fail("Error performing login: " + done.error());
  return call.print(*done,
                    fmt::format("Successfully logged in via {} and {}\n\n{}", type, name, format_acl_token(*done)));
}

}  // namespace agent::cli
