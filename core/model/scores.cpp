#include "core/model/scores.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>

namespace core::model {

Scores::Name::Name(std::string_view text) {
  // Never freed, like the type tables, because other threads may read the names while the process exits.
  static const auto& usual = *new std::array<std::string, 6>{
      "allocation-spread", "binpack", "devices", "job-anti-affinity", "node-affinity", "node-reschedule-penalty"};
  const auto* const found = std::ranges::find(usual, text);
  // A shared_ptr without an owner is copied without reference counting.
  text_ = found != usual.end() ? std::shared_ptr<const std::string>(std::shared_ptr<void>(), found)
                               : std::make_shared<const std::string>(text);
}

// The scheduler and the decoders insert names in order, so try the end first.
Scores::const_iterator Scores::lower_bound(std::string_view name) const {
  if (empty() || entries_.back().first.text() < name) return end();
  return std::partition_point(begin(), end(), [&](const value_type& entry) { return entry.first.text() < name; });
}

Scores::const_iterator Scores::find(std::string_view name) const {
  const auto found = lower_bound(name);
  return found != end() && found->first == name ? found : end();
}

double Scores::at(std::string_view name) const {
  const auto found = find(name);
  if (found == end()) throw std::out_of_range("Scores::at");
  return found->second;
}

double& Scores::operator[](std::string_view name) {
  const auto place = entries_.begin() + (lower_bound(name) - begin());
  if (place != entries_.end() && place->first == name) return place->second;
  return entries_.emplace(place, Name(name), 0)->second;
}

}  // namespace core::model

namespace core::describe {
namespace {

Type& make_scores_type() {
  using model::Scores;
  Type& type = detail::new_type(Kind::map, sizeof(Scores));
  type.key = &type_of<std::string>;
  type.element = &type_of<double>;
  type.map_size = [](const void* at) { return static_cast<const Scores*>(at)->size(); };
  type.map_each = [](const void* at, void* context, void (*visit)(void*, const void*, const void*)) {
    for (const auto& [name, score] : *static_cast<const Scores*>(at)) visit(context, &name.text(), &score);
  };
  type.map_at = [](void* at, const void* key) -> void* {
    return &(*static_cast<Scores*>(at))[*static_cast<const std::string*>(key)];
  };
  type.map_reserve = [](void* at, std::size_t entries) { static_cast<Scores*>(at)->reserve(entries); };
  type.reset = &detail::assign_default<Scores>;
  return type;
}

}  // namespace

template <>
const Type& type_of<model::Scores>() {
  static const Type& type = make_scores_type();
  return type;
}

}  // namespace core::describe
