#include "core/client/task/interpolation.hpp"

#include <optional>
#include <utility>

#include <boost/json/serialize.hpp>

#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"

namespace core::client {
namespace {

void interpolate_fields(const TaskEnv& env, std::initializer_list<std::string*> fields) {
  for (std::string* const field : fields) *field = env.interpolate(std::string_view(*field));
}

Variables interpolated_pairs(const TaskEnv& env, const Variables& written) {
  Variables out;
  for (const auto& [written_name, value] : written) {
    std::string name = env.interpolate(std::string_view(written_name));
    out[std::move(name)] = env.interpolate(std::string_view(value));
  }
  return out;
}

bool names_variable(const std::string& text, const std::string& name) {
  return text.contains("${" + name + '}') || (text.contains("${env[") && text.contains(name));
}

void interpolate_check(const TaskEnv& env, model::ServiceCheck& check) {
  interpolate_fields(env, {&check.name, &check.type, &check.path, &check.protocol, &check.port_label,
                           &check.initial_status, &check.notes, &check.method, &check.grpc_service, &check.body});
  for (auto& [written_name, values] : std::exchange(check.header, {})) {
    std::string name = env.interpolate(std::string_view(written_name));
    check.header[std::move(name)] = env.interpolate_each(std::move(values));
  }
}

}  // namespace

model::Service interpolated(const TaskEnv& env, const model::Service& written) {
  model::Service out = written;
  interpolate_fields(env, {&out.name, &out.port_label, &out.address});
  for (auto* const tags : {&out.tags, &out.canary_tags}) *tags = env.interpolate_each(std::move(*tags));
  for (auto* const pairs : {&out.meta, &out.canary_meta, &out.tagged_addresses})
    *pairs = interpolated_pairs(env, *pairs);
  // Interpolate Nomad checks without secrets. Their output may quote the request and is visible to anyone who can read
  // the job.
  const bool hides_secrets = out.provider == "nomad" && !out.checks.empty() && env.has_secrets();
  const std::optional<TaskEnv> plain = hides_secrets ? std::optional(env.without_secrets()) : std::nullopt;
  for (model::ServiceCheck& check : out.checks) interpolate_check(plain ? *plain : env, check);
  return out;
}

world::RunProgram interpolated_script(const TaskEnv& env, world::RunProgram written) {
  written.argv = env.interpolate_each(std::move(written.argv));
  written.env = env.variables();
  return written;
}

model::DnsConfig interpolated(const TaskEnv& env, const model::DnsConfig& written) {
  return {env.interpolate_each(written.servers), env.interpolate_each(written.searches),
          env.interpolate_each(written.options)};
}

model::VolumeMount interpolated(const TaskEnv& env, const model::VolumeMount& written) {
  model::VolumeMount out = written;
  interpolate_fields(env, {&out.volume, &out.destination, &out.propagation_mode});
  return out;
}

drivers::NetworkOptions network_options(const TaskPlace& place, const TaskEnv& env) {
  const drivers::Row* const row = place.driver_of(place.task);
  if (row == nullptr || row->network_options == nullptr) return {};
  // Interpolate with a copy of `env`, so that `config` does not count twice against the task's expansion limit.
  return row->network_options(TaskEnv(env).interpolate_config(place.task.config));
}

Variables added_variables_in_services(const TaskPlace& place, const TaskEnv& env) {
  if (env.added().provided.empty() && env.added().overriding.empty() && env.added().secrets.empty()) return {};
  std::string text;
  std::string of_own_checks;  // text of client-run checks, which cannot see `env` values derived from secrets
  for (model::Service service : place.task.services) {
    if (service.provider == "nomad")
      for (const model::ServiceCheck& check : std::exchange(service.checks, {}))
        of_own_checks += boost::json::serialize(describe::to_json(check));
    text += boost::json::serialize(describe::to_json(service));
  }
  for (const model::Service& service : place.group.services)
    for (const model::ServiceCheck& check : service.checks) {
      text += check.command;
      for (const std::string& argument : check.args) text += argument;
    }
  if (!text.contains("${") && !of_own_checks.contains("${")) return {};
  TaskPlace without = place;
  without.added = nullptr;
  without.remembered = nullptr;
  const TaskEnv plain(without);
  const TaskEnv for_checks = env.without_secrets();
  Variables out;
  for (const auto& [name, value] : env.variables()) {
    const bool is_named =
        names_variable(text, name) || (for_checks.variables().contains(name) && names_variable(of_own_checks, name));
    const auto known = plain.variables().find(name);
    if (is_named && base::is_utf8(name + value) && (known == plain.variables().end() || known->second != value))
      out.emplace(name, value);
  }
  return out;
}

}  // namespace core::client
