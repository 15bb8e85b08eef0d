#include "simulator/tools/rehearse/stand_in_templates.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "core/template/literal.hpp"
#include "simulator/tools/rehearse/fields.hpp"

namespace simulator::rehearse {
namespace {

namespace model = core::model;

constexpr core::Duration default_template_wait = std::chrono::seconds(5);
constexpr core::Duration default_turn = std::chrono::seconds(10);
constexpr std::size_t max_label_size = 62;

// Returns a valid DNS label. Two texts may get the same label, which can only add restarts.
std::string label_of(std::string text) {
  text.resize(std::min(text.size(), max_label_size));
  std::ranges::replace_if(text, [](unsigned char letter) { return std::isalnum(letter) == 0; }, '-');
  return text + "0";
}

std::string stand_in_name(const ServiceQuery& query) {
  return label_of((query.in_consul ? "consul-" : "nomad-") + query.name);
}

std::string text_that_reads(const TemplateReads& reads, bool with_variables) {
  std::string out;
  for (const ServiceQuery& query : reads.services)
    out += "{{ range nomadService \"" + (query.tag.empty() ? "" : label_of(query.tag) + ".") + stand_in_name(query) +
           (query.only_serving ? "|serving" : "") + "\" }}{{ .AllocID }} {{ end }}\n";
  if (!with_variables) return out;
  // The copy starts without variables, so the template must not wait for them.
  for (const std::string& path : reads.variables)
    out += "{{ if nomadVarExists " + core::templates::quote(path) + " }}{{ range $key, $value := nomadVar " +
           core::templates::quote(path) + " }}{{ $key }}={{ $value }} {{ end }}{{ end }}\n";
  for (const std::string& prefix : reads.variable_prefixes)
    out += "{{ range nomadVarList " + core::templates::quote(prefix) + " }}{{ .ModifyIndex }} {{ end }}\n";
  return out;
}

}  // namespace

std::vector<model::Service> watched_services(const Dependencies& dependencies, const model::Job& job,
                                             const model::TaskGroup& group, const model::Task* task) {
  std::vector<model::Service> out;
  for (const model::Service& real : task == nullptr ? group.services : task->services) {
    for (const ServiceQuery& query : dependencies.watchers_of(Dependencies::offer_of(job, group, task, real))) {
      auto service = std::ranges::find(out, stand_in_name(query), &model::Service::name);
      if (service == out.end())
        service = out.insert(out.end(),
                             {.name = stand_in_name(query), .provider = "nomad", .only_serving = real.only_serving});
      if (!query.tag.empty()) service->tags.push_back(label_of(query.tag));
    }
  }
  return out;
}

std::vector<model::Template> restarting_templates(const model::Job& job, const model::TaskGroup& group,
                                                  const model::Task& task, bool with_variables) {
  std::vector<model::Template> out;
  for (model::Template one : task.templates) {
    if (!restarts_task(one)) continue;
    one.embedded_tmpl = text_that_reads(reads_of(one, shared_environment(job, group, &task)), with_variables);
    if (one.embedded_tmpl.empty()) continue;
    drop_fields(one);
    one.source_path = one.left_delim = one.right_delim = "";
    one.dest_path = fmt::format("local/{}", out.size());
    out.push_back(std::move(one));
  }
  return out;
}

core::Duration time_to_restart(const model::TaskGroup& group) {
  const core::Duration turn = (group.update ? group.update->min_healthy_time : default_turn) + std::chrono::seconds(2);
  core::Duration out{};
  for (const model::Task& task : group.tasks) {
    for (const model::Template& one : task.templates) {
      if (!one.embedded_tmpl.contains("nomadService")) continue;
      const core::Duration wait = one.wait ? one.wait->min.value_or(default_template_wait) : default_template_wait;
      const std::int32_t turns = one.max_parallel > 0 ? group.count.value_or(1) / one.max_parallel + 1 : 0;
      out = std::max(
          out, wait + one.splay + group.shutdown_delay.value_or(core::Duration{}) + task.shutdown_delay + turns * turn);
    }
  }
  return out;
}

}  // namespace simulator::rehearse
