#include "core/client/services/check.hpp"

#include <algorithm>
#include <cctype>
#include <set>

#include <fmt/format.h>

#include "core/client/services/check_address.hpp"
#include "core/client/services/services.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/template/digest.hpp"

namespace core::client {
namespace {

constexpr std::uint64_t kept_output = 3 * 1024;  // bytes of the response body to keep
constexpr Duration min_time = 1s;                // minimum interval and timeout; older servers may not validate this
constexpr std::string_view deadline_exceeded = "context deadline exceeded";

// Appends the duration as a 64-bit little-endian integer.
void add_duration(std::string& to, Duration duration) {
  auto rest = static_cast<std::uint64_t>(duration.count());
  for (int i = 0; i < 8; ++i, rest >>= 8) to += static_cast<char>(rest & 0xff);
}

std::string id_of(const model::Allocation& alloc, const model::ServiceCheck& check, const std::string& task) {
  std::string text = alloc.id + alloc.task_group + task + check.name + check.type + check.port_label + check.on_update +
                     check.address_mode;
  add_duration(text, check.interval);
  add_duration(text, check.timeout);
  text += check.protocol + check.path + check.method + (check.tls_skip_verify ? "true" : "false");
  return templates::hex_digest(templates::Digest::sha256, text);
}

// Converts a path from the job file to a request target, escaping invalid characters.
std::string target_of(std::string_view path) {
  path = path.substr(0, path.find('#'));
  std::string out;
  if (!path.starts_with('/')) out = "/";
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte <= ' ' || byte >= 0x7f || std::string_view(R"("<>\^`{|})").contains(c))
      out += fmt::format("%{:02X}", byte);
    else
      out += c;
  }
  return out;
}

bool has_header(const std::map<std::string, std::vector<std::string>>& headers, std::string_view name) {
  return std::ranges::any_of(headers, [&](const auto& header) {
    return std::ranges::equal(header.first, name, [](char a, char b) {
      return std::tolower(static_cast<unsigned char>(a)) == std::tolower(static_cast<unsigned char>(b));
    });
  });
}

world::CallHttp http_question(const model::ServiceCheck& check, const std::string& address,
                              const std::string& agent_version) {
  world::CallHttp out;
  if (!check.method.empty()) out.method = check.method;
  out.url = fmt::format("{}://{}{}", check.protocol.empty() ? "http" : check.protocol, address, target_of(check.path));
  out.headers = check.header;
  if (!has_header(out.headers, "User-Agent"))
    out.headers["User-Agent"] = {fmt::format("Nomad/{} (+https://developer.hashicorp.com/nomad/)", agent_version)};
  out.body = check.body;
  out.tls.skip_verify = check.tls_skip_verify;
  out.answer_limit = kept_output;
  return out;
}

world::RunProgram script_program(const model::ServiceCheck& check, const model::Allocation& alloc, const Check& made) {
  world::RunProgram out;
  out.inside = world::TaskKey{alloc.id, check.task_name.empty() ? made.stub.task : check.task_name};
  out.argv = check.args;
  out.argv.insert(out.argv.begin(), check.command);
  out.timeout = made.timeout;
  out.output_limit = kept_output;
  return out;
}

// Capitalizes the method as in Go's errors: "Get".
std::string verb_of(std::string method) {
  for (std::size_t i = 1; i < method.size(); ++i)
    method[i] = static_cast<char>(std::tolower(static_cast<unsigned char>(method[i])));
  return method;
}

// Returns the port behind `reached` in the task's own network, or 0 if the check may go somewhere else.
std::int32_t inner_port_of(const TaskPlace& place, const ReachedAt& reached) {
  for (const model::AllocatedPort& port : place.alloc.allocated_resources.shared.ports)
    if (port.host_ip == reached.host && port.value == reached.port) return port.to > 0 ? port.to : port.value;
  const bool is_inside = (place.alloc.network_status && place.alloc.network_status->address == reached.host) ||
                         (place.handle != nullptr && place.handle->address == reached.host);
  return is_inside && !reached.host.empty() ? reached.port : 0;
}

Finding refused(const world::CallHttp& question, std::string_view error) {
  return {.output = fmt::format("nomad: {} \"{}\": {}", verb_of(question.method), question.url, error)};
}

}  // namespace

void add_checks(const TaskPlace& place, const std::vector<model::Service>& services, const std::string& task,
                const std::string& agent_version, std::vector<Check>& out) {
  const auto has_checks = [](const model::Service& service) {
    return service.provider == "nomad" && !service.checks.empty();
  };
  if (std::ranges::none_of(services, has_checks)) return;
  const TaskEnv env(place);
  for (const model::Service& written : services) {
    if (!has_checks(written)) continue;
    const model::Service service = interpolated(env, written);
    auto namesakes = std::ranges::count(place.group.services, written.name, &model::Service::name);
    for (const model::Task& one : place.group.tasks)
      namesakes += std::ranges::count(one.services, written.name, &model::Service::name);
    for (const model::ServiceCheck& check : service.checks) {
      const auto reached = check_address(place, service, check);
      std::string address = reached ? reached->text() : "";
      // a check with a numeric port has no host address, so use loopback
      if (address.starts_with(':')) address.insert(0, "127.0.0.1");
      Check one{.stub = {.id = id_of(place.alloc, check, check.task_name.empty() ? task : check.task_name),
                         .mode = check.on_update == "ignore" ? "readiness" : "healthiness",
                         .status = "pending",
                         .output = "nomad: waiting to run",
                         .group = place.alloc.name,
                         .task = service.task_name.empty() ? task : service.task_name,
                         .service = service.name,
                         .check = check.name},
                .question = world::ConnectTcp{.address = address},
                .no_address = reached || check.type == "script" ? "" : reached.error(),
                .interval = std::max(check.interval, min_time),
                .timeout = std::max(check.timeout, min_time),
                .watched = {},
                .success_before_passing = check.success_before_passing,
                .failures_before_critical = check.failures_before_critical};
      one.watched = {.name = check.name,
                     .service = one.stub.service,
                     .owner = task,
                     .subject = task.empty() ? service.task_name : task,
                     .on_update = check.on_update,
                     .interval = one.interval,
                     .restart = check.check_restart};
      if (reached && check.type != "script") one.watched.inner_port = inner_port_of(place, *reached);
      if (namesakes > 1)
        one.watched.service_id = instance_id(place.alloc, task.empty() ? "group-" + place.group.name : task, service);
      if (check.type == "http") one.question = http_question(check, address, agent_version);
      if (check.type == "script") one.script = script_program(check, place.alloc, one);
      out.push_back(std::move(one));
    }
  }
}

void tell_apart(std::vector<Check>& checks) {
  std::set<std::string_view> ids;
  for (Check& check : checks)
    while (!ids.insert(check.stub.id).second)
      check.stub.id = templates::hex_digest(templates::Digest::sha256, check.stub.id + check.stub.service);
}

Finding judge(const world::CallHttp& question, const world::HttpAnswered& answer) {
  if (!answer.error.empty())
    return refused(question, answer.code == world::ErrorCode::timed_out ? deadline_exceeded : answer.error);
  if (answer.status == 200) return {.success = true, .status_code = 200, .output = "nomad: http ok"};
  return {.success = answer.status < 400, .status_code = answer.status, .output = answer.body.substr(0, kept_output)};
}

Finding judge(const world::ConnectTcp& /*question*/, const world::TcpConnected& answer) {
  if (!answer.error.empty()) return {.output = answer.error};
  return {.success = true, .output = "nomad: tcp ok"};
}

Finding judge_script(const world::ProgramRan& ran) {
  if (!ran.error.empty()) return {.output = "nomad: " + ran.error};
  std::string output = (ran.output + ran.errors).substr(0, kept_output);
  if (output.empty()) output = fmt::format("nomad: script exited with code {}", ran.exit_code);
  return {.success = ran.exit_code == 0, .output = std::move(output)};
}

std::optional<world::CallHttp> redirected(const world::CallHttp& question, const world::HttpAnswered& answer) {
  const bool keeps_method = answer.status == 307 || answer.status == 308;  // 307 and 308 keep the method and body
  const auto to = answer.headers.find("location");
  if (!answer.error.empty() || to == answer.headers.end() || to->second.empty() ||
      !(keeps_method || (answer.status >= 301 && answer.status <= 303)))
    return std::nullopt;
  const std::size_t host = question.url.find("://") + 3;
  const std::size_t path = question.url.find('/', host);
  const std::string target = target_of(to->second);
  world::CallHttp out = question;
  if (to->second.starts_with("http://") || to->second.starts_with("https://"))
    out.url = target.substr(1);
  else if (to->second.starts_with("//"))
    out.url = question.url.substr(0, host - 2) + target;
  else if (to->second.starts_with('/'))
    out.url = question.url.substr(0, path) + target;
  else
    out.url = question.url.substr(0, question.url.rfind('/', question.url.find('?')) + 1) + target.substr(1);
  if (!keeps_method && out.method != "HEAD") out.method = "GET";
  if (!keeps_method) out.body.clear();
  return out;
}

}  // namespace core::client
