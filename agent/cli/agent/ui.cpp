// Implements the `nomad ui` command and the web UI links that other commands print.
#include "agent/cli/agent/ui.hpp"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <utility>

#include "agent/cli/call.hpp"
#include "agent/cli/connections/connections.hpp"
#include "io-real/net/http/browser_proxy.hpp"

namespace agent::cli {
namespace {

/// Returns the UI path of the object with this ID prefix. On error, prints a message and returns the exit code.
std::expected<std::string, int> ui_path_of(Call& call, const std::string& prefix) {
  const Json question = boost::json::object{{"Prefix", prefix}, {"Context", "all"}};
  const auto answer = call.api().put("/v1/search", {}, &question);
  if (!answer) return std::unexpected(call.fail("Error querying search with id: " + answer.error().text));
  std::string path;
  std::vector<std::string> matches;
  for (const auto& [context, page] : {std::pair{"jobs", "jobs"},
                                      {"allocs", "allocations"},
                                      {"nodes", "clients"},
                                      {"evals", "evaluations"},
                                      {"deployment", "deployments"}})
    for (const Json& id : items(at(*answer, {"Matches", context}))) {
      path = fmt::format("/ui/{}/{}", page, url_escaped(text(id)));
      if (path.starts_with("/ui/jobs") && !call.asked_namespace().empty())
        path += "@" + url_escaped(call.asked_namespace());
      if (text(id) == prefix) return path;
      matches.push_back(fmt::format("  {} ({})", text(id), context));
    }
  if (matches.empty()) return std::unexpected(call.fail("Unable to resolve ID: " + quoted(prefix)));
  if (matches.size() > 1)
    return std::unexpected(
        call.fail(fmt::format("Multiple matches found for id {}\n\n{}", quoted(prefix), join(matches, "\n"))));
  return path;
}

int serve_ui(Call& call, const std::string& path, std::uint16_t port, bool show_url) {
  if (!call.io().runs_programs) return call.fail("The proxy cannot be simulated");
  Api& api = call.api();
  if (const auto reached = api.get("/v1/agent/ui"); !reached && reached.error().status != 404)
    return call.fail("Error querying the agent: " + reached.error().text);
  const std::string origin = api.address_for("");
  const std::string first = api.url_of(path.empty() ? "/ui/" : path, {});
  const std::string page = first.substr(first.rfind("/ui/"));
  // Any server will do for the UI's questions about "this agent".
  const auto choose_agent = [&api] { return api.address_for("/v1/"); };
  const auto announce = [&](const std::string& url) {
    call.output(fmt::format("URL for web UI: {}\nIt reaches {} with your credentials until you press Ctrl-C.", url,
                            public_address(call.io(), api.options())));
    if (show_url) return;
    if (const auto opened = open_in_browser(call.io(), url); !opened)
      call.warn("Open the URL yourself: " + opened.error());
  };
  return call.fail("Error starting the proxy: " +
                   io_real::net::http::serve_browser({api.by_hand("GET", origin), port, page, choose_agent}, announce));
}

}  // namespace

std::string ui_url(Api& api, const UiPage& page) { return api.url_of("/ui" + page.path, {}); }

std::string ui_name(Api& api, std::string_view name) {
  const std::string& name_space = api.options().name_space;
  return url_escaped(name) + "@" + (name_space.empty() || name_space == "*" ? "default" : url_escaped(name_space));
}

bool wants_ui_hints(const Streams& io, Api& api) {
  if (const auto set = io.environment.find("NOMAD_CLI_SHOW_HINTS"); set != io.environment.end())
    if (const auto wanted = config::parse_bool(set->second)) return *wanted;
  if (!io.is_terminal) return false;
  const auto settings = api.get("/v1/agent/ui");
  return settings && at(*settings, "Enabled") == true && at(*settings, "ShowCLIHints") == true;
}

std::expected<void, std::string> open_in_browser(const Streams& io, std::string url) {
  if (!io.runs_programs) return std::unexpected("running external programs is disabled");
  std::string program = "xdg-open";
  const std::array<char*, 3> arguments{program.data(), url.data(), nullptr};
  pid_t child = 0;
  if (const int error = ::posix_spawnp(&child, program.c_str(), nullptr, nullptr, arguments.data(), environ))
    return std::unexpected(program + ": " + std::generic_category().message(error));
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
  if (status != 0) return std::unexpected(program + " failed");
  return {};
}

int open_ui(Call& call) {
  bool authenticate = false, show_url = false;
  std::optional<bool> proxy;
  std::int64_t port = 0;
  call.flags.add("authenticate", authenticate, "Exchange your ACL token for a one-time token and add it to the URL.")
      .add("show-url", show_url, "Print the URL instead of opening a browser.")
      .add("port", port, "Local port of the proxy. Default: any free port.")
      .add("proxy", proxy,
           "Serve the UI on 127.0.0.1 with your token and certificate, until interrupted. This is the default with "
           "-port, and "
           "with a named connection unless -authenticate is given.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes no or one optional argument, [<identifier>]");
  const auto path = call.args.empty() ? std::string() : ui_path_of(call, call.args[0]);
  if (!path) return path.error();
  if (!std::in_range<std::uint16_t>(port)) return call.usage("-port must be from 0 to 65535");
  if (proxy.value_or(port != 0 || (!authenticate && Connections(call.io()).applies_to(call.api().options()))))
    return serve_ui(call, *path, static_cast<std::uint16_t>(port), show_url);
  Query query;
  if (authenticate) {
    const auto token = call.api().put("/v1/acl/token/onetime");
    if (!token) return call.fail("Could not get one-time token: " + token.error().text);
    query["ott"] = text(at(*token, {"OneTimeToken", "OneTimeSecretID"}));
  }
  const std::string url = call.api().url_of(*path, query);
  if (show_url) {
    call.output("URL for web UI: " + url);
    return 0;
  }
  call.output("Opening URL " + quoted(call.api().url_of(*path, {})) + (authenticate ? " with one-time token" : ""));
  const auto opened = open_in_browser(call.io(), url);
  return opened ? 0 : call.fail("Error opening URL: " + opened.error());
}

}  // namespace agent::cli
