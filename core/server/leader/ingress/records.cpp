#include "core/server/leader/ingress/records.hpp"

#include <algorithm>

#include "core/base/text.hpp"

namespace core::server::ingress {

std::string Record::text(const char* item) const { return items.contains(item) ? items.at(item) : ""; }
std::int64_t Record::number(const char* item) const {
  return base::parse_number<std::uint32_t>(text(item)).value_or(0);
}
WallTime Record::time(const char* item) const { return {number(item) * std::nano::den}; }

std::string path_of(std::string_view folder, std::string name) {
  std::ranges::replace(name, '.', '_');
  return std::string(folder) + '/' + name;
}

bool is_configured(const state::State& state) {
  return state.row<state::Variables>(state::pair_key(own_namespace, "settings")) != nullptr;
}

std::optional<Record> read_record(const state::State& state, std::string_view path) {
  auto row = state.row<state::Variables>(state::pair_key(own_namespace, path));
  if (row == nullptr) return Record{};
  auto items = keyring::open_items(state, *row);
  return items ? std::optional(Record{std::move(*items), std::move(row)}) : std::nullopt;
}

// Let's Encrypt allows five failed validations of a name in an hour. This makes four, and later four in a day.
WallTime retry_time(const Record& order) {
  constexpr Duration waits[] = {1min, 5min, 20min, 1h, 3h, 6h};
  return order.row->modify_time + waits[std::clamp<std::int64_t>(order.number("attempts"), 1, std::ssize(waits)) - 1];
}

}  // namespace core::server::ingress
