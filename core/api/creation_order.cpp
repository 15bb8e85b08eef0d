#include "core/api/creation_order.hpp"
#include "core/api/status_order.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace core::api {
namespace {

using Creation = state::Shortlists::Counts::Entry;

constexpr std::uint64_t no_creation_index = ~std::uint64_t{0};

}  // namespace

bool wants_page_by_creation(const Call& call) {
  const Query& query = call.query;
  return query.number("per_page", 0).value_or(0) > 0 && query.get("prefix").empty() && query.get("sort").empty() &&
         !query.has("sort_first") && !query.has("count_by");
}

void offer_jobs_by_creation(const Call& call, const state::Shortlists::Counts& created, Page& page,
                            OfferJobRows offer) {
  constexpr std::size_t max_cold_rows_held = 64;
  const bool is_reversed = call.query.flag("reverse");
  const std::uint64_t token = page.first_index();
  const std::string first_id = is_reversed ? "\xff" : "";  // sorts before all rows with the same index
  std::set<std::string_view> offered;                      // the jobs that have more entries than the one visited
  std::optional<state::State> reader;  // holds the cold rows that are read through it, so it is replaced in time
  const auto visit = [&](const Creation* entry) {
    std::string_view key = entry->key;
    if (const std::uint64_t index = state::sorted_number(key); index != token && !page.wants(first_id, index))
      return false;
    key.remove_prefix(sizeof token);
    const std::string_view namespace_ = key.substr(0, key.find('\0'));
    if (call.is_listed(namespace_) && !offered.contains(key)) {
      if ((reader ? *reader : call.state()).rows_unpacked() > max_cold_rows_held) reader.emplace(call.state());
      if (offer(reader ? *reader : call.state(), namespace_, key.substr(namespace_.size() + 1)) != entry->value)
        offered.insert(key);
    }
    return call.budget.spend(0);
  };
  if (is_reversed) return each_creation_back(created, "", token, call.state().index(), visit);
  auto it = created.lower_bound(state::sortable(token == no_creation_index ? 0 : token));
  while (!it.at_end() && visit(&*it)) ++it;
}

}  // namespace core::api
