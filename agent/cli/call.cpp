#include "agent/cli/call.hpp"

#include <sys/random.h>

#include <algorithm>
#include <variant>

#include <fmt/format.h>
#include <utility>

#include "agent/cli/connections/connections.hpp"
#include "agent/cli/output/go_data.hpp"
#include "core/template/template.hpp"

namespace agent::cli {

Call::Call(const Command& command, std::span<const std::string> given, Streams& io)
    : command_(command), given_(given), io_(io), api_(io, ApiOptions{}) {
  read_environment();
  auto& options = api_.options();
  asked_
      .add("address", options.address,
           "Address of the agent. Overrides NOMAD_ADDR and the named connection. Default http://127.0.0.1:4646.", "url")
      .add("region", options.region,
           "Region to use. Overrides NOMAD_REGION and the named connection. Defaults to the agent's region.", "name")
      .add("namespace", options.name_space, "Namespace to use. Overrides NOMAD_NAMESPACE and the named connection.",
           "name")
      .add("token", options.token, "Secret ID of the ACL token. Overrides NOMAD_TOKEN.", "secret")
      .add("ca-cert", options.tls.ca_file,
           "CA certificate file for verifying the agent's certificate. Overrides NOMAD_CACERT.", "file")
      .add("ca-path", options.tls.ca_path, "Directory of CA certificates. Overrides NOMAD_CAPATH.", "dir")
      .add("client-cert", options.tls.cert_file,
           "Client certificate file, required if the agent sets tls.verify_https_client. Overrides NOMAD_CLIENT_CERT.",
           "file")
      .add("client-key", options.tls.key_file,
           "Private key file of the client certificate. Overrides NOMAD_CLIENT_KEY.", "file")
      .add("tls-server-name", options.tls.server_name,
           "Server name to verify in the agent's certificate, instead of the host in -address. Overrides "
           "NOMAD_TLS_SERVER_NAME.",
           "name")
      .add("tls-skip-verify", options.tls.skip_verify,
           "Skip TLS certificate verification, which allows man-in-the-middle attacks. Also set by NOMAD_SKIP_VERIFY.")
      .add("insecure", options.tls.skip_verify, "The same as -tls-skip-verify.")
      .add("no-color", no_color_, "Disable colored output. Also set by NOMAD_CLI_NO_COLOR or NO_COLOR.")
      .add("force-color", force_color_,
           "Use colors even if stdout is not a terminal. Also set by NOMAD_CLI_FORCE_COLOR.");
}

void Call::read_environment() {
  const auto read = [&](const char* name, std::string& into) {
    if (const auto value = io_.environment.find(name); value != io_.environment.end() && !value->second.empty()) {
      into = value->second;
    }
  };
  auto& options = api_.options();
  read("NOMAD_ADDR", options.address);
  read("NOMAD_REGION", options.region);
  read("NOMAD_NAMESPACE", options.name_space);
  usual_namespace_ = options.name_space;
  read("NOMAD_TOKEN", options.token);
  read("NOMAD_HTTP_AUTH", options.basic_auth);
  read("NOMAD_CACERT", options.tls.ca_file);
  read("NOMAD_CAPATH", options.tls.ca_path);
  read("NOMAD_CLIENT_CERT", options.tls.cert_file);
  read("NOMAD_CLIENT_KEY", options.tls.key_file);
  read("NOMAD_TLS_SERVER_NAME", options.tls.server_name);
  std::string skip_verify;
  read("NOMAD_SKIP_VERIFY", skip_verify);
  options.tls.skip_verify = config::parse_bool(skip_verify).value_or(false);
}

void Call::formats() {
  flags.add("json", json_, "Print the result as JSON.");
  flags.add("t", template_, "Format the result with a Go template.", "template");
}

void Call::takes_ui_flag() { flags.add("ui", ui_, "Also open the page in the web UI."); }

void Call::set_ui_page(UiPage page) {
  ui_page_ = std::move(page);
  if (!ui_) return;
  if (const auto opened = open_in_browser(io_, ui_url(api_, *ui_page_)); !opened)
    warn("Failed to open browser: " + opened.error());
}

void Call::print_ui_hint() {
  if (ui_page_ && !wants_format() && wants_ui_hints(io_, api_))
    io_.err(fmt::format("\n==> {} in the Web UI: {}\n", ui_page_->description, ui_url(api_, *ui_page_)));
}

bool Call::parse() {
  auto all = flags;
  // Scripts pass the same connection flags to every command, so those that ask no agent accept them, too.
  if (command_.asks || declared_ == nullptr) all.add(asked_);
  if (declared_ != nullptr) {
    *declared_ = std::move(all);
    return false;
  }
  ApiOptions& options = api_.options();
  const std::string usual_address = std::exchange(options.address, "");
  auto parsed = all.parse(given_);
  const auto set = [&](const char* name) {
    const auto value = io_.environment.find(name);
    return value != io_.environment.end() && !value->second.empty();
  };
  if (options.address.empty() && set("NOMAD_ADDR")) options.address = usual_address;
  const bool had_namespace = !options.name_space.empty();
  const auto connected = command_.asks ? Connections(io_).complete(options) : std::expected<void, std::string>();
  if (options.address.empty()) {
    options.address = usual_address;
    if (command_.asks) options.advice = advice_without_connection(io_);
  }
  if (!had_namespace && !options.name_space.empty()) usual_namespace_ = options.name_space;
  if (!parsed && parsed.error().help) {
    print_help();
    return false;
  }
  if (!parsed) {
    error(parsed.error().message);
    error(fmt::format("For additional help try 'nomad {} -help'", command_.name));
    exit_ = 1;
    return false;
  }
  if (!connected) {
    exit_ = fail("Error reading the connection: " + connected.error());
    return false;
  }
  args = std::move(*parsed);
  asked_namespace_ = options.name_space;
  const bool refused = no_color_ || set("NOMAD_CLI_NO_COLOR") || set("NO_COLOR");
  const bool forced = force_color_ || set("NOMAD_CLI_FORCE_COLOR") || set("CLICOLOR_FORCE");
  paint_.on = force_color_ || (!refused && (forced || io_.is_terminal));
  if (json_ && !template_.empty()) {
    exit_ = fail("Both json and template formatting are not allowed");
    return false;
  }
  return true;
}

bool Call::parse_flags_only() {
  if (!parse()) return false;
  if (!args.empty()) exit_ = usage("This command takes no arguments");
  return args.empty();
}

bool Call::parse_one(std::string_view name) {
  if (!parse()) return false;
  if (args.size() != 1) exit_ = usage(fmt::format("This command takes one argument: {}", name));
  return args.size() == 1;
}

void Call::print_help() {
  auto out = fmt::format("Usage: nomad {} {}\n\n{}\n", command_.name, command_.arguments, command_.help);
  if (!command_.examples.empty()) {
    out += "\nExamples:\n\n";
    for (const std::string& line : lines_of(command_.examples)) out += fmt::format("  $ {}\n", line);
  }
  if (const auto own = flags.usage(); !own.empty()) out += "\nOptions:\n\n" + own;
  if (command_.asks) out += "\nGeneral options:\n\n" + asked_.usage();
  output(trimmed(out));
}

Style Call::style(bool verbose) const { return {verbose, io_.now(), paint_}; }

void Call::output(std::string_view words) { io_.out(paint_.finish(words) + "\n"); }
void Call::error(std::string_view words) { io_.err(paint_.finish(paint_.red(words)) + "\n"); }
void Call::warn(std::string_view words) { io_.err(paint_.finish(paint_.yellow(words)) + "\n"); }

int Call::usage(std::string_view words) {
  error(words);
  error(fmt::format("For additional help try 'nomad {} -help'", command_.name));
  return 1;
}

int Call::fail(std::string_view words) {
  error(words);
  return 1;
}

int Call::print_formatted(const Json& value) {
  if (json_) {
    output(pretty(value));
    return 0;
  }
  return print_by_template(value, template_);
}

int Call::print_by_template(const Json& value, const std::string& words) {
  namespace templates = core::templates;
  std::string secret(32, '\0');  // for the keys and salts that a template generates
  if (getrandom(secret.data(), secret.size(), 0) != std::ssize(secret)) return fail("Error: cannot get random bytes");
  const auto rendered = templates::render({.text = words,
                                           .now = {io_.now()},
                                           .missing_key = templates::MissingKey::nothing,
                                           .data = template_data(value),
                                           .secret = secret});
  if (!rendered) return fail("Error formatting the data using template: " + rendered.error().message);
  // A script gets the values unchanged.
  const std::string& result = std::get<templates::Rendered>(*rendered).text;
  io_.out((io_.is_terminal ? paint_.finish(result) : result) + "\n");
  return 0;
}

int Call::print(const Json& value, std::string_view words) {
  if (wants_format()) return print_formatted(value);
  output(words);
  return 0;
}

void Call::print_next_page() {
  if (api_.next_token().empty()) return;
  std::string line = fmt::format("nomad {}", command_.name);
  for (std::size_t i = 0; i + args.size() < given_.size(); ++i) {
    const std::string& word = given_[i];
    if (word == "-page-token" || word == "--page-token")
      ++i;
    else if (word != "--" && !word.starts_with("-page-token=") && !word.starts_with("--page-token="))
      line += " " + shell_word(word);
  }
  line += " -page-token " + shell_word(api_.next_token());
  for (const std::string& word : args) line += " " + shell_word(word);
  output("\nResults have been paginated. To get the next page run:\n\n" + line);
}

std::string even_prefix(std::string_view id) {
  std::size_t digits = 0;
  for (const char c : id) digits += c != '-';
  return std::string(id.substr(0, id.size() - digits % 2));
}

}  // namespace agent::cli
