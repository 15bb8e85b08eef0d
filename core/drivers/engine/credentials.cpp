#include "core/drivers/engine/credentials.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "core/describe/loose_json.hpp"

namespace core::drivers::engine {
namespace {

namespace json = boost::json;

// For historical reasons, `docker login` files use this key for Docker Hub.
constexpr std::string_view hub_key = "https://index.docker.io/v1/";

std::string encoded(const json::object& auth) {
  std::string text = base::to_base64(json::serialize(auth));
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

// The user name "<token>" means that the secret is an identity token.
std::string header_of(const std::string& user, const std::string& secret, const std::string& registry) {
  if (user.empty() && secret.empty()) return "";
  if (user == "<token>") return encoded({{"identitytoken", secret}, {"serveraddress", registry}});
  return encoded({{"username", user}, {"password", secret}, {"serveraddress", registry}});
}

std::string host_of(std::string_view url) {
  for (const std::string_view scheme : {"http://", "https://"})
    if (url.starts_with(scheme)) url.remove_prefix(scheme.size());
  return std::string(url.substr(0, url.find('/')));
}

std::string header_of(const json::object& entry, const std::string& registry) {
  const json::value value(entry);
  if (const std::string token = text_at(value, "/identitytoken"); !token.empty())
    return header_of("<token>", token, registry);
  const auto joined = base::from_base64(text_at(value, "/auth")).value_or("");
  if (const auto colon = joined.find(':'); colon != std::string::npos) {
    std::string password = joined.substr(colon + 1);
    while (password.ends_with('\0')) password.pop_back();
    return header_of(joined.substr(0, colon), password, registry);
  }
  return header_of(text_at(value, "/username"), text_at(value, "/password"), registry);
}

}  // namespace

std::string auth_header(const RegistryLogin& login) {
  json::object auth{{"username", login.username}, {"password", login.password}};
  if (!login.server_address.empty()) auth["serveraddress"] = login.server_address;
  return encoded(auth);
}

std::expected<FileEntry, std::string> read_login_file(const std::string& text, const std::string& registry,
                                                      bool hub_by_host) {
  const json::value file = describe::parse_or_null(text);
  if (!file.is_object()) return std::unexpected("Failed to parse auth config file: not a JSON object");
  const std::string key = registry == "docker.io" ? std::string(hub_key) : registry;
  FileEntry found;
  if (const auto* auths = file.get_object().if_contains("auths"); auths != nullptr && auths->is_object())
    for (const auto& [name, entry] : auths->get_object()) {
      const bool exact = std::string_view(name) == key;
      // Older files use URLs as keys.
      const bool by_host = (hub_by_host || registry != "docker.io") && host_of(name) == registry;
      if (!entry.is_object() || !(exact || (by_host && found.header.empty()))) continue;
      if (std::string header = header_of(entry.get_object(), key); !header.empty()) found.header = std::move(header);
    }
  if (const auto* helpers = file.get_object().if_contains("credHelpers"); helpers != nullptr && helpers->is_object())
    if (const auto* helper = helpers->get_object().if_contains(key); helper != nullptr && helper->is_string())
      found.helpers.emplace_back(helper->get_string());
  if (std::string store = text_at(file, "/credsStore"); !store.empty()) found.helpers.push_back(std::move(store));
  return found;
}

void Credentials::find(Turn& turn, const ImageName& image, const RegistryLogin& own, Then then) {
  if (!own.empty()) return then(turn, auth_header(own));
  std::vector<std::string> helpers;
  if (!config_.helper.empty()) helpers.push_back(config_.helper);
  const std::string registry = image.registry();
  if (config_.config.empty()) return ask_helpers(turn, registry, std::move(helpers), std::move(then));
  programs_.run(turn, {"cat", "--", config_.config}, "",
                [this, registry, helpers, then = std::move(then)](Turn& now, const world::ProgramRan& ran) mutable {
                  if (const std::string why = failure(ran); !why.empty())
                    return then(now, std::unexpected(fmt::format("Failed to open auth config file: {}, error: {}",
                                                                 config_.config, why)));
                  auto entry = read_login_file(ran.output, registry, hub_by_host_);
                  if (!entry) return then(now, std::unexpected(entry.error()));
                  if (!entry->header.empty()) return then(now, entry->header);
                  entry->helpers.insert(entry->helpers.end(), helpers.begin(), helpers.end());
                  ask_helpers(now, registry, std::move(entry->helpers), std::move(then));
                });
}

void Credentials::ask_helpers(Turn& turn, const std::string& registry, std::vector<std::string> helpers, Then then) {
  if (helpers.empty()) return then(turn, "");
  const std::string program = "docker-credential-" + helpers.front();
  helpers.erase(helpers.begin());
  programs_.run(turn, {program, "get"}, registry,
                [this, program, registry, helpers = std::move(helpers), then = std::move(then)](
                    Turn& now, const world::ProgramRan& ran) mutable {
                  // A helper without credentials for the registry prints this message to stdout and fails.
                  if (ran.output.find("credentials not found") != std::string::npos)
                    return ask_helpers(now, registry, std::move(helpers), std::move(then));
                  if (const std::string why = failure(ran); !why.empty())
                    return then(now, std::unexpected(fmt::format("{} with input \"{}\" failed with stderr: {}", program,
                                                                 registry, why)));
                  boost::system::error_code error;
                  const json::value login = json::parse(ran.output, error);
                  if (error) return then(now, std::unexpected(program + " did not print valid JSON"));
                  std::string header = header_of(text_at(login, "/Username"), text_at(login, "/Secret"), registry);
                  if (!header.empty()) return then(now, std::move(header));
                  ask_helpers(now, registry, std::move(helpers), std::move(then));
                });
}

}  // namespace core::drivers::engine
