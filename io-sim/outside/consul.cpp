#include "io-sim/consul.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/artifact/url.hpp"
#include "core/describe/text.hpp"
#include "io-sim/outside/consul_catalog.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

namespace json = boost::json;

constexpr std::string_view deregister_path = "/v1/agent/service/deregister/";
constexpr std::string_view service_path = "/v1/agent/service/";
constexpr const char* sidecar_suffix = "-sidecar-proxy";
constexpr std::string_view report_path = "/v1/agent/check/update/";
constexpr std::uint16_t not_found = 404;
constexpr std::uint16_t no_such_check = 500;

json::value member(const json::object& object, std::string_view name, const json::value& otherwise) {
  const json::value* const found = object.if_contains(name);
  return found == nullptr ? otherwise : *found;
}

}  // namespace

void Consul::start(bool has_forgotten) {
  up_ = true;
  new_sidecars_.clear();
  if (has_forgotten) forget();
}

void Consul::forget() {
  ++changes_;
  services_.clear();
  checks_.clear();
  schedules_.clear();
}

world::HttpAnswered Consul::answer(const world::CallHttp& call) {
  world::HttpAnswered out{.token = call.token, .status = 200, .headers = {}, .body = {}, .error = {}};
  const std::string whole = call.url.substr(std::string_view(url).size());
  const std::string path = core::artifact::unescaped(whole.substr(0, whole.find('?')));
  json::error_code error;
  const json::value body = call.body.empty() ? json::value(json::object{}) : json::parse(call.body, error);
  if (auto own = acl_ && body.is_object() ? acl_->answer(call, path, body.get_object()) : std::nullopt) {
    own->token = call.token;
    return std::move(*own);
  }
  if (call.method != "GET") ++changes_;
  if (path == "/v1/agent/self") {
    out.body = json::serialize(self());
  } else if (path == "/v1/config") {
    config_entries_.emplace(body.at("Name").as_string());
  } else if (path == "/v1/agent/services") {
    out.body = json::serialize(services_);
  } else if (path == "/v1/agent/checks") {
    out.body = json::serialize(checks_);
  } else if (path == "/v1/agent/service/register" && body.is_object()) {
    register_service(body.get_object());
  } else if (path.starts_with(deregister_path)) {
    const std::string id = path.substr(deregister_path.size());
    remove_service(id);
    if (new_sidecars_.erase(id + sidecar_suffix) != 0) remove_service(id + sidecar_suffix);
  } else if (path.starts_with(service_path) && services_.contains(path.substr(service_path.size()))) {
    out.body = json::serialize(services_.at(path.substr(service_path.size())));
  } else if (path.starts_with(report_path)) {
    const auto found = checks_.find(path.substr(report_path.size()));
    if (found == checks_.end())
      out.status = no_such_check;
    else
      found->value().as_object()["Status"] = member(body.as_object(), "Status", "critical");
  } else {
    out.status = not_found;
  }
  return out;
}

json::value Consul::self() const {
  json::object out{
      {"Config",
       {{"Datacenter", "dc1"}, {"NodeName", name_}, {"Server", false}, {"Version", acl_ ? "1.21.0" : "1.7.3"}}}};
  if (!acl_) return out;
  out["DebugConfig"] = json::object{{"ConnectEnabled", true}, {"GRPCPort", 8502}};
  out["xDS"].emplace_object()["SupportedProxies"].emplace_object()["envoy"] = json::array{"1.33.2", "1.32.5"};
  return out;
}

world::ProgramRan Consul::bootstrap(const world::RunProgram& program) const {
  const auto flag = [&](const char* name) {
    const auto found = std::ranges::find(program.argv, name);
    return found == program.argv.end() ? "" : *std::next(found);
  };
  const std::string secret = program.env.contains("CONSUL_HTTP_TOKEN") ? program.env.at("CONSUL_HTTP_TOKEN") : "";
  const bool is_allowed = !acl_ || secret == ConsulAcl::agent_token || acl_->find(secret) != nullptr;
  if (!up_ || !is_allowed || !services_.contains(flag("-proxy-id")))
    return {.token = program.token, .exit_code = 1, .errors = "failed fetch proxy config from local agent\n"};
  return {.token = program.token,
          .output = json::serialize(
              json::object{{"id", flag("-proxy-id")}, {"grpc", flag("-grpc-addr")}, {"token", secret}})};
}

