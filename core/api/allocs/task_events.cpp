// The types here have the same packed bytes and the same JSON as a list of model::TaskEvent. They differ in that a
// list or a map that is reset keeps its elements, with their strings' memory, for the next use.
#include "core/api/allocs/task_events.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "core/model/packing.hpp"

namespace core::api {
namespace {

template <class T>
struct ReusedList {
  std::vector<T> items;
  std::size_t size = 0;  // how many of them are in use

  static ReusedList& of(void* at) { return *static_cast<ReusedList*>(at); }
  static const ReusedList& of(const void* at) { return *static_cast<const ReusedList*>(at); }
  static std::size_t size_at(const void* at) { return of(at).size; }
  static void reset_at(void* at) { of(at).size = 0; }
  T& append() {
    if (size == items.size()) items.emplace_back();
    return items[size++];
  }
};

using ReusedDetails = ReusedList<std::pair<std::string, std::string>>;
struct ReusedEvent {
  model::TaskEvent event;  // first, so that its fields keep their offsets
  ReusedDetails details;   // takes the place of the event's own
};
using ReusedEvents = ReusedList<ReusedEvent>;

// Keys are packed in order, so the entries need no sorting.
const describe::Type& reused_details_type() {
  describe::Type& type = describe::detail::new_type(describe::Kind::map, sizeof(ReusedDetails));
  type.key = type.element = &describe::type_of<std::string>;
  type.reset = &ReusedDetails::reset_at;
  type.map_size = &ReusedDetails::size_at;
  type.map_at = [](void* at, const void* key) -> void* {
    auto& entry = ReusedDetails::of(at).append();
    entry.first = *static_cast<const std::string*>(key);
    return &entry.second;
  };
  type.map_each = [](const void* at, void* context, void (*visit)(void*, const void*, const void*)) {
    const ReusedDetails& details = ReusedDetails::of(at);
    for (std::size_t i = 0; i < details.size; ++i) visit(context, &details.items[i].first, &details.items[i].second);
  };
  return type;
}

const describe::Type& reused_event_type() {
  static const describe::Type& made = []() -> const describe::Type& {
    describe::Type& type = describe::detail::new_type(describe::Kind::structure, sizeof(ReusedEvent));
    type.fields = describe::type_of<model::TaskEvent>().fields;
    describe::Field& details = *std::ranges::find(type.fields, "details", &describe::Field::name);
    details.table = &reused_details_type();
    details.offset = __builtin_bit_cast(std::size_t, &ReusedEvent::details);  // as in describe::type_of
    return type;
  }();
  return made;
}

const describe::Type& reused_events_type() {
  static const describe::Type& made = []() -> const describe::Type& {
    describe::Type& type = describe::detail::new_type(describe::Kind::list, sizeof(ReusedEvents));
    type.element = &reused_event_type;
    type.reset = &ReusedEvents::reset_at;
    type.list_size = &ReusedEvents::size_at;
    type.list_at = [](const void* at, std::size_t i) -> const void* { return &ReusedEvents::of(at).items[i]; };
    type.list_append = [](void* at) -> void* { return &ReusedEvents::of(at).append(); };
    return type;
  }();
  return made;
}

const void* unpack_reused_events(const void* task, describe::JsonScratch& scratch) {
  const auto& events = static_cast<const model::TaskState*>(task)->events;
  if (events.empty()) return nullptr;
  std::string_view bytes = model::CompactList<model::TaskEvent>::packing()->bytes(&events);
  std::string fresh;
  if (bytes.empty()) {
    model::pack(fresh, describe::type_of<model::CompactList<model::TaskEvent>>(), &events);
    bytes = fresh;
  }
  std::shared_ptr<void> memory = scratch.reused != nullptr ? *scratch.reused : nullptr;
  if (memory == nullptr) memory = std::make_shared<ReusedEvents>();
  if (scratch.reused != nullptr) *scratch.reused = memory;
  model::unpack(bytes, reused_events_type(), memory.get());
  scratch.unpacked = std::move(memory);
  return scratch.unpacked.get();
}

}  // namespace

describe::JsonShape reused_events_member() {
  return describe::computed("Events", describe::shape_of(reused_events_type()), unpack_reused_events);
}

}  // namespace core::api
