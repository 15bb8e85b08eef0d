#include "io-sim/outside/vault_secrets.hpp"

#include <algorithm>
#include <set>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "core/artifact/url.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

namespace json = boost::json;
using SecretsByPath = std::map<std::string, VaultSecrets::Fields>;

constexpr int seconds_of_a_day = 86'400;

// Answers for mounts without listed secrets. The "kv" mount, and any mount read as "MOUNT/data/...", is KV version 2.
// "database" issues leases. "pki" issues certificates that are valid for two minutes, or for a day if the path ends in
// "/lasting". A path that ends in "/missing" returns 404. Other secrets contain a password.
void generate_secret(std::string_view path, TrueTime now, world::HttpAnswered& out) {
  const std::string serial = std::to_string(now.ns);
  if (path.starts_with("/v1/sys/internal/ui/mounts/kv/"))
    out.body = R"({"data":{"type":"kv","path":"kv/","options":{"version":"2"}}})";
  else if (path.starts_with("/v1/sys/internal/"))
    out.status = 403;
  else if (path.ends_with("?list=true"))
    out.body = R"({"data":{"keys":["db"]}})";
  else if (path.ends_with("/missing"))
    out.status = 404;
  else if (path.substr(std::min(path.find('/', std::string_view("/v1/").size()), path.size())).starts_with("/data/"))
    out.body = R"({"data":{"data":{"password":"simulated"},"metadata":{"version":1,"destroyed":false,"tags":["a"]}}})";
  else if (path == "/v1/sys/leases/renew")
    out.body = R"({"renewable":true,"lease_duration":60})";
  else if (path.starts_with("/v1/database/"))
    out.body = R"({"lease_id":"database/)" + serial + R"(","renewable":true,"lease_duration":60,"data":{"password":")" +
               serial + R"("}})";
  else if (path.starts_with("/v1/pki"))
    out.body = R"({"lease_duration":)" + std::string(path.ends_with("/lasting") ? "86400" : "120") +
               R"(,"data":{"certificate":")" + serial +
               R"(","private_key":"key","issuing_ca":"authority","ca_chain":["authority"]}})";
  else
    out.body = R"({"lease_duration":0,"data":{"password":"simulated"}})";
}

bool remove_prefix(std::string& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.erase(0, prefix.size());
  return true;
}

std::string without_outer_slashes(std::string path) {
  path.erase(0, path.find_first_not_of('/'));
  return path.substr(0, path.find_last_not_of('/') + 1);
}

json::object object_of_fields(const VaultSecrets::Fields& fields) {
  json::object out;
  for (const auto& [name, value] : fields) out[name] = value;
  return out;
}

// Returns null if the folder is empty.
json::value list_secrets(const SecretsByPath& secrets, const std::string& folder) {
  const std::string prefix = folder.empty() ? "" : folder + '/';
  std::set<std::string> names;
  for (const auto& [path, fields] : secrets) {
    if (!path.starts_with(prefix)) continue;
    const std::size_t slash = path.find('/', prefix.size());
    names.insert(path.substr(prefix.size(), slash == std::string::npos ? slash : slash + 1 - prefix.size()));
  }
  if (names.empty()) return nullptr;
  return json::object{{"keys", json::array(names.begin(), names.end())}};
}

// These two return the "data" of the response, or null if there is no such secret.
json::value read_version_1(const SecretsByPath& secrets, const std::string& path, bool lists) {
  if (lists) return list_secrets(secrets, path);
  const auto found = secrets.find(path);
  if (found == secrets.end()) return nullptr;
  return object_of_fields(found->second);
}

json::value read_version_2(const SecretsByPath& secrets, std::string path, bool lists, bool writes) {
  const json::object metadata{{"version", 1}, {"destroyed", false}, {"deletion_time", ""}};
  if (lists && path == "metadata") return list_secrets(secrets, "");
  if (remove_prefix(path, "metadata/")) {
    if (lists) return list_secrets(secrets, path);
    if (!secrets.contains(path)) return nullptr;
    return json::object{{"current_version", 1}, {"versions", json::object{{"1", metadata}}}};
  }
  if (lists || !remove_prefix(path, "data/")) return nullptr;
  if (writes) return metadata;
  const auto found = secrets.find(path);
  if (found == secrets.end()) return nullptr;
  return json::object{{"data", object_of_fields(found->second)}, {"metadata", metadata}};
}

}  // namespace

VaultSecrets::VaultSecrets(const SecretsByPath& secrets, const std::map<std::string, std::uint32_t>& kv_versions) {
  for (const auto& [mount, version] : kv_versions) mounts_[without_outer_slashes(mount) + '/'].version = version;
  for (const auto& [written, fields] : secrets) {
    std::string path = without_outer_slashes(written);
    std::string name = mount_of(path);
    if (name.empty() && (path.starts_with("database/") || path.starts_with("pki"))) {
      issued_[path] = fields;
      continue;
    }
    if (name.empty()) name = path.substr(0, path.find('/')) + '/';
    Mount& mount = mounts_[name];
    path.erase(0, name.size());
    if (mount.version == 2) remove_prefix(path, "data/");
    mount.secrets[path] = fields;
  }
}

std::string VaultSecrets::mount_of(const std::string& path) const {
  std::string out;
  for (const auto& [name, mount] : mounts_)
    if ((path + '/').starts_with(name)) out = name;  // a longer name sorts later
  return out;
}

void VaultSecrets::answer(std::string_view method, std::string_view target, TrueTime now,
                          world::HttpAnswered& out) const {
  std::string path = without_outer_slashes(core::artifact::unescaped(std::string(target.substr(0, target.find('?')))));
  remove_prefix(path, "v1/");
  const bool asks_for_mount = remove_prefix(path, "sys/internal/ui/mounts/");
  path = without_outer_slashes(path);
  const std::string name = mount_of(path);
  if (name.empty()) {
    generate_secret(target, now, out);
    const auto listed = issued_.find(path);
    if (listed == issued_.end() || out.status != 200 || asks_for_mount) return;
    json::value body = json::parse(out.body);
    for (const auto& [field, value] : listed->second) body.at("data").as_object()[field] = value;
    if (path.starts_with("pki")) body.at("lease_duration") = seconds_of_a_day;
    out.body = json::serialize(body);
    return;
  }
  const Mount& mount = mounts_.at(name);
  const bool lists = target.ends_with("?list=true");
  path.erase(0, name.size());
  json::value data;
  if (asks_for_mount)
    data = json::object{
        {"type", "kv"}, {"path", name}, {"options", json::object{{"version", std::to_string(mount.version)}}}};
  else if (mount.version == 1)
    data = read_version_1(mount.secrets, path, lists);
  else
    data = read_version_2(mount.secrets, path, lists, method != "GET");
  if (data.is_null()) out.status = 404;
  out.body = data.is_null() ? R"({"errors":[]})"
                            : json::serialize(json::object{{"lease_duration", 0}, {"data", std::move(data)}});
}

}  // namespace io_sim
