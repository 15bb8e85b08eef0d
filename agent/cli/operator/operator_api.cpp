// Implements `nomad operator api` and `nomad operator metrics`, which print raw HTTP API responses.
#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/cli/connections/connections.hpp"
#include "agent/cli/files.hpp"

namespace agent::cli {
namespace {

struct ApiFlags {
  std::string method, filter;
  std::vector<std::string> headers;  // each has the form "Name: value"
  bool dry_run = false, verbose = false;
};

bool has_scheme(std::string_view url) { return url.starts_with("http://") || url.starts_with("https://"); }

/// Whether the query string of `url` contains the parameter.
bool has_query_parameter(std::string_view url, std::string_view name) {
  const auto question = url.find('?');
  std::string_view query = question == std::string_view::npos ? "" : url.substr(question + 1);
  while (!query.empty()) {
    const std::string_view one = query.substr(0, query.find('&'));
    if (one.substr(0, one.find('=')) == name) return true;
    query.remove_prefix(std::min(one.size() + 1, query.size()));
  }
  return false;
}

/// Expands "/v1/jobs", "localhost:4646/v1/jobs" or "https://..." to a full URL, with parameters from flags and the
/// environment.
std::string whole_url(std::string_view typed, Api& api, const std::string& filter) {
  const ApiOptions& options = api.options();
  std::string out(typed);
  if (typed.starts_with('/')) {
    out = api.address_for(typed) + out;
  } else if (!has_scheme(typed)) {
    const bool is_sealed = options.address.starts_with("https://") || !options.tls.ca_file.empty() ||
                           !options.tls.ca_path.empty() || !options.tls.cert_file.empty();
    out = (is_sealed ? "https://" : "http://") + out;
  }
  const auto add = [&](std::string_view name, const std::string& value) {
    if (value.empty() || has_query_parameter(out, name)) return;
    out += fmt::format("{}{}={}", out.find('?') == std::string::npos ? '?' : '&', name, url_escaped(value));
  };
  add("filter", filter);
  add("namespace", options.name_space);
  add("region", options.region);
  return out;
}

/// Quotes a word for the shell.
std::string in_quotes(std::string_view word) {
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

/// Returns the equivalent curl command. Secrets from the environment appear as variable references, but a token passed
/// with -token appears in plain text.
std::string curl_command(Call& call, const ApiFlags& flags, const std::string& url) {
  std::vector<std::string> parts{"curl"};
  const core::world::ClientTls& tls = call.api().options().tls;
  if (flags.verbose) parts.emplace_back("--verbose");
  if (flags.method != "GET") parts.push_back("-X " + flags.method);
  if (call.io().has_input) parts.emplace_back("--data-binary @-");
  if (const std::string socket = call.api().by_hand(flags.method, url).unix_socket; !socket.empty())
    parts.push_back("--unix-socket " + in_quotes(socket));
  if (!tls.ca_file.empty()) parts.push_back("--cacert " + in_quotes(tls.ca_file));
  if (!tls.ca_path.empty()) parts.push_back("--capath " + in_quotes(tls.ca_path));
  if (!tls.cert_file.empty()) parts.push_back("--cert " + in_quotes(tls.cert_file));
  if (!tls.key_file.empty()) parts.push_back("--key " + in_quotes(tls.key_file));
  if (tls.skip_verify) parts.emplace_back("--insecure");
  for (const std::string& header : flags.headers) parts.push_back("-H " + in_quotes(header));
  const auto of_environment = call.io().environment.find("NOMAD_TOKEN");
  const std::string& token = call.api().options().token;
  if (of_environment != call.io().environment.end() && !token.empty() && token == of_environment->second)
    parts.emplace_back("-H \"X-Nomad-Token: ${NOMAD_TOKEN}\"");
  else if (!token.empty())
    parts.push_back("-H " + in_quotes("X-Nomad-Token: " + token));
  if (!call.api().options().basic_auth.empty()) parts.emplace_back("-u \"$NOMAD_HTTP_AUTH\"");
  parts.push_back(in_quotes(url));
  return join(parts, " \\\n  ");
}

}  // namespace

int operator_api(Call& call) {
  ApiFlags flags;
  call.flags.add("X", flags.method, "HTTP method. Default GET, or POST if standard input is a file or pipe.", "method")
      .add("H", flags.headers, "Additional HTTP header, as \"Name: value\". Can be repeated.", "header")
      .add("filter", flags.filter, "Filter the results with an expression.")
      .add("dryrun", flags.dry_run, "Print the equivalent curl command instead of sending the request.")
      .add("verbose", flags.verbose, "Print request and response details to standard error.");
  if (!call.parse()) return call.exit();
  if (call.args.empty()) return call.usage("A path or URL is required");
  if (call.args.size() > 1)
    return call.usage(
        fmt::format("operator api accepts exactly 1 argument, but {} arguments were found", call.args.size()));
  if (flags.method.empty()) flags.method = call.io().has_input ? "POST" : "GET";
  if (ApiOptions& options = call.api().options();
      !call.args[0].starts_with('/') && !options.address.starts_with("unix:"))
    Connections(call.io()).redirect(options, whole_url(call.args[0], call.api(), ""));
  const std::string url = whole_url(call.args[0], call.api(), flags.filter);
  if (flags.dry_run) {
    call.output(curl_command(call, flags, url));
    return 0;
  }
  const auto note = [&](const std::string& words) {
    if (flags.verbose) call.warn(words);
  };
  auto http = call.api().by_hand(flags.method, url);
  for (const std::string& header : flags.headers) {
    const auto colon = header.find(':');
    if (colon == std::string::npos || colon == 0)
      return call.usage(fmt::format("Invalid header {}: expected \"Name: value\"", quoted(header)));
    http.headers[header.substr(0, colon)] = trimmed(header.substr(colon + 1));
  }
  if (call.io().has_input) {
    note("* Reading request body from stdin.");
    auto body = read_input(call.io(), "-");
    if (!body) return call.fail("Error reading the request body: " + body.error());
    http.body = std::move(*body);
  }
  note(fmt::format("> {} {}", flags.method, url));
  for (const auto& [name, value] : http.headers) note(fmt::format("> {}: {}", name, value));
  note(">");
  http.on_chunk = [&](std::string_view bytes) {
    call.io().out(bytes);
    return true;
  };
  const auto answer = call.api().send(http);
  const std::string& advice = call.api().options().advice;
  if (!answer) return call.fail("Error performing request: " + answer.error() + advice);
  note(fmt::format("< {}", answer->status));
  for (const auto& [name, value] : answer->headers) note(fmt::format("< {}: {}", name, value));
  call.io().out(answer->body);
  if (answer->status == 400 && !advice.empty()) call.warn(advice);
  return 0;
}

int operator_metrics(Call& call) {
  bool pretty = false;
  std::string format;
  call.flags.add("pretty", pretty, "Indent the JSON.")
      .add("format", format, "Set to \"prometheus\" for the Prometheus text format. The default is JSON.", "format");
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  Query query;
  if (pretty) query["pretty"] = "1";
  if (!format.empty()) query["format"] = format;
  if (call.wants_format()) {
    const auto metrics = call.api().get("/v1/metrics", query);
    return metrics ? call.print_formatted(*metrics) : call.fail("Error querying metrics: " + metrics.error().text);
  }
  const auto metrics = call.api().bytes("/v1/metrics", query);
  if (!metrics) return call.fail("Error getting metrics: " + metrics.error().text);
  call.output(*metrics);
  return 0;
}

}  // namespace agent::cli
