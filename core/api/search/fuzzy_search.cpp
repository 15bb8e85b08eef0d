// Fuzzy search: matches any substring of a name. For jobs it also searches groups, tasks, services, images and
// commands.
#include <algorithm>
#include <array>
#include <initializer_list>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include <boost/describe/class.hpp>

#include "core/api/jobs/scaling.hpp"
#include "core/api/read_ahead.hpp"
#include "core/api/routes.hpp"
#include "core/api/shape_builder.hpp"
#include "core/api/variables/variable_access.hpp"
#include "core/api/volumes/search.hpp"
#include "core/state/shortlists.hpp"

namespace core::api {
namespace {

using state::Table;

constexpr std::size_t shortest_text = 2;
constexpr std::size_t max_found = 100;  // maximum number of results per context

template <class Text, class Scope>
struct MatchOf {
  std::size_t at = 0;  // offset of the match in the name
  Text name;
  Scope scope;  // identifies the object, for example by namespace and job ID
};
using Match = MatchOf<std::string, std::vector<std::string>>;
using MatchView = MatchOf<std::string_view, std::span<const std::string_view>>;

// Earlier matches sort first, then shorter names.
struct RanksBefore {
  template <class Other>
  bool operator()(const Other& a, const Match& b) const {
    if (a.at != b.at) return a.at < b.at;
    if (a.name.size() != b.name.size()) return a.name.size() < b.name.size();
    if (const int order = a.name.compare(b.name); order != 0) return order < 0;
    return std::lexicographical_compare(a.scope.begin(), a.scope.end(), b.scope.begin(), b.scope.end());
  }
};

/// The matches of one context that the response shows.
struct BestMatches {
  std::multiset<Match, RanksBefore> best;
  bool is_truncated = false;

  bool is_changed_by(const MatchView& match) const { return !is_truncated || RanksBefore{}(match, *best.rbegin()); }
  void add(const MatchView& match) {
    if (!is_changed_by(match)) return;
    best.insert(best.end(), {match.at, std::string(match.name), {match.scope.begin(), match.scope.end()}});
    if (best.size() <= max_found) return;
    is_truncated = true;
    best.erase(std::prev(best.end()));
  }
};

struct ShownMatch {
  std::string id;
  std::vector<std::string> scope;
};
BOOST_DESCRIBE_STRUCT(ShownMatch, (), (id, scope))

struct FuzzyResponse {
  std::map<std::string, std::vector<ShownMatch>> matches;
  std::map<std::string, bool> truncations;
  std::uint64_t index = 0;
  std::int64_t last_contact = 0;
  bool known_leader = false;
};
BOOST_DESCRIBE_STRUCT(FuzzyResponse, (), (matches, truncations, index, last_contact, known_leader))

describe::JsonShape make_fuzzy_response_shape() {
  describe::JsonShape out = plain_shape<FuzzyResponse>();
  out.member("Matches").null_when_empty = false;
  out.member("Matches").member("Scope").omit_empty = true;
  return out;
}

class FuzzySearch {
 public:
  FuzzySearch(const Call& call, std::string_view text) : call_(call) { state::fold_case(text, text_); }

  // Every searched context appears in the response, even without matches.
  void look_for(std::string_view kind, Table table) {
    response_.truncations.emplace(kind, false);
    response_.index = std::max(response_.index, call_.state().table_index(table));
  }
  /// `is_visible` is asked only about a match. Returns false once the budget is used up.
  bool consider(std::string_view kind, std::string_view name, std::initializer_list<std::string_view> scope,
                base::FunctionRef<bool()> is_visible) {
    if (name.size() < text_.size()) return call_.budget.spend(steps_of_a_name);
    if (!call_.budget.spend(steps_of_a_name + (name.size() - text_.size() + 1) * text_.size() / 8)) return false;
    const MatchView match{state::find_folded(name, text_), name, {scope.begin(), scope.size()}};
    if (match.at != std::string::npos && wants(kind, match) && is_visible()) add(kind, match);
    return true;
  }
  bool consider(std::string_view kind, std::string_view name, std::initializer_list<std::string_view> scope) {
    return consider(kind, name, scope, [] { return true; });
  }
  void consider_jobs() {
    using Found = state::JobNames::Found;
    // In the order of JobNames::Kind.
    static constexpr auto contexts = std::to_array<std::string_view>(
        {"jobs", "groups", "services", "tasks", "services", "images", "commands", "classes"});
    const auto context_of = [](const Found& found) { return contexts[static_cast<unsigned char>(found.kind)]; };
    std::string_view seen;  // the last namespace checked
    bool is_listed = false;
    call_.state().shortlists().job_names().find(
        text_, call_.budget,
        [&](const Found& found) {
          if (std::exchange(seen, found.scope.front()) != found.scope.front()) is_listed = call_.is_listed(seen);
          if (is_listed) add(context_of(found), {found.at, found.name, found.scope});
        },
        [&](const Found& best) { return wants(context_of(best), {best.at, best.name, best.scope}); });
  }
  // Adds the results of an ID prefix search. The context gets a list in the response even if `ids` is empty.
  void take_ids(std::string_view kind, const std::vector<std::string>& ids) {
    BestMatches& found = found_[kind];
    for (const std::string& id : ids) found.add({0, id, {}});
  }

