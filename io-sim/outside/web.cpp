#include "io-sim/outside/web.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/text.hpp"
#include "io-sim/outside/metadata.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

std::string refused_at(const std::string& address) { return "dial tcp " + address + ": connect: connection refused"; }

world::HttpAnswered unanswered(world::WorkToken token, const std::string& host, const CallFailure& failure) {
  return {.token = token,
          .error = failure.kind == CallFailure::Kind::refused ? refused_at(host) : failure.text(),
          .code = failure.code()};
}

std::string no_socket_for(const std::string& address) {
  return "dial tcp " + address + ": connect: too many open files";
}

enum class Listening { nobody, unhealthy, healthy };

// Tasks of one allocation may share a port. The port is unhealthy if any of them is.
Listening listening_at(const AgentLink& link, const std::string& address, std::string_view path = {}) {
  const auto at = core::Address::parse(address, 80);
  if (!at) return Listening::nobody;
  const auto node = link.world().node_at(*at);
  const Host& host = link.world().host(node.value_or(link.node()));
  const auto listens = [&](const world::TaskKey& key, const HostTask& task) {
    if (node) return task.listens(link.now(), at->port);
    const auto network = host.networks().find(key.alloc_id);
    return !task.ended && network != host.networks().end() && network->second.address == at->ip_text() &&
           task.own_ports.contains(at->port);
  };
  Listening out = Listening::nobody;
  for (const auto& [key, task] : host.tasks()) {
    if (!listens(key, task)) continue;
    if (!task.is_healthy(link.now()) || (task.life.is_standby && path == "/primary")) return Listening::unhealthy;
    out = Listening::healthy;
  }
  return out;
}

bool call_site(AgentLink& link, const world::CallHttp& call) {
  const auto& script = link.world().script_site;
  const std::optional<Page> page = script ? script(call) : std::nullopt;
  if (!page) return false;
  link.call(http_call(link, Service("identity"), call, [token = call.token, page] {
    return world::HttpAnswered{.token = token, .status = page->status, .headers = page->headers, .body = page->body};
  }));
  return true;
}

bool call_agent(AgentLink& link, const world::CallHttp& call) {
  World& all = link.world();
  const auto [host, target] = host_and_target(call.url);
  const auto address = core::Address::parse(host, 0);
  const auto node = address && address->port == World::http_port ? all.node_at(*address) : std::nullopt;
  if (!node) return false;
  const auto answer = link.await(http_call(link, std::nullopt, call, nullptr));
  if (!all.network().reaches(link.node(), *node) || !all.network().reaches(*node, link.node())) return true;
  world::ApiRequested request{{}, call.method, target, {}, call.body};
  for (const auto& [name, values] : call.headers) {
    if (!values.empty()) request.headers[core::base::lower_case(name)] = values.front();
  }
  const CallFailure failure{all.is_up(*node) ? CallFailure::Kind::answer_lost : CallFailure::Kind::refused};
  all.ask(
      *node, std::move(request),
      [answer, failed = unanswered(call.token, host, failure),
       limit = call.answer_limit == 0 ? std::string::npos : call.answer_limit](std::optional<world::ApiAnswered> got) {
        if (!got) return answer(failed);
        answer(world::HttpAnswered{failed.token, got->status, {}, got->body.substr(0, limit), ""});
      });
  return true;
}

bool call_task(AgentLink& link, const world::CallHttp& call) {
  link.call(http_call(link, std::nullopt, call, [&link, token = call.token, url = call.url] {
    const auto [host, path] = host_and_target(url);
    const Listening listening = listening_at(link, host, path);
    if (listening == Listening::nobody) return unanswered(token, host, {});
    return world::HttpAnswered{.token = token, .status = std::uint16_t(listening == Listening::healthy ? 200 : 503)};
  }));
  return true;
}

// The first service that handles the URL responds.
constexpr std::array http_services{call_consul, call_vault, call_site, call_metadata, call_agent, call_task};

}  // namespace

std::pair<std::string, std::string> host_and_target(const std::string& url) {
  const std::size_t scheme = url.find("://");
  const std::size_t begin = scheme == std::string::npos ? 0 : scheme + 3;
  const std::size_t end = std::min(url.find('/', begin), url.size());
  return {url.substr(begin, end - begin), end == url.size() ? "/" : url.substr(end)};
}

bool is_healthy_at(const AgentLink& link, const std::string& address) {
  return listening_at(link, address) == Listening::healthy;
}

OutsideCall http_call(const AgentLink& link, std::optional<Service> service, const world::CallHttp& call,
                      std::function<world::HttpAnswered()> serve) {
  return {.service = service,
          .token = call.token,
          .takes = link.program_time(),
          .timeout = call.timeout,
          .serve = std::move(serve),
          .fail = [token = call.token, host = host_and_target(call.url).first](const CallFailure& failure) {
            return unanswered(token, host, failure);
          }};
}

void call_http(AgentLink& link, const world::CallHttp& call) {
  if (link.lacks_descriptors())
    return link.tell(world::HttpAnswered{.token = call.token,
                                         .error = no_socket_for(host_and_target(call.url).first),
                                         .code = world::ErrorCode::no_resources},
                     link.file_time());
  for (const auto& takes : http_services)
    if (takes(link, call)) return;
}

// In the simulation, an unhealthy task refuses connections.
void connect_tcp(AgentLink& link, const world::ConnectTcp& call) {
  if (link.lacks_descriptors())
    return link.tell(world::TcpConnected{call.token, no_socket_for(call.address), world::ErrorCode::no_resources},
                     link.file_time());
  const bool healthy = is_healthy_at(link, call.address);
  link.call(
      {.token = call.token,
       .takes = link.program_time(),
       .timeout = call.timeout,
       .serve = [call, healthy] { return world::TcpConnected{call.token, healthy ? "" : refused_at(call.address)}; },
       .fail = [token =
                    call.token](const CallFailure& failure) { return world::TcpConnected{token, failure.text()}; }});
}

}  // namespace io_sim
