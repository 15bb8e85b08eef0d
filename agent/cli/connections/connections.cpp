#include "agent/cli/connections/connections.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

#include <fmt/format.h>

#include "agent/cli/connections/server_list.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/json.hpp"
#include "core/base/text.hpp"

namespace agent::cli {
namespace {

using core::world::ClientTls;

constexpr std::pair<const char*, std::string Connection::*> connection_keys[] = {
    {"Address", &Connection::address},
    {"Region", &Connection::region},
    {"Namespace", &Connection::name_space},
    {"Token", &Connection::token},
    {"Expires", &Connection::expires},
    {"TLSServerName", &Connection::server_name},
    {"CACert", &Connection::ca},
    {"ClientCert", &Connection::certificate},
    {"ClientKey", &Connection::key}};

struct PemFile {
  const char* name;
  std::string Connection::* text;
  std::string ClientTls::* path;
};
constexpr PemFile pem_files[] = {{"/ca.pem", &Connection::ca, &ClientTls::ca_file},
                                 {"/cert.pem", &Connection::certificate, &ClientTls::cert_file},
                                 {"/key.pem", &Connection::key, &ClientTls::key_file}};
constexpr const char* connection_file = "/connection.json";

// Calls `visit` with each option that the connection has a value for, and with that value.
void each_option(ApiOptions& options, const Connection& connection, const std::string& folder, const auto& visit) {
  visit(options.region, connection.region);
  visit(options.name_space, connection.name_space);
  visit(options.token, connection.token);
  visit(options.tls.server_name, connection.server_name);
  for (const PemFile& file : pem_files)
    if (!(connection.*file.text).empty() && (file.text != &Connection::ca || options.tls.ca_path.empty()))
      visit(options.tls.*file.path, folder + file.name);
}

// `url` may have a path.
bool is_at_address(const std::string& url, const std::string& address) {
  return (url + '/').starts_with(address.ends_with('/') ? address : address + '/');
}

}  // namespace

std::string format_connection(const Connection& connection) {
  boost::json::object out;
  for (const auto& [key, field] : connection_keys)
    if (!(connection.*field).empty()) out[key] = connection.*field;
  if (!connection.servers.empty())
    out["Servers"] = boost::json::array(connection.servers.begin(), connection.servers.end());
  return pretty(out) + '\n';
}

std::expected<Connection, std::string> parse_connection(std::string text) {
  const auto json = parse_json_file(std::move(text));
  if (!json) return std::unexpected(json.error());
  Connection out;
  for (const auto& [key, value] : members(*json)) {
    if (key == "Servers") {
      for (const Json& server : items(*value)) out.servers.push_back(cli::text(server));
      if (value->is_array() && std::ranges::all_of(out.servers, is_server_address)) continue;
      return std::unexpected("Servers must be a list of addresses such as https://10.0.0.11:4646");
    }
    const auto* const known =
        std::ranges::find(connection_keys, key, [](const auto& row) { return std::string(row.first); });
    if (known == std::end(connection_keys)) return std::unexpected(fmt::format("unknown key \"{}\"", key));
    if (!value->is_string()) return std::unexpected(key + " must be a string");
    out.*known->second = value->get_string();
  }
  const auto has_scheme = [&](std::string_view scheme) {
    return out.address.starts_with(scheme) && out.address != scheme;
  };
  if (std::ranges::none_of(std::array{"https://", "http://", "unix://"}, has_scheme))
    return std::unexpected("the address must begin with https://, http:// or unix://");
  if (out.certificate.empty() != out.key.empty())
    return std::unexpected("a client certificate and its key must come together");
  return out;
}

std::expected<Connection, std::string> connection_of(const Streams& io, const ApiOptions& options) {
  if (!options.tls.ca_path.empty() || options.tls.skip_verify)
    return std::unexpected("a connection cannot have -ca-path or -tls-skip-verify; name the CA with -ca-cert");
  Connection out{public_address(io, options), options.region, options.name_space, options.token, "",
                 options.tls.server_name};
  for (const PemFile& file : pem_files) {
    if ((options.tls.*file.path).empty()) continue;
    auto bytes = read_text_input(io, options.tls.*file.path);
    if (!bytes) return std::unexpected(bytes.error());
    if (!bytes->contains("-----BEGIN ")) return std::unexpected(options.tls.*file.path + " is not a PEM file");
    out.*file.text = std::move(*bytes);
  }
  if (options.servers) options.servers->pass_on(io, out);
  return parse_connection(format_connection(out));
}

std::string public_address(const Streams& io, const ApiOptions& options) {
  return options.servers && options.servers->address() == options.address ? options.servers->public_address(io)
                                                                          : options.address;
}

std::map<std::string, std::string> variables_of(const Streams& io, const ApiOptions& options) {
  return {{"NOMAD_ADDR", public_address(io, options)},
          {"NOMAD_REGION", options.region},
          {"NOMAD_NAMESPACE", options.name_space},
          {"NOMAD_TOKEN", options.token},
          {"NOMAD_CACERT", options.tls.ca_file},
          {"NOMAD_CAPATH", options.tls.ca_path},
          {"NOMAD_CLIENT_CERT", options.tls.cert_file},
          {"NOMAD_CLIENT_KEY", options.tls.key_file},
          {"NOMAD_TLS_SERVER_NAME", options.tls.server_name},
          {"NOMAD_SKIP_VERIFY", options.tls.skip_verify ? "true" : ""}};
}

// Every user can see that this folder exists, but only root can read the configuration.
std::string advice_without_connection(const Streams& io) {
  if (!io.runs_programs || !file_exists(io, "/var/lib/nomad/cluster")) return "";
  return "\n\nThis machine is in a managed cluster, and you have no current connection to it. On a server, run the\n"
         "command as root, with sudo. Elsewhere, get a file from `nomad connection create NAME` on a server, and run\n"
         "`nomad connection add NAME FILE`. `nomad connection list` shows the connections that you have.";
}

std::string shell_word(std::string_view word) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("-_=./:,@").contains(static_cast<char>(c));
  };
  if (!word.empty() && std::ranges::all_of(word, is_plain)) return std::string(word);
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  return out + "'";
}