void Consul::remove_service(const std::string& id) {
  services_.erase(id);
  remove_checks(id);
}

void Consul::register_service(const json::object& asked) {
  const std::string id(asked.at("ID").as_string());
  services_[id] = json::object{{"ID", id},
                               {"Service", asked.at("Name")},
                               {"Tags", member(asked, "Tags", json::array{})},
                               {"Meta", member(asked, "Meta", json::object{})},
                               {"Port", member(asked, "Port", 0)},
                               {"Address", member(asked, "Address", "")},
                               {"TaggedAddresses", member(asked, "TaggedAddresses", json::object{})},
                               {"Weights", member(asked, "Weights", {{"Passing", 1}, {"Warning", 1}})},
                               {"EnableTagOverride", member(asked, "EnableTagOverride", false)}};
  for (const char* const key : {"Kind", "Proxy", "Connect"})
    if (asked.contains(key)) services_[id].as_object()[key] = asked.at(key);
  remove_checks(id);
  const json::value checks = member(asked, "Checks", json::array{});
  for (const json::value& check : checks.as_array()) {
    const json::object& one = check.as_object();
    const auto interval = core::describe::parse_duration(member(one, "Interval", "0s").as_string());
    schedules_[std::string(one.at("CheckID").as_string())] = {interval.value_or(core::Duration{})};
    checks_[one.at("CheckID").as_string()] = json::object{{"CheckID", one.at("CheckID")},
                                                          {"ServiceID", id},
                                                          {"Name", member(one, "Name", "")},
                                                          {"Status", member(one, "Status", "critical")},
                                                          {"Output", ""},
                                                          {"Target", member(one, "HTTP", member(one, "TCP", ""))}};
    if (one.contains("AliasService")) checks_[one.at("CheckID").as_string()].as_object()["Status"] = "passing";
  }
  const json::value connect = member(asked, "Connect", json::object{});
  if (!connect.as_object().contains("SidecarService")) return;
  json::object sidecar = connect.at("SidecarService").as_object();
  sidecar["ID"] = id + sidecar_suffix;
  sidecar["Name"] = std::string(asked.at("Name").as_string()) + sidecar_suffix;
  sidecar["Kind"] = "connect-proxy";
  for (const char* const key : {"Tags", "Meta"}) sidecar.emplace(key, asked.at(key));
  new_sidecars_.insert(id + sidecar_suffix);
  register_service(sidecar);
}

void Consul::run_checks(core::Instant now, const std::function<bool(const std::string&)>& passes) {
  for (auto& each : checks_) {
    json::object& check = each.value().as_object();
    const std::string target(check.at("Target").as_string());
    if (target.empty()) continue;
    Schedule& schedule = schedules_.at(std::string(each.key()));
    if (!schedule.due) schedule.due = now + schedule.interval / 2;
    if (now < *schedule.due) continue;
    schedule.due = now + schedule.interval;
    const char* const status = passes(host_and_target(target).first) ? "passing" : "critical";
    if (check.at("Status").as_string() != status) ++changes_;
    check["Status"] = status;
    check["Output"] = target + " is " + status;
  }
}

void Consul::remove_checks(const std::string& service_id) {
  std::vector<std::string> gone;
  for (const auto& [id, check] : checks_)
    if (check.as_object().at("ServiceID").as_string() == service_id) gone.emplace_back(id);
  for (const std::string& id : gone) {
    checks_.erase(id);
    schedules_.erase(id);
  }
}

