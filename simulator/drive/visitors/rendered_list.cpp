#include "simulator/drive/visitors/rendered_list.hpp"

#include <algorithm>
#include <cctype>

namespace simulator {
namespace {

// Whether the text has the word, and not only as a part of a longer number.
bool has_number(std::string_view text, std::string_view word) {
  const auto is_digit = [&](std::size_t at) {
    return at < text.size() && std::isdigit(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1))
    if (!is_digit(at - 1) && !is_digit(at + word.size())) return true;
  return false;
}

}  // namespace

std::optional<RenderedList> RenderedList::of(const VisitScene& scene, NodeId node, const core::world::TaskKey& key) {
  const auto alloc = scene.caller_of(key);
  if (alloc == nullptr || alloc->namespace_ != scene.service.namespace_) return std::nullopt;
  const core::model::TaskGroup* const group = alloc->job->find_group(alloc->task_group);
  const core::model::Task* const task = group == nullptr ? nullptr : group->find_task(key.task);
  if (task == nullptr) return std::nullopt;
  const std::string call = "nomadService \"" + scene.service.name;
  for (const core::model::Template& spec : task->templates) {
    const bool is_filtered = spec.embedded_tmpl.contains(call + "|serving\"");
    if (is_filtered || spec.embedded_tmpl.contains(call + '"')) return RenderedList(node, key, spec, is_filtered);
  }
  return std::nullopt;
}

bool RenderedList::names(const checkers::VisitedInstance& instance) const {
  const std::string& source = spec_.embedded_tmpl;
  if (!source.contains(".Address")) return text_.contains(instance.alloc->id);
  if (!instance.address.is_set()) return false;
  const std::string ip = instance.address.ip_text();
  const std::string port = std::to_string(instance.address.port);
  if (source.contains("}}:{{")) return has_number(text_, ip + ':' + port);
  return has_number(text_, ip) && (!source.contains(".Port") || has_number(text_, port));
}

// A destination may have variables, so the file is found by its last name.
void RenderedList::load(const VisitScene& scene) {
  const std::string name = '/' + spec_.dest_path.substr(spec_.dest_path.rfind('/') + 1);
  const auto& files = scene.cluster.world().host(node_).files();
  std::string text;
  for (auto file = files.lower_bound({key_.alloc_id, ""}); file != files.end(); ++file) {
    const auto& [alloc_id, path] = file->first;
    if (alloc_id != key_.alloc_id) break;
    if (path.ends_with(name) && (path.starts_with(key_.task + '/') || path.starts_with("alloc/"))) text += file->second;
  }
  if (text == text_) return;
  text_ = std::move(text);
  addresses_.clear();
  for (const checkers::VisitedInstance& instance : scene.service.instances)
    if (names(instance) && std::ranges::count(addresses_, instance.address) == 0)
      addresses_.push_back(instance.address);
}

void RenderedList::follow(const VisitScene& scene, checkers::ServiceCaller& caller,
                          core::Duration after_writing) const {
  constexpr core::Duration time_to_read = std::chrono::seconds(1);
  const auto& settings = scene.cluster.plan(node_).config->client.template_;
  core::Duration shortest = spec_.wait ? spec_.wait->min.value_or(settings.wait.min) : settings.wait.min;
  core::Duration longest = spec_.wait ? spec_.wait->max.value_or(settings.wait.max) : settings.wait.max;
  shortest = std::max(shortest, settings.wait_bounds.min);
  longest = std::max(longest, shortest);
  // Each change of the list starts the shorter wait again.
  const bool is_stable =
      scene.service.list_changed_at + time_to_read + shortest + after_writing <= scene.cluster.world().now();
  caller.sees_only_serving = is_filtered_;
  scene.catch_up(caller, scene.conditions.disk_ready(node_), (is_stable ? shortest : longest) + after_writing,
                 "the template waits");
}

}  // namespace simulator