Connections::Connections(const Streams& io) : io_(io) {
  const auto variable = [&](const char* name) { return io.environment.contains(name) ? io.environment.at(name) : ""; };
  named_ = variable("NOMAD_CONNECTION");
  if (!variable("HOME").empty()) folder_ = variable("HOME") + "/.config/nomad/connections";
  if (variable("XDG_CONFIG_HOME").starts_with('/')) folder_ = variable("XDG_CONFIG_HOME") + "/nomad/connections";
}

std::expected<std::string, std::string> Connections::folder_of(const std::string& name) const {
  constexpr std::size_t max_name_bytes = 64;
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  if (folder_.empty()) return std::unexpected("neither HOME nor XDG_CONFIG_HOME is set");
  if (name.empty() || name.size() > max_name_bytes || name.starts_with('.') || name == "current" ||
      !std::ranges::all_of(name, is_plain))
    return std::unexpected(fmt::format(
        R"(invalid name "{}": use up to {} letters, digits, "-", "_" and ".", but no leading "." and not "current")",
        name, max_name_bytes));
  return folder_ + '/' + name;
}

std::vector<std::string> Connections::names() const {
  std::vector<std::string> out;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder_, ignored))
    if (is_file(io_, entry.path().string() + connection_file)) out.push_back(entry.path().filename());
  std::ranges::sort(out);
  return out;
}

std::string Connections::current() const {
  return folder_.empty()
             ? ""
             : std::string(core::base::trimmed(read_file(io_, folder_ + "/current", max_input_bytes).value_or("")));
}

std::string Connections::selected() const { return named_.empty() ? current() : named_; }

std::expected<Connection, std::string> Connections::read(const std::string& name) const {
  const auto folder = folder_of(name);
  if (!folder) return std::unexpected(folder.error());
  const std::string path = *folder + connection_file;
  if (!file_exists(io_, path))
    return std::unexpected(fmt::format(R"(there is no connection "{}"; see "nomad connection list")", name));
  const auto bytes = read_file(io_, path, max_input_bytes);
  auto out = bytes ? parse_connection(*bytes) : std::unexpected(bytes.error());
  if (!out) return std::unexpected(path + ": " + out.error());
  return out;
}

