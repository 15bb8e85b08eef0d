#include "simulator/tools/try/substitutes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/json.hpp"
#include "core/base/function_ref.hpp"
#include "simulator/report/story.hpp"
#include "simulator/scenario/needs/draft.hpp"
#include "simulator/scenario/plugins.hpp"

namespace simulator::trial {
namespace {

namespace cli = agent::cli;
namespace json = boost::json;
namespace model = core::model;

struct WrittenTask {
  json::value& fields;
  std::string subject;
  const model::TaskGroup& group;
  const model::Task* task;  // null for a proxy

  /// Empty if the driver is built in.
  std::string external_driver() const {
    const std::string driver = cli::text(fields, "Driver");
    return is_external_driver(driver) ? driver : "";
  }
};

void each_written_task(const model::Job& job, json::value& written,
                       core::base::FunctionRef<void(const WrittenTask&)> each) {
  for (std::size_t g = 0; g < job.task_groups.size(); ++g) {
    const model::TaskGroup& group = job.task_groups[g];
    const auto visit = [&](const std::string& pointer, const std::string& subject, const model::Task* task) {
      boost::system::error_code missing;
      if (json::value* const fields = written.find_pointer(pointer, missing); fields != nullptr && fields->is_object())
        each({*fields, subject, group, task});
    };
    for (std::size_t i = 0; i < group.tasks.size(); ++i)
      visit(fmt::format("/TaskGroups/{}/Tasks/{}", g, i), fmt::format(R"(task "{}")", group.tasks[i].name),
            &group.tasks[i]);
    for (std::size_t i = 0; i < group.services.size(); ++i)
      visit(fmt::format("/TaskGroups/{}/Services/{}/Connect/SidecarTask", g, i),
            fmt::format(R"(the proxy of service "{}")", group.services[i].name), nullptr);
  }
}

// What the task needs of its driver that not every plugin offers. Without it, the task would not be placed or start.
std::vector<std::string> capabilities_needed(const WrittenTask& one) {
  std::vector<std::string> out;
  const std::string mode = one.group.networks.empty() ? "" : one.group.networks.front().mode;
  if (!mode.empty() && mode != "host") out.emplace_back("a group network");
  if (one.task == nullptr) return out;
  if (!one.task->volume_mounts.empty()) out.emplace_back("volume mounts");
  const auto has_script = [&](const model::Service& service) {
    return std::ranges::count(service.checks, "script", &model::ServiceCheck::type) > 0;
  };
  if (std::ranges::any_of(one.task->services, has_script) || std::ranges::any_of(one.group.services, has_script))
    out.emplace_back("script checks");
  return out;
}

}  // namespace

Substitutes replace_external_configs(const model::Job& job, json::value& written) {
  Substitutes out;
  each_written_task(job, written, [&](const WrittenTask& one) {
    const std::string driver = one.external_driver();
    if (driver.empty()) return;
    one.fields.get_object()["Config"] = json::object{{"command", "/bin/" + driver}};
    if (std::ranges::count(out.drivers, driver) == 0) out.drivers.push_back(driver);
    out.assumptions.push_back(fmt::format(R"(The external driver "{}" accepts the config of {})", driver, one.subject));
    if (const std::vector<std::string> needs = capabilities_needed(one); !needs.empty())
      out.doubts.push_back(fmt::format(
          R"({} uses the external driver "{}" with {}, which only the real plugin can confirm; --substitute accepts that)",
          one.subject, driver, list_text(needs)));
  });
  return out;
}

Substitutes remove_plugins(const model::Job& job, json::value& written) {
  Substitutes out;
  each_written_task(job, written, [&](const WrittenTask& one) {
    json::object& fields = one.fields.get_object();
    if (const std::string driver = one.external_driver(); !driver.empty()) {
      out.assumptions.push_back(fmt::format(R"(Substituted: {} uses the external driver "{}")", one.subject, driver));
      fields["Driver"] = "raw_exec";
      fields["Config"] = json::object{{"command", "/bin/" + driver}};
    }
    if (const auto devices = cli::items(cli::at(one.fields, "Resources"), "Devices"); !devices.empty()) {
      out.assumptions.push_back(
          fmt::format(R"(Substituted: {} needs the device "{}")", one.subject, cli::text(devices.front(), "Name")));
      block(fields, "Resources").erase("Devices");
      block(fields, "Resources").erase("NUMA");
    }
  });
  return out;
}

}  // namespace simulator::trial
