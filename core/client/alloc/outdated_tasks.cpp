#include "core/client/alloc/outdated_tasks.hpp"

#include <algorithm>
#include <ranges>

#include "core/model/machine_warnings.hpp"

namespace core::client {
namespace {

// Each change of the attribute is a write to the servers' log, so it neither names nor counts them all.
constexpr std::ptrdiff_t max_outdated_named = 3;
constexpr std::size_t outdated_id_length = 8;

}  // namespace

void OutdatedTasks::follow(Turn& turn, const std::string& alloc_id) {
  const AllocRunner* const runner = allocs_.find(alloc_id);
  const bool is_outdated = runner != nullptr && std::ranges::any_of(runner->tasks().all(), [](const auto& task) {
                             return task.second.is_outdated();
                           });
  if (is_outdated ? !outdated_.insert(alloc_id).second : outdated_.erase(alloc_id) == 0) return;
  std::string text;
  for (const std::string& id : outdated_ | std::views::take(max_outdated_named))
    text += (text.empty() ? "" : ", ") + id.substr(0, outdated_id_length);
  if (std::ssize(outdated_) > max_outdated_named) text += " and more";
  const std::string name =
      std::string(model::machine_warning::attribute_prefix) + model::machine_warning::file_outdated;
  node_.change(turn, [&](model::Node& node) {
    if (text.empty())
      node.attributes.erase(name);
    else
      node.attributes[name] = text;
  });
}

}  // namespace core::client
