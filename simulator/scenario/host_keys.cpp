#include "simulator/scenario/host_keys.hpp"

#include <fmt/format.h>

#include "core/cloud/metadata.hpp"
#include "io-sim/host/task_life.hpp"
#include "simulator/scenario/groups.hpp"

namespace simulator {
namespace {

void check_task_life(TaskPlan& task, const yaml::Value& value, Reading& reading) {
  const auto check_signals = [&](const std::vector<std::string>& names, std::string_view key) {
    for (const std::string& name : names)
      if (io_sim::signal_number(name).value_or(io_sim::sigkill) == io_sim::sigkill)
        reading.fail(place_of(value, key), fmt::format("\"{}\"", name),
                     "a signal that a program can catch, such as SIGHUP or SIGTERM");
  };
  if (task.handles) check_signals(*task.handles, "handles");
  check_signals(task.ignores, "ignores");
  if (task.prints_every > Duration{} && task.prints.empty())
    reading.fail(place_of(value, "prints_every"), "\"prints_every\" without \"prints\"", "both keys");
}

void check_machine(MachinePlan& machine, const yaml::Value& value, Reading& reading) {
  const auto limit = [&](std::string_view key, Count count, std::uint64_t most) {
    if (count.high > most)
      reading.fail(place_of(value, key), fmt::format("{}: {}", key, count.high), fmt::format("at most {}", most));
  };
  limit("cpu_mhz", machine.cpu_mhz, 100'000'000);
  limit("cores", machine.cores, 65'535);
  limit("memory_mb", machine.memory_mb, 1'000'000'000);
  check_plugins(machine, value, reading);
  if (!machine.cloud.empty() && core::cloud::find_cloud(machine.cloud) == nullptr)
    reading.fail(place_of(value, "cloud"), fmt::format("\"{}\"", machine.cloud), "aws, azure, digitalocean or gce");
  const yaml::Value* const attributes = value_of(value, "attributes");
  if (attributes == nullptr) return;
  for (const yaml::Entry& entry : *attributes->map()) {
    const yaml::Key& key = entry.first;
    if (reading.is_complete) machine.attribute_places[key.name] = key.place;
    if (key.name.starts_with("attr.") || key.name.starts_with("${"))
      reading.fail(key.place, fmt::format("\"{}\"", key.name),
                   "an attribute name such as kernel.name, without \"attr.\"");
  }
}

void check_image(ImagePlan& image, const yaml::Value& value, Reading& reading) {
  if (image.missing && image.pulls_in)
    reading.fail(place_of(value, "pulls_in"), "both \"pulls_in\" and \"missing\"", "only one of them");
}

template <class Plan>
void check_status(Plan& plan, const yaml::Value& value, Reading& reading) {
  if (plan.status < 100 || plan.status > 599)
    reading.fail(place_of(value, "status"), std::to_string(plan.status), "an HTTP status, from 100 to 599");
}

void check_trouble(ServiceTrouble& trouble, const yaml::Value& value, Reading& reading) {
  if (!io_sim::Service::find(trouble.service)) {
    std::vector<std::string_view> known;
    for (const io_sim::ServiceRow& row : io_sim::services) known.push_back(row.name);
    return reading.fail(place_of(value, "trouble"), fmt::format("\"{}\"", trouble.service),
                        "a service: " + one_of(known), nearest(trouble.service, known));
  }
  if (!trouble.is_trouble())
    reading.fail(place_of(value, "trouble"), "a \"trouble\" action with no effect",
                 "at least one of takes, fails, loses_answer or hangs");
}

template <class T>
void call_keys(Keys<T>& keys) {
  keys.key("takes", &CallPlan::takes,
           "extra latency of each call; the call takes effect at a random point during this delay")
      .key("fails", &CallPlan::fails, "fraction of calls that fail without taking effect")
      .key("loses_answer", &CallPlan::loses_answer, "fraction of calls that take effect but return an error")
      .key("hangs", &CallPlan::hangs, "fraction of calls that hang until the fault ends");
}

}  // namespace

void describe(Keys<MachinePlan>& keys) {
  keys.named("the machine")
      .key("cpu_mhz", &MachinePlan::cpu_mhz, amount_shape, "total CPU of all cores, in MHz")
      .key("cores", &MachinePlan::cores, "number of CPU cores")
      .key("memory_mb", &MachinePlan::memory_mb, amount_shape, "memory in MB")
      .key("disk_mb", &MachinePlan::disk_mb, amount_shape, "disk space in MB")
      .key("attributes", &MachinePlan::attributes,
           "node attributes that are added to the fingerprinted ones or replace them; one that the agent computes "
           "itself is an error")
      .key("files", &MachinePlan::files,
           "host files by path, such as CNI networks, registry logins and seccomp profiles")
      .key("docker", &MachinePlan::docker, "whether a container engine is installed")
      .key("live_restore", &MachinePlan::live_restore, "containers keep running while the engine restarts")
      .key("engine_starts_in", &MachinePlan::engine_starts_in,
           "delay between the agent's start and the container engine's start at each boot")
      .key("java", &MachinePlan::java, "whether Java is installed")
      .key("qemu", &MachinePlan::qemu, "whether QEMU is installed")
      .key("cloud", &MachinePlan::cloud,
           "the cloud whose metadata service answers: `aws`, `azure`, `digitalocean` or `gce`; an agent reads it only "
           "with `client.cloud`")
      .key("networks", &MachinePlan::networks, "whether the CNI plugins for group networks are installed")
      .key("plugins_fail", &MachinePlan::plugins_fail, "fraction of CNI plugin calls that fail partway through")
      .key("drivers", &MachinePlan::drivers,
           "names of external task drivers; each is a plugin whose tasks take `command` and `args`")
      .key("devices", &MachinePlan::devices,
           "devices by VENDOR/TYPE/MODEL, such as nvidia/gpu/T4; each vendor has a device plugin")
      .check(check_machine);
}

void describe(Keys<TaskPlan>& keys) {
  keys.named("the life of a task")
      .key("runs", &TaskPlan::runs, "how long the task runs (default: until it is stopped)")
      .key("exit_code", &TaskPlan::exit_code, "the task's exit code")
      .key("exits", &TaskPlan::exits, "exit codes of successive runs in one allocation; the last code repeats")
      .key("fails", &TaskPlan::fails, "fraction of exits after \"runs\" that have code 1")
      .key("fetches_in", &TaskPlan::fetches_in, "extra time to download each artifact")
      .key("fails_to_fetch", &TaskPlan::fails_to_fetch, "fraction of artifact downloads that fail")
      .key("writes_in", &TaskPlan::writes_in, "extra time to write each template")
      .key("starts_in", &TaskPlan::starts_in, "extra time to start the task")
      .key("fails_to_start", &TaskPlan::fails_to_start, "fraction of starts that fail")
      .key("stops_in", &TaskPlan::stops_in, "how long the task takes to exit after a signal")
      .key("handles", &TaskPlan::handles,
           "signals that the task handles without exiting (default: SIGHUP, SIGUSR1 and SIGUSR2, except its "
           "kill_signal)")
      .key("ignores", &TaskPlan::ignores, "additional signals that the task ignores, such as [SIGTERM]")
      .key("ignores_signals", &TaskPlan::ignores_signals, "the task ignores all signals except SIGKILL")
      .key("healthy_after", &TaskPlan::healthy_after, "time from the task's start until its checks pass")
      .key("never_healthy", &TaskPlan::never_healthy, "the task's checks never pass")
      .key("turns_unhealthy", &TaskPlan::turns_unhealthy,
           "fraction of runs in which the task's service checks start to fail")
      .key("unhealthy_after", &TaskPlan::unhealthy_after, "the task's age when \"turns_unhealthy\" applies")
      .key("memory_mb", &TaskPlan::memory_mb, optional_amount_shape,
           "memory use in MB; an isolated task over its limit is OOM-killed after \"runs\" or 100ms")
      .key("cpu_percent", &TaskPlan::cpu_percent, "CPU use as a percentage of one core")
      .key("prints", &TaskPlan::prints, "a line that the task logs when it starts")
      .key("prints_every", &TaskPlan::prints_every, "interval at which the task repeats the \"prints\" line")
      .key("writes", &TaskPlan::writes,
           "files that the task writes when it starts, by path in the allocation directory")
      .place(&TaskPlan::place)
      .check(check_task_life);
}

void describe(Keys<CallPlan>& keys) { call_keys(keys.named("the calls to a service")); }

void describe(Keys<OutsidePlan>& keys) {
  keys.named("the outside services");
  for (std::size_t place = 0; place < io_sim::services.size(); ++place)
    keys.element(io_sim::services[place].name, &OutsidePlan::calls, place, io_sim::services[place].title);
}

void describe(Keys<ImagePlan>& keys) {
  keys.named("the image")
      .key("pulls_in", &ImagePlan::pulls_in, "how long a pull takes (default: 2s)")
      .key("missing", &ImagePlan::missing, "the image is not in the registry")
      .key("present", &ImagePlan::present, "the image is already present on all hosts")
      .key("health_check", &ImagePlan::health_check, "the image has a health check, which fails with the task's checks")
      .check(check_image);
}

void describe(Keys<ArtifactPlan>& keys) {
  keys.named("the artifact")
      .key("files", &ArtifactPlan::files, "contents of the unpacked files, by name (default: one file)")
      .key("error", &ArtifactPlan::error, "error that every download fails with, such as a checksum mismatch");
}

void describe(Keys<SiteOutage>& keys) {
  keys.named("the outage of a page")
      .key("from", &SiteOutage::from, "when it begins")
      .key("for", &SiteOutage::length, "how long it lasts")
      .required()
      .key("status", &SiteOutage::status, "HTTP status of all responses, such as 301 or 429 (default: 503)")
      .key("retry_after", &SiteOutage::retry_after, "delay that the responses ask for in Retry-After")
      .check(check_status<SiteOutage>);
}

void describe(Keys<SitePlan>& keys) {
  keys.named("the page")
      .key("status", &SitePlan::status, "HTTP status of the response (default: 200)")
      .key("text", &SitePlan::text, "response body")
      .key("max_bytes", &SitePlan::max_bytes, "requests with a larger body get status 413")
      .key("refuses", &SitePlan::refuses, "requests whose body contains this text get status 400")
      .key("outages", &SitePlan::outages, "times during which all requests get another status")
      .check(check_status<SitePlan>);
}

void describe(Keys<Reboot>& keys) {
  keys.named("the \"reboot\" action")
      .key("reboot", &Reboot::who,
           "shuts these machines down cleanly and restarts them, immediately or after \"for\"; tasks stop, but no "
           "writes are lost")
      .required();
}

void describe(Keys<EngineRestart>& keys) {
  keys.named("the \"engine_restart\" action")
      .key("engine_restart", &EngineRestart::who,
           "restarts the container engine on these machines, immediately or after \"for\"; containers stop unless live "
           "restore is on")
      .required()
      .key("live_restore", &EngineRestart::live_restore, "overrides the machine's live_restore for this restart");
}

void describe(Keys<EngineHang>& keys) {
  keys.named("the \"engine_hang\" action")
      .key("engine_hang", &EngineHang::who,
           "makes the container engine on these machines stop responding; containers keep running")
      .required();
}

void describe(Keys<OutOfMemory>& keys) {
  keys.named("the \"out_of_memory\" action")
      .key("out_of_memory", &OutOfMemory::who, "OOM-kills one task on each of these machines")
      .required();
}

void describe(Keys<FailChecks>& keys) {
  keys.named("the \"fail_checks\" action")
      .key("fail_checks", &FailChecks::job,
           "makes serving instances of this job fail their checks, until \"for\" is over or their tasks restart")
      .required()
      .key("on", &FailChecks::on, "the clients on which instances are chosen (default: all)")
      .key("instances", &FailChecks::instances, "how many instances fail (default: 1)")
      .key("flaps_every", &FailChecks::flaps_every, "the checks fail and pass in turn, each for this long")
      .place(&FailChecks::place);
}

void describe(Keys<LookUpService>& keys) {
  keys.named("the \"look_up\" action")
      .key("look_up", &LookUpService::service,
           "requests all instances and the serving instances of this service, so that the rule SERVING checks the "
           "answers")
      .required()
      .key("on", &LookUpService::on, "the agents that are asked (default: one server)");
}

void describe(Keys<ServiceTrouble>& keys) {
  keys.named("the \"trouble\" action")
      .key("trouble", &ServiceTrouble::service,
           "disrupts calls to this service; the service names are the keys of \"outside\"")
      .required()
      .key("on", &ServiceTrouble::on, "the nodes whose calls are affected (default: all)")
      .check(check_trouble);
  call_keys(keys);
}

}  // namespace simulator
