// nomad-sim serve: the HTTP API and the web UI of a run's agents, beside the debugger's console.
#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <deque>

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>
#include <boost/asio/io_context.hpp>

#include "simulator/report/story.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/debugged_run.hpp"
#include "simulator/tools/serve/gateway.hpp"
#include "simulator/tools/serve/web_ui.hpp"

namespace simulator::commands {
namespace {

namespace http = io_real::net::http;

constexpr std::uint64_t max_speed = 1000;
constexpr std::string_view clock_help = "  play, pause            let time run, or stop it\n";

// Reads the console without blocking, and without changing the flags of a terminal that the shell shares.
class Console {
 public:
  Console() { std::signal(SIGTTIN, SIG_IGN); }  // in the background, a read fails instead of stopping the process

  std::optional<std::string> next_line() {
    pollfd input{STDIN_FILENO, POLLIN, 0};
    if (is_open_ && !pending_.contains('\n') && ::poll(&input, 1, 0) > 0) {
      char bytes[4096];
      const ssize_t count = ::read(STDIN_FILENO, bytes, sizeof bytes);
      is_open_ = count > 0 || (count < 0 && (errno == EIO || errno == EINTR || errno == EAGAIN));
      if (count > 0) pending_.append(bytes, static_cast<std::size_t>(count));
      if (!is_open_ && !pending_.empty()) pending_ += '\n';
    }
    const std::size_t end = pending_.find('\n');
    if (end == std::string::npos) return std::nullopt;
    std::string line = pending_.substr(0, end);
    pending_.erase(0, end + 1);
    return line;
  }

 private:
  std::string pending_;
  bool is_open_ = true;
};

// Answers what needs no agent. The UI works below each agent's prefix, as it does behind a proxy.
http::StaticFiles files_of(const WebUi* ui, const std::vector<std::string>& agents) {
  return [ui, agents](const http::HttpRequest& request) -> std::optional<core::world::ApiAnswered> {
    const auto host = request.headers.find("host");
    if (host != request.headers.end() && !serve::is_loopback_host(host->second))
      return core::world::ApiAnswered{.status = 403, .body = "nomad-sim: use the address 127.0.0.1 or localhost"};
    const serve::Addressed to = serve::split_agent(request.target, agents);
    if (!to.agent.empty() && to.target == "/")
      return core::world::ApiAnswered{.status = 307, .headers = {{"Location", "/" + to.agent + "/ui/"}}};
    if (ui == nullptr) return std::nullopt;
    return ui->files({.method = request.method, .target = to.target, .headers = request.headers});
  };
}

void print_banner(const std::string& address, const std::string& token, const serve::Gateway::Config& config) {
  fmt::print("\n  export NOMAD_ADDR=http://{}\n", address);
  if (!token.empty()) fmt::print("  export NOMAD_TOKEN={}\n", token);
  fmt::print(
      "\nWeb UI: http://{0}/ui/\nRequests go to {1}. For another agent, add its name: http://{0}/{2}\n"
      "Time stands still until you write through the API or type `play`. Type `help` for all commands.\n",
      address, config.default_agent.empty() ? "the leader" : config.default_agent, config.agents.back());
  std::fflush(stdout);
}

// False after `quit`.
bool answer_console(Console& console, serve::Gateway& gateway) {
  while (const auto line = console.next_line()) {
    const debug::Session::Outcome outcome = gateway.carry_out(*line);
    const bool is_help = outcome.text == debug::Session::help();
    fmt::print("{}{}{}", is_help ? clock_help : "", outcome.text, outcome.wrong ? "\n" : "");
    std::fflush(stdout);
    if (outcome.quit) return false;
  }
  return true;
}

int serve_session(debug::Session& session, const WebUi* ui, std::uint16_t port, core::Duration at,
                  serve::Gateway::Config config) {
  boost::asio::io_context context;
  std::deque<core::world::Event> events;
  const auto server = http::HttpServer::open(
      context, {.addresses = {core::Address::parse("127.0.0.1", port).value()}, .files = files_of(ui, config.agents)},
      [&](core::world::Event event) { events.push_back(std::move(event)); });
  if (!server) return refuse("serve", server.error());
  const std::string news = session.pass_until(core::Instant{} + at);
  if (session.is_lost()) return refuse_file(news);
  fmt::print("{}{}Serving the run at {}.\n", news, news.empty() ? "" : "\n", time_text(session.time()));
  const std::string token = session.operator_token();
  config.has_acls = !token.empty();
  print_banner((*server)->addresses().front().text(), token, config);
  (*server)->start();
  serve::Gateway gateway(session, **server, std::move(config));
  for (Console console; answer_console(console, gateway); gateway.tick()) {
    if (events.empty()) context.run_one_for(serve::Gateway::tick_interval / 2);
    context.poll();
    if (events.empty()) continue;
    const core::world::Event event = std::move(events.front());
    events.pop_front();
    gateway.handle(event);
  }
  return exit_held;
}

}  // namespace

int serve_run(const Invocation& invocation) {
  DebuggedRun run;
  core::Duration at{};
  std::uint64_t port = 0;
  serve::Gateway::Config config;
  Options options("serve FILE --at T [options]",
                  "Serve the HTTP API and the web UI of a simulated cluster on 127.0.0.1, at one moment of a run. FILE "
                  "is a\nscenario (.yaml) or a replay file. Reads do not change the run. Writes become part of it, and "
                  "let time\nrun while requests keep coming. Standard input takes the commands of `nomad-sim debug`, "
                  "`play` and `pause`.");
  options.duration("--at", at, "T", "the virtual time to serve, such as 45s");
  run.add_options(options);
  options.text("--agent", config.default_agent, "NAME", "the agent for requests that name none (default: the leader)");
  options.number("--port", port, "N", "the port to listen on (default: any free port)", 0, 65535);
  options.number("--speed", config.speed, "N", "virtual seconds per real second while time runs (default: 1)", 1,
                 max_speed);
  const auto files = options.parse(invocation.arguments);
  if (!files) return refuse("serve", files.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (const auto exit = run.load("serve", options, *files)) return *exit;
  if (!options.given("--at")) return refuse("serve", "--at is required, such as --at 45s");
  // The run's process is forked first, so that it inherits no socket.
  debug::Session session = run.start(true);
  config.agents = session.node_names();
  if (!config.default_agent.empty() && std::ranges::count(config.agents, config.default_agent) == 0)
    return refuse("serve", fmt::format("this run has no agent \"{}\"; it has {}", config.default_agent,
                                       list_text(config.agents)));
  return serve_session(session, invocation.web_ui, static_cast<std::uint16_t>(port), at, std::move(config));
}

}  // namespace simulator::commands