Consul& World::give_consul(NodeId id) {
  Node& node = *nodes_[id];
  node.consul = std::make_unique<Consul>(node.name);
  return *node.consul;
}

namespace {

// Runs the due checks of all simulated Consul agents. Checks run when Consul is called instead of on a timer.
void run_all_checks(World& all) {
  for (NodeId node = 0; node < all.node_count(); ++node)
    if (Consul* const consul = all.consul(node); consul != nullptr && consul->is_up())
      consul->run_checks(all.now(),
                         [&](const std::string& address) { return is_healthy_at(all.host(node).link(), address); });
}

// Puts the machine's Consul attributes into the agent's description of itself.
void describe_as_stated(const Machinery& machinery, std::string& self) {
  json::value described = json::parse(self);
  json::object& config = described.at("Config").as_object();
  for (const auto& [field, name] : {std::pair{"Version", "consul.version"}, {"Datacenter", "consul.datacenter"}})
    config[field] = machinery.attribute(name, std::string(config[field].as_string()));
  self = json::serialize(described);
}

world::HttpAnswered serve_consul(World& all, NodeId node, const world::CallHttp& call) {
  Consul& consul = *all.consul(node);
  if (call.method == "GET") run_all_checks(all);
  // The local Consul agent checks the token. It returns 404 for catalog paths, and read_catalog() then serves them.
  world::HttpAnswered answer = consul.answer(call);
  if (answer.status == not_found) answer = read_catalog(all, host_and_target(call.url).second).value_or(answer);
  if (answer.status == 200 && call.url.ends_with("/v1/agent/self"))
    describe_as_stated(all.host(node).machinery(), answer.body);
  answer.token = call.token;
  if (call.method != "GET") run_all_checks(all);
  return answer;
}

void ask_consul(AgentLink& link, const world::CallHttp& call, core::Duration may_block) {
  constexpr core::Duration look_interval{2'000'000'000};
  World& all = link.world();
  Consul* const consul = all.consul(link.node());
  const world::HttpAnswered refused{.token = call.token,
                                    .error = "dial tcp 127.0.0.1:8500: connect: connection refused",
                                    .code = world::ErrorCode::not_connected};
  if (consul == nullptr || !consul->is_up()) return link.tell(refused);
  if (may_block > core::Duration{}) run_all_checks(all);
  if (may_block > core::Duration{} && (call.url + '&').contains("index=" + std::to_string(catalog_index(all)) + '&'))
    return link.after(look_interval, [&link, call, left = may_block - look_interval, life = link.life()] {
      if (life == link.life()) ask_consul(link, call, left);
    });
  const auto has_ended = [consul, life = consul->life()] { return consul->life() != life; };
  OutsideCall outside = http_call(link, Service("consul"), call, [&all, node = link.node(), call, refused, has_ended] {
    return has_ended() ? refused : serve_consul(all, node, call);
  });
  // The request takes effect even if Consul stops before responding.
  outside.is_cut_off = has_ended;
  link.call(std::move(outside));
}

}  // namespace

void run_consul(AgentLink& link, const world::RunProgram& program) {
  const Consul* const consul = link.world().consul(link.node());
  if (consul == nullptr)
    return link.tell(world::ProgramRan{
        .token = program.token, .error = "executable file not found in $PATH", .code = world::ErrorCode::not_found});
  link.call({.service = Service("consul"),
             .token = program.token,
             .takes = link.program_time(),
             .timeout = program.timeout,
             .serve = [consul, program] { return consul->bootstrap(program); },
             .fail =
                 [token = program.token](const CallFailure& failure) {
                   return world::ProgramRan{.token = token, .exit_code = 1, .errors = failure.text()};
                 }});
}

bool call_consul(AgentLink& link, const world::CallHttp& call) {
  constexpr core::Duration longest_block{50'000'000'000};
  if (!call.url.starts_with(Consul::url)) return false;
  ask_consul(link, call, call.url.contains("index=") ? longest_block : core::Duration{});
  return true;
}

}  // namespace io_sim
