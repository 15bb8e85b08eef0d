// The model's lists and searches: visibility, prefixes, filters, order and pages.
#include <algorithm>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "simulator/rules/api/filter.hpp"
#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {
namespace {

std::vector<Row> visible_rows(Attempt& attempt, const Kind& kind, std::string_view permission,
                              std::string_view prefix) {
  const bool is_one_namespace = kind.has_namespace && attempt.call.namespace_ != "*";
  attempt.subject = fmt::format("{} {}", kind.name, is_one_namespace ? attempt.call.namespace_ + " " : "");
  std::vector<Row> rows = attempt.scan(attempt.subject);
  std::erase_if(rows, [&](const Row& row) {
    const std::string id = text_at(*row, kind.id_field);
    return !id.starts_with(prefix) || !attempt.has(permission, text_at(*row, "Namespace"), id);
  });
  return rows;
}

std::string page_token(const Attempt& attempt, const json::value& row) {
  const Kind& kind = attempt.kind();
  const std::string id = text_at(row, kind.id_field);
  if (kind.name == "token") return fmt::format("{}.{}", number_at(row, "CreateIndex"), id);
  const bool has_namespace = kind.has_namespace && (kind.name != "job" || attempt.call.namespace_ == "*");
  return has_namespace ? text_at(row, "Namespace") + "." + id : id;
}

// Tokens are listed by creation, and everything else by namespace and ID.
std::pair<std::uint64_t, std::string> position_of(const Kind& kind, std::string token) {
  std::ranges::replace(token, '.', ' ');
  return {kind.name == "token" ? number_in(token) : 0, token};
}

json::value list_item(Attempt& attempt, json::value row) {
  if (attempt.kind().show != nullptr) attempt.kind().show(attempt, row);
  for (const std::string_view field : split(attempt.kind().not_in_lists, ' ')) row.as_object()[field] = nullptr;
  return row;
}

// The position of a row with an unknown ID is unknown. So this accepts any order, and any subset as a page.
Expected in_any_order(Attempt& attempt, const std::vector<Row>& rows) {
  json::array left;
  for (const Row& row : rows) left.push_back(list_item(attempt, *row));
  json::array out;
  for (const json::value& item : items_at(attempt.call.response, "")) {
    auto* const found =
        std::ranges::find_if(left, [&](const json::value& row) { return difference(row, item).empty(); });
    if (found == left.end()) continue;
    out.push_back(*found);
    left.erase(found);
  }
  if (!attempt.call.query.contains("per_page")) out.insert(out.end(), left.begin(), left.end());
  return {200, std::move(out)};
}

}  // namespace

Expected list_objects(Attempt& attempt) {
  const Call& call = attempt.call;
  const Kind& kind = attempt.kind();
  const std::string filter = call.parameter("filter");
  std::vector<Row> rows = visible_rows(attempt, kind, kind.listed_with, call.parameter("prefix"));
  std::erase_if(rows, [&](const Row& row) {
    return !passes_filter(filter, *row) || (call.query.contains("global") && at(*row, "Global") != true);
  });
  // The bootstrap token's ID is unknown too, but that token is known to be the first.
  const auto is_unplaced = [&](const Row& row) {
    return at(*row, kind.id_field) == any_value && (at(*row, "_is_first").is_null() || call.query.contains("reverse"));
  };
  if (std::ranges::any_of(rows, is_unplaced)) return in_any_order(attempt, rows);

  const bool is_reversed = call.query.contains("reverse");
  const auto position = [&](const Row& row) { return position_of(kind, page_token(attempt, *row)); };
  std::ranges::sort(rows, {}, position);
  if (is_reversed) std::ranges::reverse(rows);
  const auto start = position_of(kind, call.parameter("next_token"));
  const std::uint64_t per_page = number_in(call.parameter("per_page"));
  Expected out{200, json::array(), 1, ""};
  for (const Row& row : rows) {
    if (!start.second.empty() && (is_reversed ? position(row) > start : position(row) < start)) continue;
    if (per_page != 0 && out.body.get_array().size() == per_page) {
      out.next_token = page_token(attempt, *row);
      break;
    }
    out.body.get_array().push_back(list_item(attempt, *row));
    out.min_index = std::max({out.min_index, number_at(*row, "ModifyIndex"), number_at(*row, "JobModifyIndex")});
  }
  return out;
}

Expected search_objects(Attempt& attempt) {
  struct Context {
    std::string_view name, kind, to_search, to_find;
  };
  static constexpr Context contexts[] = {{"jobs", "job", "namespace:read-job", "namespace:read-job"},
                                         {"vars", "variable", "namespace:*", "variables:list"},
                                         {"namespaces", "namespace", "own:namespace", "own:namespace"},
                                         {"node_pools", "pool", "node_pool:read", "node_pool:read"}};
  constexpr std::size_t max_matches = 20;
  const Context& context = *std::ranges::find(contexts, text_at(attempt.call.body, "Context"), &Context::name);
  if (!attempt.has(context.to_search, attempt.call.namespace_, "*")) return {403};
  const Kind& kind = kind_named(context.kind);
  json::array ids;
  for (const Row& row : visible_rows(attempt, kind, context.to_find, text_at(attempt.call.body, "Prefix")))
    ids.push_back(at(*row, kind.id_field));
  json::object out;
  out["Truncations"].emplace_object()[context.name] = ids.size() > max_matches;
  ids.resize(std::min(ids.size(), max_matches));
  out["Matches"].emplace_object()[context.name] = std::move(ids);
  return {200, std::move(out)};
}

// Earlier matches come first, then shorter names.
Expected fuzzy_matches(const Call& call, const std::map<std::string, std::vector<Named>>& by_context) {
  constexpr std::size_t max_matches = 100;
  const std::string text = lower_case(text_at(call.body, "Text"));
  json::object matches;
  for (const auto& [context, candidates] : by_context) {
    std::set<std::tuple<std::size_t, std::size_t, std::string, std::vector<std::string>>> ranked;
    for (const Named& one : candidates)
      if (one.name.contains(text)) ranked.emplace(one.name.find(text), one.name.size(), one.name, one.scope);
    json::array& found = matches[context].emplace_array();
    for (const auto& [position, length, name, scope] : ranked)
      if (found.size() < max_matches)
        found.push_back(json::object{{"ID", name}, {"Scope", json::array(scope.begin(), scope.end())}});
  }
  return {200, json::object{{"Matches", matches}, {"KnownLeader", any_value}}};
}

Expected search_names(Attempt& attempt) {
  const std::string context = text_at(attempt.call.body, "Context");
  const Kind& kind = kind_named(context == "vars" ? "variable" : context == "namespaces" ? "namespace" : "pool");
  std::vector<Named> names;
  for (const Row& row : visible_rows(attempt, kind, kind.listed_with, "")) {
    Named& one = names.emplace_back(Named{text_at(*row, kind.id_field), {}});
    if (kind.has_namespace) one.scope.push_back(text_at(*row, "Namespace"));
    if (kind.name != "namespace") one.scope.push_back(one.name);
  }
  return fuzzy_matches(attempt.call, {{context, names}});
}

}  // namespace simulator::api_model
