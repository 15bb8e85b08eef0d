// Warnings for job settings that are valid but deprecated, suspicious or ignored.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <iterator>

#include "core/hcl/body.hpp"
#include "core/jobspec/checks.hpp"
#include "core/jobspec/support.hpp"
#include "core/jobspec/traits.hpp"
#include "core/model/volume_use.hpp"

namespace core::jobspec::checks {
namespace {

constexpr std::string_view known_drivers[] = {"docker", "exec", "java", "podman", "qemu", "raw_exec"};

void warn_of_update(const model::TaskGroup& group, Errors& out) {
  const std::int32_t count = group.count.value_or(1);
  if (group.update && count > 1 && group.update->max_parallel > count)
    out.push_back(
        fmt::format("Update max parallel count is greater than task group count ({} > {}). A destructive "
                    "change would result in the simultaneous replacement of all allocations.",
                    group.update->max_parallel, count));
}

void warn_of_sticky_canaries(const model::TaskGroup& group, Errors& out) {
  if (!group.update || group.update->canary == 0) return;
  for (const auto& [name, volume] : group.volumes)
    if (volume.sticky && !volume.read_only && volume.access_mode == "single-node-single-writer")
      out.push_back(
          fmt::format("Group \"{}\" has canaries, but its sticky volume \"{}\" allows only one writer. A canary cannot "
                      "start while the allocation that it replaces runs. Set canary = 0 to update this group.",
                      group.name, name));
}

void warn_of_overlap(const model::TaskGroup& group, Errors& out) {
  const bool asks =
      (group.update && group.update->start_before_stop) || (group.migrate && group.migrate->start_before_stop);
  if (const std::string why = asks ? model::overlap_refusal(group) : ""; !why.empty())
    out.push_back(
        fmt::format("Group \"{}\" sets start_before_stop, but {}. A replacement fetches its images and artifacts "
                    "first, and starts after the old allocation has stopped",
                    group.name, why));
}

// Nomad accepts these blocks, although they cannot do what their author meant.
void warn_of_device(const model::RequestedDevice& device, const std::string& place, Errors& out) {
  if (device.count == 0) out.push_back(place + " has a count of 0, so the group cannot be placed");
  const auto check_sides = [&](const auto& rule) {
    for (const std::string& side : {rule.l_target, rule.r_target})
      if (side.starts_with("${") && !side.starts_with("${device.attr.") && side != "${device.vendor}" &&
          side != "${device.type}" && side != "${device.model}" && side != "${device.ids}")
        out.push_back(
            fmt::format("{} refers to {}, which is never set. A device block can use ${{device.vendor}}, "
                        "${{device.type}}, ${{device.model}}, ${{device.ids}} and ${{device.attr.NAME}}",
                        place, side));
  };
  std::ranges::for_each(device.constraints, check_sides);
  std::ranges::for_each(device.affinities, check_sides);
}

void warn_of_devices(const model::TaskGroup& group, Errors& out) {
  for (const model::Task& task : group.tasks) {
    if (!task.resources) continue;
    for (const model::RequestedDevice& device : task.resources->devices)
      warn_of_device(device,
                     fmt::format(R"(Device "{}" of task "{}" in group "{}")", device.name, task.name, group.name), out);
  }
}

void warn_of_count(const model::Job& job, const model::TaskGroup& group, Errors& out) {
  if (std::string warning = count_warning(job, group); !warning.empty()) out.push_back(std::move(warning));
}

void warn_of_deprecated(const model::TaskGroup& group, Errors& out) {
  for (const model::Task& task : group.tasks)
    if (task.resources && !task.resources->networks.empty())
      out.emplace_back(
          "task network resources have been deprecated as of Nomad 0.12.0. Please configure networking "
          "via group network block.");
}

// Any other name may be a plugin's. Short names ("lxc") and longer ones ("exec2") are close to a built-in one by
// chance.
bool looks_misspelt(const std::string& name, const std::string& built_in) {
  if (built_in.empty() || name.starts_with(built_in)) return false;
  constexpr std::size_t short_name = 4;
  return built_in.size() > short_name || std::ranges::is_permutation(name, built_in) ||
         (name.size() == short_name && name.ends_with(built_in.substr(1)));
}

// Warns about misspelt drivers. A task with such a driver is never placed, and the scheduler reports only "missing
// drivers".
void warn_of_driver(const model::TaskGroup& group, Errors& out) {
  const std::vector<std::string> known(std::begin(known_drivers), std::end(known_drivers));
  for (const model::Task& task : group.tasks) {
    if (task.driver.empty() || std::ranges::find(known, task.driver) != known.end()) continue;
    if (const std::string near = hcl::suggest(task.driver, known); looks_misspelt(task.driver, near))
      out.push_back(
          fmt::format(R"(Task "{}" of group "{}" uses the driver "{}", which is not built in. Did you mean "{}"?)",
                      task.name, group.name, task.driver, near));
  }
}

// Warns about unknown Vault secret engines. They are treated as KV version 1, which can leave the task's secret
// references unresolved.
void warn_of_secret_engines(const model::TaskGroup& group, Errors& out) {
  for (const model::Task& task : group.tasks)
    for (const model::Secret& secret : task.secrets) {
      const auto* const engine = secret.config.is_object() ? secret.config.get_object().if_contains("engine") : nullptr;
      if (secret.provider != "vault" || engine == nullptr || !engine->is_string()) continue;
      if (*engine == "kv" || *engine == "kv_v2") continue;
      out.push_back(fmt::format(
          "Secret \"{}\" of task \"{}\" has the engine \"{}\", which is treated as \"kv\". Use \"kv_v2\" for version 2",
          secret.name, task.name, std::string_view(engine->get_string())));
    }
}

// Warns about the settings of named identities. The default identity is skipped, because it is used only with Nomad
// itself.
void warn_of_identities(const model::TaskGroup& group, Errors& out) {
  for (const model::Task& task : group.tasks)
    for (const model::WorkloadIdentity& identity : task.identities) {
      const auto warn = [&](std::string_view what) {
        out.push_back(fmt::format("Identity[{}] {}", identity.name, what));
      };
      if (identity.audience.empty()) warn("identities without an audience are insecure");
      if (identity.audience.size() > 1)
        warn("while multiple audiences is allowed, it is more secure to use 1 audience per identity");
      if (identity.ttl == Duration{}) warn("identities without an expiration are insecure");
      if (identity.env && identity.change_mode != "restart")
        warn("using env=true without change_mode=\"restart\" may result in task not getting updated identity");
    }
}

void warn_of_disconnect(const model::TaskGroup& group, Errors& out) {
  const auto& older = group.stop_after_client_disconnect;
  if (older && *older > Duration{} && group.stop_on_client_after() != older)
    out.push_back(
        fmt::format("Group \"{}\" sets stop_after_client_disconnect, which has no effect beside disconnect.{}",
                    group.name, group.disconnect->stop_on_client_after ? "stop_on_client_after" : "lost_after"));
}

void warn_of_promotion(const model::Job& job, Errors& out) {
  const auto canaries = [&](bool promoted) {
    return std::ranges::any_of(job.task_groups, [&](const model::TaskGroup& group) {
      return group.update && group.update->canary > 0 && group.update->auto_promote == promoted;
    });
  };
  if (canaries(true) && canaries(false))
    out.emplace_back("auto_promote must be true for all groups to enable automatic promotion");
}

}  // namespace

void warnings(const model::Job& job, Errors& out) {
  for (const model::TaskGroup& group : job.task_groups) {
    warn_of_update(group, out);
    if (job.is_service()) warn_of_sticky_canaries(group, out);
    warn_of_overlap(group, out);
    warn_of_disconnect(group, out);
    if (!group.tasks.empty() &&
        std::ranges::all_of(group.tasks, [](const auto& task) { return task.lifecycle && task.lifecycle->sidecar; }))
      out.push_back(fmt::format("Group \"{}\" has no main task, so its sidecars are stopped at once", group.name));
    else if (!group.tasks.empty() && !has_main_task(group))
      out.push_back(fmt::format("Group \"{}\" has no main task, so it ends after its lifecycle tasks", group.name));
    warn_of_devices(group, out);
    warn_of_count(job, group, out);
    warn_of_deprecated(group, out);
    warn_of_driver(group, out);
    warn_of_secret_engines(group, out);
    std::ranges::move(unsupported_templates(group), std::back_inserter(out));
    std::ranges::move(shared_writes(job, group), std::back_inserter(out));
    if (const auto& policy = group.reschedule_policy;
        policy && policy->unlimited && policy->delay < std::chrono::seconds(5))
      out.push_back(
          fmt::format("Group \"{}\" is rescheduled without a limit after less than 5s, so a failing task can overload "
                      "the schedulers",
                      group.name));
    warn_of_identities(group, out);
    service_warnings(group, out);
  }
  warn_of_promotion(job, out);
  if (job.periodic && !job.periodic->spec.empty())
    out.emplace_back("cron is deprecated and may be removed in a future release. Use crons instead");
  for (std::string& warning : ignored_warnings(job)) out.push_back(std::move(warning));
}

}  // namespace core::jobspec::checks
