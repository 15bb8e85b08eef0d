#include "io-sim/engine.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "io-sim/engine/libpod.hpp"

namespace io_sim {
namespace {

namespace json = boost::json;
namespace world = core::world;
using engine::refusal;

constexpr core::Duration killed_in{1'000'000};
constexpr core::Duration shuts_down_in{10'000'000'000};
constexpr std::int32_t ended_by_signal = 128;  // the exit code is this plus the signal number
constexpr std::int32_t ended_unseen = 255;

bool is_of_podman(const engine::Container& container) { return container.launch.driver == "podman"; }

// Returns the body of a wait response: a bare exit code for Podman, or a JSON object for Docker.
std::string waited_for(const engine::Container& container) {
  if (is_of_podman(container)) return std::to_string(container.exit_code);
  return json::serialize(json::object{{"StatusCode", container.exit_code}});
}

void add_health(const engine::Container& container, TrueTime now, json::object& inspected) {
  if (container.configuration.contains("Healthcheck")) return;  // the job has disabled it
  const core::Duration age = now - container.started_at;
  const bool passes = container.life.is_healthy(age);
  json::object health{{"Status", passes ? "healthy" : age < container.life.healthy_after ? "starting" : "unhealthy"}};
  health["Log"].emplace_array().push_back(json::object{{"ExitCode", passes ? 0 : 1}, {"Output", ""}});
  inspected.at("State").as_object()["Health"] = std::move(health);
  inspected.at("Config").as_object()["Image"] = container.launch.image;
}

}  // namespace

std::string Engine::find(const std::string& name) const {
  if (containers_.contains(name)) return name;
  const auto found = std::ranges::find_if(containers_, [&](const auto& each) { return each.second.name == name; });
  return found == containers_.end() ? "" : found->first;
}

void Engine::say(TrueTime now, world::EngineCallId call, Reply reply) {
  answers_.emplace(now + traits_.answers_in + reply.after,
                   world::EngineAnswered{call, reply.status, std::move(reply.body), reply.more, ""});
}

void Engine::call(TrueTime now, const world::CallEngine& call) {
  if (!up_) {
    if (call.when_there)
      for_its_return_.emplace(call.call, call);
    else
      answers_.emplace(now, world::EngineAnswered{call.call, 0, "", false,
                                                  "dial unix /var/run/docker.sock: connect: no such file or directory",
                                                  world::ErrorCode::not_connected});
    return;
  }
  const Request request(call, now);
  if (constexpr std::string_view exec = "/exec/"; request.path.starts_with(exec)) {
    const std::size_t end = request.path.rfind('/');
    const std::string id = request.path.substr(exec.size(), end - exec.size());
    for (Reply& piece : execs_.answer(request, id, request.path.substr(end))) say(now, call.call, std::move(piece));
  } else if (Reply reply = answer(request); reply.status != Reply::later) {
    say(now, call.call, std::move(reply));
  }
}

void Engine::send(TrueTime now, const world::SendToEngine& input) {
  for (Reply& piece : execs_.take(input)) say(now, input.call, std::move(piece));
}

static std::string version_of(const char* component, const std::string& version, const char* min_api_version) {
  json::object out{{"Version", version}, {"ApiVersion", "1.41"}, {"MinAPIVersion", min_api_version}};
  out["Components"].emplace_array().emplace_back(json::object{{"Name", component}});
  return json::serialize(out);
}

// `runtimes` are separated by commas.
static std::string info_of(const std::string& os_type, std::string_view runtimes) {
  json::object by_name;
  while (!runtimes.empty()) {
    const std::string_view name = runtimes.substr(0, runtimes.find(','));
    by_name[name].emplace_object()["path"] = name;
    runtimes.remove_prefix(std::min(name.size() + 1, runtimes.size()));
  }
  return json::serialize(json::object{{"OSType", os_type}, {"Runtimes", std::move(by_name)}});
}

Engine::Reply Engine::answer(const Request& request) {
  const std::string& path = request.path;
  const auto attribute = [&](const std::string& name, const std::string& usual) {
    return hooks.attribute ? hooks.attribute(name, usual) : usual;
  };
  if (path == "/version")
    return engine::is_for_podman(request)
               ? Reply{200, version_of("Podman Engine", attribute("driver.podman.version", "4.3.1"), "1.24")}
               : Reply{200, version_of("Engine", attribute("driver.docker.version", "20.10.24"), "1.12")};
  if (auto reply = engine::about_podman(request)) return std::move(*reply);
  if (path == "/info")
    return {200, info_of(attribute("driver.docker.os_type", "linux"), attribute("driver.docker.runtimes", "runc"))};
  if (path == "/networks/bridge")
    return {200, R"({"Id":")" + std::to_string(runs_) + R"(","IPAM":{"Config":[{"Gateway":"172.17.0.1"}]}})"};
  if (path == "/events") {
    watching_.insert(request.call.call);
    return {Reply::later};
  }
  if (path == "/containers/create") return create(request);
  if (path == "/containers/json") {
    json::array list;
    for (const auto& [id, container] : containers_) list.push_back(container.listed(id));
    return {200, json::serialize(list)};
  }
  const auto slash = path.find('/', 1);
  const std::string rest = slash == std::string::npos ? "" : path.substr(slash + 1);
  if (path.starts_with("/images/")) return answer_image(request, rest);
  const auto end = rest.find('/');
  if (path.starts_with("/containers/"))
    return answer_container(request, rest.substr(0, end), end == std::string::npos ? "" : rest.substr(end));
  return refusal(404, "page not found");
}

Engine::Reply Engine::answer_image(const Request& request, const std::string& name) {
  const auto life_of = [&](const std::string& image) { return hooks.image ? hooks.image(image) : ImageLife{}; };
  if (request.call.method == "DELETE")
    return images_.remove(
        name, std::ranges::any_of(containers_, [&](const auto& each) { return each.second.launch.image == name; }));
  if (request.call.method == "GET") {
    const std::string image = name.substr(0, name.rfind('/'));
    return images_.inspect(image, life_of(image));
  }
  if (hooks.is_disk_full && hooks.is_disk_full()) return refusal(500, "write /var/lib/docker: no space left on device");
  if (name == "load") {
    Reply loaded = images_.load();
    if (engine::is_libpod(request)) loaded.body = R"({"Names":["localhost/loaded:latest"]})";
    return loaded;
  }
  if (!traits_.registry_is_up)
    return refusal(500, "Get \"https://registry-1.docker.io/v2/\": dial tcp: connection refused");
  return images_.pull(request, life_of(engine::Images::pulled_name(request)), traits_.pulls_in);
}

Engine::Reply Engine::create(const Request& request) {
  const bool is_libpod = engine::is_libpod(request);
  json::object body = json::parse(request.call.body).as_object();
  const std::string name = is_libpod ? engine::text_of(body, "name") : request.query.at("name");
  if (!find(name).empty() && is_libpod) return refusal(500, "creating container storage: that name is already in use");
  if (!find(name).empty()) return refusal(409, "Conflict. The container name \"/" + name + "\" is already in use");
  Container container(name, is_libpod ? engine::configuration_of(body) : std::move(body), request.now);
  if (const std::string& image = container.launch.image; !images().contains(image))
    return is_libpod ? refusal(500, image + ": image not known") : refusal(404, "No such image: " + image);
  if (hooks.is_disk_full && hooks.is_disk_full()) return refusal(500, "mkdir /var/lib/docker: no space left on device");
  std::string id = std::to_string(++last_id_);
  id.insert(0, 12 - std::min<std::size_t>(id.size(), 12), 'c');
  container.pid = static_cast<std::int64_t>(100'000 + last_id_);
  containers_.emplace(id, std::move(container));
  return {201, json::serialize(json::object{{"Id", id}, {"Warnings", json::array{}}})};
}

Engine::Reply Engine::answer_container(const Request& request, const std::string& name, const std::string& what) {
  const std::string id = find(name);
  if (id.empty()) return refusal(404, "No such container: " + name);
  Container& container = containers_.at(id);
  if (request.call.method == "DELETE") {
    std::vector<std::string> removed;
    for (const auto& [other_id, other] : containers_)
      if (is_of_podman(other) && other.network_of == container.name) removed.push_back(other_id);
    if (!removed.empty() && !request.query.contains("depend"))
      return refusal(500, "container " + id + " has dependent containers which must be removed before it");
    removed.push_back(id);
    for (const std::string& one : removed) {
      if (containers_.at(one).runs()) end_container(request.now, containers_.at(one), ended_by_signal + sigkill, false);
      containers_.erase(one);
    }
    return {204};
  }
  if (what == "/start") return start_container(request, id);
  if (what == "/kill") return kill_container(request, container);
  if (what == "/json") {
    json::object inspected = container.inspected(id);
    if (hooks.image && hooks.image(container.launch.image).has_health_check)
      add_health(container, request.now, inspected);
    return {200, json::serialize(inspected)};
  }
  if (what == "/update") {
    if (!container.runs()) return refusal(409, "Container " + id + " is not running");
    const json::value wanted = json::parse(request.call.body);
    container.set_cores(
        std::string((engine::is_libpod(request) ? wanted.at("cpu").at("cpus") : wanted.at("CpusetCpus")).as_string()));
    if (hooks.moved) hooks.moved(container);
    return {200, "{}"};
  }
  if (what == "/stats") return {200, json::serialize(container.statistics(request.now))};
  if (what == "/exec") {
    if (!container.runs()) return refusal(409, "Container " + id + " is not running");
    return execs_.create(request, container.life.is_healthy(request.now - container.started_at));
  }
  if (what != "/wait") return refusal(404, "page not found");
  if (!container.runs()) return {200, waited_for(container)};
  container.waiting.push_back(request.call.call);
  return {Reply::later};
}

Engine::Reply Engine::start_container(const Request& request, const std::string& id) {
  Container& container = containers_.at(id);
  if (container.runs()) return {304};
  if (!container.network_of.empty()) {
    const std::string other = find(container.network_of);
    if (other.empty()) return refusal(404, "No such container: " + container.network_of);
    if (!containers_.at(other).runs()) return refusal(409, "cannot join network of a non running container: " + other);
  }
  container.life = script_ ? script_(container.launch) : TaskLife{};
  if (container.life.fails_to_start) return refusal(400, "OCI runtime create failed: simulated failure");
  container.state = Container::State::running;
  container.interrupted = false;
  container.started_at = request.now;
  container.ends_with = container.life.oom_killed ? ended_by_signal + sigkill : container.life.exit_code;
  const core::Duration starts_in = container.life.starts_in;
  container.ends_at = container.life.runs ? request.now + starts_in + *container.life.runs : TrueTime::never();
  if (hooks.started) hooks.started(id, container);
  return {204, "", starts_in};
}

Engine::Reply Engine::kill_container(const Request& request, Container& container) const {
  if (!container.runs()) return refusal(409, "Cannot kill container: " + container.name + ": is not running");
  const auto wanted = request.query.find("signal");
  const auto signal = wanted == request.query.end() ? sigkill : signal_number(wanted->second);
  if (!signal) return refusal(400, "Invalid signal: " + wanted->second);
  if (hooks.signalled) hooks.signalled(container, *signal);
  const TrueTime end = request.now + (signal == sigkill ? killed_in : container.life.stops_in);
  if (!container.life.is_ended_by(*signal) || end >= container.ends_at) return {204};
  container.ends_at = end;
  container.ends_with = ended_by_signal + *signal;
  container.life.oom_killed = false;
  return {204};
}

void Engine::end_container(TrueTime now, Container& container, std::int32_t exit_code, bool oom_killed) {
  container.state = Container::State::exited;
  container.exit_code = exit_code;
  container.oom_killed = oom_killed;
  container.ends_at = TrueTime::never();
  if (hooks.ended) hooks.ended(container);
  const std::string body = waited_for(container);
  for (auto* const calls : {&container.collecting, &container.waiting})
    for (const world::EngineCallId call : std::exchange(*calls, {})) say(now, call, {200, body});
}

void Engine::kill_for_memory(TrueTime now, const std::string& id) {
  end_container(now, containers_.at(id), ended_by_signal + sigkill, true);
}

void Engine::collect(TrueTime now, const world::CollectContainerLogs& collect) {
  const auto found = containers_.find(collect.container);
  if (found != containers_.end() && found->second.runs())
    found->second.collecting.push_back(collect.call);
  else
    say(now, collect.call, {0});
}

void Engine::end_call(world::EngineCallId call) {
  std::erase_if(answers_, [&](const auto& each) { return each.second.call == call; });
  for (auto& [id, container] : containers_) {
    std::erase(container.waiting, call);
    std::erase(container.collecting, call);
  }
  for_its_return_.erase(call);
  watching_.erase(call);
  images_.cancel(call);
  execs_.cancel(call);
}

void Engine::hang_up() {
  answers_.clear();
  for (auto& [id, container] : containers_) {
    container.waiting.clear();
    container.collecting.clear();
  }
  for_its_return_.clear();
  watching_.clear();
  images_.cancel_all();
  execs_.cancel_all();
}

void Engine::stop(TrueTime now, Ending how) {
  up_ = false;
  if (how != Ending::live_restore) ++runs_;
  const bool ends_machine = how == Ending::power_loss || how == Ending::machine_shut_down;
  const bool is_orderly = how == Ending::shut_down || how == Ending::machine_shut_down;
  images_.cancel_all();
  const std::size_t running_before = running();
  std::set<world::EngineCallId> cut;
  for (const world::EngineCallId call : execs_.cancel_all()) cut.insert(call);
  for (const auto& [when, answered] : std::exchange(answers_, {})) cut.insert(answered.call);
  for (auto& [id, container] : containers_) {
    // Each Podman container has its own monitor process, so it keeps running when the Podman service stops.
    const bool ends = container.runs() && how != Ending::live_restore && (!is_of_podman(container) || ends_machine);
    // An engine that shuts down still reports the exits that it causes.
    if (!ends || how != Ending::shut_down)
      for (const world::EngineCallId call : std::exchange(container.waiting, {})) cut.insert(call);
    if (!ends) continue;
    for (const world::EngineCallId call : std::exchange(container.collecting, {})) cut.insert(call);
    const bool ends_well = is_orderly && container.life.is_ended_by(container.stop_signal);
    container.interrupted = true;
    end_container(now, container,
                  ends_well                   ? 0
                  : how == Ending::power_loss ? ended_unseen
                                              : ended_by_signal + sigkill,
                  false);
  }
  // While the engine stops containers, its socket is closed but its event streams are still open.
  if (how != Ending::shut_down || running() == running_before) cut.merge(watching_);
  for (const world::EngineCallId call : cut) answers_.emplace(now, world::EngineAnswered{call, 0, "", false, "EOF"});
  for (const world::EngineCallId call : std::exchange(watching_, {}))
    answers_.emplace(now + shuts_down_in, world::EngineAnswered{call, 0, "", false, "EOF"});
}

void Engine::start(TrueTime now) {
  if (std::exchange(up_, true)) return;
  // The previous process has exited by now.
  for (auto& [when, answered] : std::exchange(answers_, {})) answers_.emplace(std::min(when, now), std::move(answered));
  for (const auto& [id, waiting] : std::exchange(for_its_return_, {})) call(now, waiting);
}

TrueTime Engine::next() const {
  TrueTime next = answers_.empty() ? TrueTime::never() : answers_.begin()->first;
  for (const auto& [id, container] : containers_) next = std::min(next, container.ends_at);
  return next;
}

std::vector<world::EngineAnswered> Engine::advance(TrueTime now) {
  for (auto& [id, container] : containers_)
    if (container.ends_at <= now) end_container(now, container, container.ends_with, container.life.oom_killed);
  std::vector<world::EngineAnswered> due;
  while (!answers_.empty() && answers_.begin()->first <= now) {
    due.push_back(std::move(answers_.extract(answers_.begin()).mapped()));
    images_.answered(due.back().call);
  }
  return due;
}

std::size_t Engine::running() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(containers_, [](const auto& each) { return each.second.runs(); }));
}

}  // namespace io_sim