  Answer answer() {
    for (auto& [kind, found] : found_) {
      if (found.is_truncated) response_.truncations[std::string(kind)] = true;
      std::vector<ShownMatch>& shown = response_.matches[std::string(kind)];
      shown.reserve(found.best.size());
      while (!found.best.empty()) {
        auto first = found.best.extract(found.best.begin());
        shown.push_back({std::move(first.value().name), std::move(first.value().scope)});
      }
    }
    response_.last_contact = last_contact_ms(call_.view);
    response_.known_leader = knows_leader(call_.view);
    Answer out = row_answer(call_, {&made_once<make_fuzzy_response_shape>(), &response_});
    add_query_headers(call_, response_.index, out);
    return out;
  }

 private:
  static constexpr std::uint64_t steps_of_a_name = 4;

  /// Whether such a match would change the response.
  bool wants(std::string_view kind, const MatchView& match) const {
    const auto found = found_.find(kind);
    return found == found_.end() || found->second.is_changed_by(match);
  }
  void add(std::string_view kind, const MatchView& match) {
    BestMatches& found = found_[kind];
    const bool grows = found.best.size() < max_found;
    if (call_.budget.spend(grows ? 30 : 10, grows ? 256 + match.name.size() : 0)) found.add(match);
  }

  const Call& call_;
  std::string text_;
  FuzzyResponse response_;
  std::map<std::string_view, BestMatches> found_;  // the keys are literals
};

// Objects without names are matched by ID prefix.
template <auto visit_rows>
std::vector<std::string> ids_with(const Call& call, const std::string& prefix) {
  std::vector<std::string> out;
  (call.state().*visit_rows)(stored_id(prefix), [&](const auto& row) {
    if (call.is_listed(row->namespace_)) out.push_back(row->id);
    return out.size() <= max_found && call.budget.spend(0);
  });
  return out;
}

void look_at_jobs(Call& /*call*/, const std::string&, FuzzySearch& search) { search.consider_jobs(); }
void look_at_allocs(Call& call, const std::string&, FuzzySearch& search) {
  constexpr std::uint64_t steps_to_unpack = 300;
  const auto scan = [&](const auto& offer) { call.state().scan_allocs("", state::every_cold_row, offer); };
  read_ahead<model::Allocation>(scan, [&](const model::Allocation& alloc, const auto& owner) {
    return call.budget.spend(owner != nullptr ? steps_to_unpack : 10) &&
           search.consider("allocs", alloc.name, {alloc.namespace_, alloc.id},
                           [&] { return call.is_listed(alloc.namespace_); });
  });
}
void look_at_nodes(Call& call, const std::string&, FuzzySearch& search) {
  call.state().nodes("", [&](const auto& node) { return search.consider("nodes", node->name, {node->id}); });
}
void look_at_node_pools(Call& call, const std::string&, FuzzySearch& search) {
  for (const auto& [name, pool] : call.state().node_pools())
    if (!search.consider("node_pools", name, {name},
                         [&] { return call.identity.rights->in_node_pool(name).may("read"); }))
      return;
}
void look_at_namespaces(Call& call, const std::string&, FuzzySearch& search) {
  for (const auto& [name, namespace_] : call.state().namespaces())
    if (!search.consider("namespaces", name, {},
                         [&] { return call.identity.rights->in_namespace(name).may_anything(); }))
      return;
}
void look_at_variables(Call& call, const std::string&, FuzzySearch& search) {
  const std::string wanted = call.namespace_();
  call.state().rows<state::Variables>(wanted == "*" ? "" : state::pair_key(wanted, ""), [&](const auto& variable) {
    return search.consider("vars", variable->path, {variable->namespace_, variable->path}, [&] {
      return spend_on_row(call.budget) && may_use_variable(call, "list", variable->namespace_, variable->path);
    });
  });
}
void look_at_evals(Call& call, const std::string& text, FuzzySearch& search) {
  search.take_ids("evals", ids_with<&state::State::evals>(call, text));
}
void look_at_deployments(Call& call, const std::string& text, FuzzySearch& search) {
  search.take_ids("deployment", ids_with<&state::State::deployments>(call, text));
}

void look_at_scaling_policies(Call& call, const std::string& text, FuzzySearch& search) {
  search.take_ids("scaling_policy", find_scaling_policies(call, text));
}

void look_at_host_volumes(Call& call, const std::string&, FuzzySearch& search) {
  search.take_ids("host_volumes", {});
  for (const volumes::Found& one : volumes::find_host_volumes(call))
    search.consider("host_volumes", one.name, {one.namespace_, one.id});
}

void look_at_csi_volumes(Call& call, const std::string& text, FuzzySearch& search) {
  std::vector<std::string> ids;
  for (const volumes::Found& one : volumes::find_csi_volumes(call))
    if (one.id.starts_with(text)) ids.push_back(one.id);
  search.take_ids("volumes", ids);
}

void look_at_plugins(Call& call, const std::string&, FuzzySearch& search) {
  for (const volumes::Found& one : volumes::find_plugins(call)) search.consider("plugins", one.id, {});
}

struct SearchedKind {
  std::string_view name;
  Table table;
  void (*look)(Call&, const std::string& text, FuzzySearch&);
};
constexpr std::array kinds{SearchedKind{"allocs", Table::allocs, look_at_allocs},
                           SearchedKind{"deployment", Table::deployments, look_at_deployments},
                           SearchedKind{"evals", Table::evals, look_at_evals},
                           SearchedKind{"host_volumes", Table::host_volumes, look_at_host_volumes},
                           SearchedKind{"jobs", Table::jobs, look_at_jobs},
                           SearchedKind{"namespaces", Table::namespaces, look_at_namespaces},
                           SearchedKind{"node_pools", Table::node_pools, look_at_node_pools},
                           SearchedKind{"nodes", Table::nodes, look_at_nodes},
                           SearchedKind{"plugins", Table::nodes, look_at_plugins},
                           SearchedKind{"scaling_policy", Table::jobs, look_at_scaling_policies},
                           SearchedKind{"vars", Table::variables, look_at_variables},
                           SearchedKind{"volumes", Table::csi_volumes, look_at_csi_volumes}};

// Returns true if the caller may search this context. A search of all contexts skips the forbidden ones, and a search
// of one forbidden context fails.
bool may_look_at(const Call& call, const SearchedKind& kind) {
  if (const auto may = volumes::may_search(call, kind.name)) return *may;
  if (kind.name == "scaling_policy") return may_search_scaling_policies(call);
  if (kind.table == Table::nodes) return call.identity.rights->on_nodes().may("read");
  if (kind.table == Table::namespaces || kind.table == Table::node_pools || kind.table == Table::variables) return true;
  return call.namespace_() == "*" || call.may("read-job", call.namespace_());
}

}  // namespace

Outcome fuzzy_search(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  if (auto wrong = take_namespace(call, *body)) return std::move(*wrong);
  const auto text = text_member(*body, "Text");
  if (!text) return text.error();
  const auto wanted = text_member(*body, "Context");
  if (!wanted) return wanted.error();
  if (text->size() < shortest_text)
    return failure(
        500, fmt::format("fuzzy search query must be at least {} characters, got {}", shortest_text, text->size()));
  const bool all = wanted->empty() || *wanted == "all";
  FuzzySearch search(call, *text);
  bool is_known = false;
  bool may = false;
  for (const SearchedKind& kind : kinds) {
    if (!all && kind.name != *wanted) continue;
    is_known = true;
    if (!may_look_at(call, kind)) continue;
    may = true;
    search.look_for(kind.name, kind.table);
    kind.look(call, *text, search);
  }
  if (!is_known)
    return failure(400, fmt::format("context must be one of [all allocs deployment evals host_volumes jobs "
                                    "namespaces node_pools nodes plugins scaling_policy vars volumes]; got \"{}\"",
                                    *wanted));
  return may ? search.answer() : denied_without("read access to what it searches");
}

}  // namespace core::api
