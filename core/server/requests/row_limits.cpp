#include "core/server/requests/row_limits.hpp"

#include <concepts>
#include <string_view>

#include <fmt/format.h>
#include <algorithm>
#include <boost/json/serialize.hpp>
#include <utility>

#include "core/base/utf8.hpp"
#include "core/state/limits.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "core/wire/rpc/framing.hpp"

namespace core::server {
namespace {

namespace protobuf = wire::protobuf;

static_assert(3 * state::max_row_bytes <= state::max_entry_bytes, "a job, its source and a plan share one entry");
static_assert(state::max_entry_bytes < wire::rpc::max_frame_bytes, "an entry must fit in an RPC frame");
static_assert(state::max_entry_bytes <= protobuf::max_bytes && 4 * state::max_row_items <= protobuf::max_elements &&
                  4 * state::max_row_memory <= protobuf::max_memory,
              "an entry must fit the decoder's memory limit");

// An item takes at least a byte, one that is a struct at least two, and no part of a job or an allocation is larger
// than `max_struct_bytes`. JSON is stored as text, so it is nested no deeper than it has brackets.
bool is_surely_readable(std::string_view bytes) {
  constexpr std::size_t always_readable_bytes = 4096;
  constexpr std::size_t max_struct_bytes = 4096;
  static_assert(std::max({sizeof(model::TaskGroup), sizeof(model::Task), sizeof(model::Service)}) <= max_struct_bytes);
  static_assert(always_readable_bytes <= state::max_row_items &&
                always_readable_bytes / 2 * max_struct_bytes <= state::max_row_memory);
  const auto is_bracket = [](char c) { return c == '[' || c == '{'; };
  return bytes.size() <= always_readable_bytes &&
         std::cmp_less(std::ranges::count_if(bytes, is_bracket), protobuf::max_json_depth);
}

// Returns an error if the row exceeds the storage limits, or else an empty string. The row is test-decoded into
// `scratch`, whose initial value does not matter.
template <class Row>
std::string why_unreadable(std::string_view what, const Row& row, Row scratch = {}) {
  const std::string bytes = protobuf::encode(row);
  if (std::same_as<Row, model::Job> && is_surely_readable(bytes)) return "";
  if (bytes.size() > state::max_row_bytes)
    return fmt::format("{} is too large to be stored: {} bytes, but the limit is {} bytes", what, bytes.size(),
                       state::max_row_bytes);
  const auto read = protobuf::codec_of<Row>().decode(
      bytes, &scratch, {state::max_row_bytes, state::max_row_memory, state::max_row_items});
  if (read) return "";
  const protobuf::DecodeError& error = read.error();
  if (error.reason == protobuf::DecodeError::Reason::too_large)
    return fmt::format(
        "{} has too many elements to be stored: the limit is {} list and map items and {} bytes of memory", what,
        state::max_row_items, state::max_row_memory);
  return fmt::format("{} cannot be stored: {} is nested too deeply, and the limit is {} levels", what, error.path,
                     protobuf::max_json_depth);
}

// These commands touch many rows but grow none, so only the entry size limit applies.
template <class Command, class... Lists>
constexpr bool is_one_of = (std::same_as<Command, Lists> || ...);
template <class Command>
constexpr bool is_list = is_one_of<Command, state::UpdateEvals, state::DeleteEvals, state::UpdateDesiredTransition,
                                   state::DeregisterNodes, state::DeleteRows, state::RestoreSnapshot>;

std::size_t notes_bytes(const model::ScalingEvent& event) {
  return event.message.size() + (event.meta.is_null() ? 0 : boost::json::serialize(event.meta).size());
}

// Estimates the stored size of a scaling event, in bytes. The constant covers its numeric fields and ID.
std::size_t stored_bytes(const model::ScalingEvent& event) { return notes_bytes(event) + event.task_group.size() + 96; }

}  // namespace

std::string refusal_of_rows(const state::Command& command) {
  if (const auto* registered = base::get_if<state::RegisterJob>(&command)) {
    std::string why = why_unreadable("the job", registered->job);
    if (why.empty() && registered->source) why = why_unreadable("the job's source", *registered->source);
    if (why.empty() && registered->scaling) why = why_unreadable("the scaling event", *registered->scaling);
    return why;
  }
  if (base::visit([]<class T>(const T&) { return is_list<T>; }, command)) return "";
  return why_unreadable("the object", state::LogEntry{command}, state::LogEntry{state::DeleteEvals{}});
}

std::string refusal_of_row(const model::Node& node) { return why_unreadable("the node", node); }

std::string refusal_of_row(const model::Allocation& alloc) {
  if (alloc.job == nullptr && is_surely_readable(protobuf::encode(alloc))) return "";
  return why_unreadable("the allocation", alloc);
}

std::string refusal_of_event(const model::ScalingEvent& event) {
  const std::size_t bytes = notes_bytes(event);
  if (bytes <= state::max_scaling_event_bytes) return "";
  return fmt::format("the message and metadata of a scaling event total {} bytes, but the limit is {} bytes", bytes,
                     state::max_scaling_event_bytes);
}

std::uint64_t events_to_drop(const model::JobScalingEvents& row, const model::ScalingEvent& next) {
  // Use only half of the row size limit, to leave room for events that were accepted but not yet applied.
  std::size_t bytes = stored_bytes(next);
  std::size_t kept = 0;
  for (const model::ScalingEvent& event : row.events) {
    bytes += stored_bytes(event);
    if (bytes > state::max_row_bytes / 2) break;
    ++kept;
  }
  return row.events.size() - kept;
}

model::JobScalingEvents shortened(model::JobScalingEvents row) {
  for (model::ScalingEvent& event : row.events) {
    if (notes_bytes(event) <= state::max_scaling_event_bytes) continue;
    event.meta = nullptr;
    event.message = base::valid_utf8(event.message.substr(0, state::max_scaling_event_bytes / 2));
  }
  row.events.resize(row.events.size() - events_to_drop(row, {}));
  return row;
}

}  // namespace core::server