std::string Connections::current_address(const std::string& name, const Connection& connection) const {
  if (!connection.address.starts_with("https://")) return connection.address;
  return ServerList(io_, connection, folder_ + '/' + name, {}).current_address();
}

// The connection exists once its last file does, so an interrupted run can be repeated.
std::expected<std::string, std::string> Connections::add(const std::string& name, const Connection& connection) const {
  auto folder = folder_of(name);
  if (!folder) return folder;
  if (file_exists(io_, *folder + connection_file))
    return std::unexpected(
        fmt::format(R"(the connection "{0}" exists; run "nomad connection remove {0}" first)", name));
  std::error_code error;
  std::filesystem::create_directories(*folder, error);
  if (!error) std::filesystem::permissions(*folder, std::filesystem::perms::owner_all, error);
  if (error) return std::unexpected(*folder + ": " + error.message());
  std::vector<std::pair<std::string, std::string>> files;
  for (const PemFile& file : pem_files)
    if (!(connection.*file.text).empty()) files.emplace_back(*folder + file.name, connection.*file.text);
  Connection stored = connection;
  std::filesystem::remove(*folder + servers_file, error);
  if (!stored.servers.empty())
    files.emplace_back(*folder + servers_file, format_servers(std::exchange(stored.servers, {})));
  files.emplace_back(*folder + connection_file, format_connection(stored));
  for (const auto& [path, bytes] : files) {
    std::filesystem::remove(path, error);
    if (const auto written = write_new_file(io_, path, bytes); !written)
      return std::unexpected(path + ": " + written.error());
  }
  return folder;
}

std::expected<void, std::string> Connections::use(const std::string& name) const {
  if (const auto connection = read(name); !connection) return std::unexpected(connection.error());
  const std::string path = folder_ + "/current";
  const auto written =
      file_exists(io_, path) ? replace_file(io_, path, name + '\n') : write_new_file(io_, path, name + '\n');
  if (!written) return std::unexpected(path + ": " + written.error());
  return {};
}

std::expected<void, std::string> Connections::remove(const std::string& name) const {
  const auto folder = folder_of(name);
  if (!folder) return std::unexpected(folder.error());
  if (!file_exists(io_, *folder) && current() != name) return std::unexpected(read(name).error());
  std::error_code error;
  if (current() == name) std::filesystem::remove(folder_ + "/current", error);
  if (!error) std::filesystem::remove_all(*folder, error);
  if (error) return std::unexpected(*folder + ": " + error.message());
  return {};
}

bool Connections::applies_to(const ApiOptions& options) const {
  if (selected().empty()) return false;
  if (options.address.empty() || !named_.empty()) return true;
  const auto connection = read(selected());
  return connection && is_at_address(options.address, connection->address);
}

std::expected<void, std::string> Connections::complete(ApiOptions& options) const {
  if (!applies_to(options)) return {};
  const std::string name = selected();
  const auto connection = read(name);
  if (!connection) return std::unexpected(connection.error());
  const bool names_no_agent = options.address.empty();
  if (names_no_agent) options.address = connection->address;
  each_option(options, *connection, folder_ + '/' + name, [](std::string& option, const std::string& value) {
    if (option.empty()) option = value;
  });
  if (names_no_agent && options.address.starts_with("https://") && !options.tls.skip_verify)
    options.servers = std::make_shared<ServerList>(io_, *connection, folder_ + '/' + name, options.tls);
  if (options.servers && options.servers->is_of_member()) options.is_direct = true;
  return {};
}

void Connections::redirect(ApiOptions& options, const std::string& address) const {
  const bool was_used = applies_to(options);
  options.address = address;
  options.servers.reset();
  options.is_direct = false;
  options.advice.clear();
  const auto connection = read(selected());
  if (!was_used || !connection || applies_to(options)) return;
  each_option(options, *connection, folder_ + '/' + selected(), [&](std::string& option, const std::string& value) {
    // The user's own variables may have the same values.
    const auto gives_it = [&](const auto& variable) {
      return variable.first.starts_with("NOMAD_") && variable.second == value;
    };
    if (option == value && std::ranges::none_of(io_.environment, gives_it)) option.clear();
  });
}

}  // namespace agent::cli
