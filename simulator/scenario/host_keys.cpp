#include "simulator/scenario/host_keys.hpp"

#include <fmt/format.h>

#include "io-sim/host/task_life.hpp"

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
    reading.fail(place_of(value, "prints_every"), "\"prints_every\" alone", "\"prints\" beside it");
}

void check_image(ImagePlan& image, const yaml::Value& value, Reading& reading) {
  if (image.missing && image.pulls_in)
    reading.fail(place_of(value, "pulls_in"), "\"pulls_in\" of an image that is missing", "one of them");
}

void check_site(SitePlan& site, const yaml::Value& value, Reading& reading) {
  if (site.status < 100 || site.status > 599)
    reading.fail(place_of(value, "status"), std::to_string(site.status), "an HTTP status, from 100 to 599");
}

void check_trouble(ServiceTrouble& trouble, const yaml::Value& value, Reading& reading) {
  if (!io_sim::Service::find(trouble.service)) {
    std::vector<std::string_view> known;
    for (const io_sim::ServiceRow& row : io_sim::services) known.push_back(row.name);
    return reading.fail(place_of(value, "trouble"), fmt::format("\"{}\"", trouble.service),
                        "a service: " + one_of(known), nearest(trouble.service, known));
  }
  if (!trouble.is_trouble())
    reading.fail(place_of(value, "trouble"), "a trouble that changes nothing", "takes, fails, loses_answer or hangs");
}

template <class T>
void call_keys(Keys<T>& keys) {
  keys.key("takes", &CallPlan::takes, "how much longer a call takes; it is carried out at a drawn moment of that time")
      .key("fails", &CallPlan::fails, "the share of calls that are refused, with nothing done")
      .key("loses_answer", &CallPlan::loses_answer, "the share that are carried out, and the caller gets an error")
      .key("hangs", &CallPlan::hangs, "the share that are carried out only when the trouble ends");
}

}  // namespace

void describe(Keys<MachinePlan>& keys) {
  keys.named("the machine")
      .key("cpu_mhz", &MachinePlan::cpu_mhz, "of all cores together")
      .key("cores", &MachinePlan::cores, "how many")
      .key("memory_mb", &MachinePlan::memory_mb, "how much")
      .key("disk_mb", &MachinePlan::disk_mb, "how much")
      .key("attributes", &MachinePlan::attributes, "beside those that are fingerprinted: for constraints")
      .key("files", &MachinePlan::files, "files of the host, by path: CNI networks, registry logins, seccomp profiles")
      .key("docker", &MachinePlan::docker, "false: it has no container engine")
      .key("live_restore", &MachinePlan::live_restore, "containers keep running while the engine restarts")
      .key("engine_starts_in", &MachinePlan::engine_starts_in, "how long after the agent the engine is up at each boot")
      .key("java", &MachinePlan::java, "false: it has no Java")
      .key("qemu", &MachinePlan::qemu, "false: it has no QEMU")
      .key("networks", &MachinePlan::networks, "false: it has no CNI plugins, which groups need for their own networks")
      .key("plugins_fail", &MachinePlan::plugins_fail, "the share of the plugins' calls that fail halfway");
}

void describe(Keys<TaskPlan>& keys) {
  keys.named("the life of a task")
      .key("runs", &TaskPlan::runs, "how long, then it ends by itself; without it: until it is stopped")
      .key("exit_code", &TaskPlan::exit_code, "what it ends with")
      .key("exits", &TaskPlan::exits, "what its lives end with in turn, the last for all later ones: a crash loop")
      .key("fails", &TaskPlan::fails, "the share of its lives that end with exit code 1 instead")
      .key("fetches_in", &TaskPlan::fetches_in, "how long each of its artifacts takes to come in beyond the usual")
      .key("fails_to_fetch", &TaskPlan::fails_to_fetch, "the share of fetched artifacts that fail")
      .key("writes_in", &TaskPlan::writes_in, "how long each of its templates takes to be written beyond the usual")
      .key("starts_in", &TaskPlan::starts_in, "how long its start takes beyond the usual")
      .key("fails_to_start", &TaskPlan::fails_to_start, "the share of starts that fail")
      .key("stops_in", &TaskPlan::stops_in, "how long it takes to end after a signal")
      .key("handles", &TaskPlan::handles,
           "signals after which it goes on; without it: SIGHUP, SIGUSR1 and SIGUSR2, but for its kill_signal")
      .key("ignores", &TaskPlan::ignores, "further signals that do not end it: [SIGTERM]")
      .key("ignores_signals", &TaskPlan::ignores_signals, "all of them, until it is killed")
      .key("healthy_after", &TaskPlan::healthy_after, "how long after its start its checks begin to pass")
      .key("never_healthy", &TaskPlan::never_healthy, "its checks never pass")
      .key("turns_unhealthy", &TaskPlan::turns_unhealthy,
           "the share of its lives in which the checks of its services begin to fail")
      .key("unhealthy_after", &TaskPlan::unhealthy_after, "how long after its start they do")
      .key("memory_mb", &TaskPlan::memory_mb,
           "what it uses; past its limit the kernel kills it, after \"runs\" or at once, unless its driver is raw_exec")
      .key("cpu_percent", &TaskPlan::cpu_percent, "what it uses, of one core")
      .key("prints", &TaskPlan::prints, "a line that it writes to its log at its start")
      .key("prints_every", &TaskPlan::prints_every, "... and again at this interval")
      .key("writes", &TaskPlan::writes, "files that it writes at its start, by their path in the allocation's folder")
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
      .key("pulls_in", &ImagePlan::pulls_in, "how long a pull takes; without it: 2s")
      .key("missing", &ImagePlan::missing, "the registry does not have it")
      .key("present", &ImagePlan::present, "the engines have it from the start")
      .check(check_image);
}

void describe(Keys<ArtifactPlan>& keys) {
  keys.named("the artifact")
      .key("files", &ArtifactPlan::files, "what it unpacks to: texts by name; without it: one file")
      .key("error", &ArtifactPlan::error, "each download fails with this, such as a wrong checksum");
}

void describe(Keys<SitePlan>& keys) {
  keys.named("the page")
      .key("status", &SitePlan::status, "of the answer; without it: 200")
      .key("text", &SitePlan::text, "its body")
      .check(check_site);
}

void describe(Keys<Reboot>& keys) {
  keys.named("the action reboot")
      .key(
          "reboot", &Reboot::who,
          "the machines shut down in good order and start again, at once or after \"for\": tasks end, no write is lost")
      .required();
}

void describe(Keys<EngineRestart>& keys) {
  keys.named("the action engine_restart")
      .key("engine_restart", &EngineRestart::who,
           "their container engines end and start again, at once or after \"for\"; containers end with them, unless "
           "there is live restore")
      .required()
      .key("live_restore", &EngineRestart::live_restore, "for this once, in place of the machine's setting");
}

void describe(Keys<EngineHang>& keys) {
  keys.named("the action engine_hang")
      .key("engine_hang", &EngineHang::who, "their container engines answer nothing; containers keep running")
      .required();
}

void describe(Keys<OutOfMemory>& keys) {
  keys.named("the action out_of_memory")
      .key("out_of_memory", &OutOfMemory::who, "the kernel of each kills one of its tasks for want of memory")
      .required();
}

void describe(Keys<ServiceTrouble>& keys) {
  keys.named("the action trouble")
      .key("trouble", &ServiceTrouble::service, "calls to this service go badly; the names are the keys of \"outside\"")
      .required()
      .key("on", &ServiceTrouble::on, "whose calls; without it: everybody's")
      .check(check_trouble);
  call_keys(keys);
}

}  // namespace simulator
