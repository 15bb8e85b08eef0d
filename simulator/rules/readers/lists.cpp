// READS: a plain list has the stored rows, and any selection, order, page or count of it follows from that list.
#include <algorithm>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "simulator/rules/api/filter.hpp"
#include "simulator/rules/readers/probe.hpp"

namespace simulator::readers {
namespace {

struct ListRoute {
  std::string_view target;
  std::size_t (*size)(const State&);
  std::string_view fields;  // for filters, sorting and counts
  bool has_prefix = true;
};

std::size_t count_jobs(const State& state) { return state.job_count(); }
std::size_t count_nodes(const State& state) { return state.node_count(); }
std::size_t count_allocs(const State& state) { return state.alloc_count(); }
std::size_t count_evals(const State& state) { return state.eval_count(); }
std::size_t count_deployments(const State& state) {
  std::size_t out = 0;
  state.deployments("", [&](const auto& /*row*/) { return ++out > 0; });
  return out;
}

// Lists that are sorted by status and creation are served from counts, so those fields have rows of their own.
constexpr ListRoute list_routes[] = {
    {"/v1/allocations?task_states=false&health=true", count_allocs, "ClientStatus DesiredStatus Serving"},
    {"/v1/allocations?task_states=false", count_allocs, "ClientStatus Name NodeName JobID ModifyIndex"},
    {"/v1/evaluations?", count_evals, "Status"},
    {"/v1/evaluations?", count_evals, "Status TriggeredBy JobID Priority"},
    {"/v1/jobs?", count_jobs, "Status Type Priority Name Stop"},
    {"/v1/jobs/statuses?include_children=true", count_jobs, "Status Type Priority Version", false},
    {"/v1/deployments?", count_deployments, "Status JobID JobVersion"},
    {"/v1/nodes?", count_nodes, "Status Name SchedulingEligibility Datacenter"},
    {"/v1/nodes/topology?", count_nodes, "Status Name AllocatedMemoryMB Drain", false},
};

using ListRows = std::vector<const json::value*>;

std::string literal_of(const json::value& value) {
  return value.is_string() ? std::string(value.get_string()) : json::serialize(value);
}

// Case is ignored, and digits are compared as numbers.
std::string natural_key(const json::value& value) {
  constexpr std::size_t width = 20;
  std::string out;
  std::string digits;
  for (const char letter : api_model::lower_case(literal_of(value)) + '\0') {
    if (letter >= '0' && letter <= '9') {
      digits += letter;
      continue;
    }
    if (!digits.empty()) out += fmt::format("{:0>{}}", std::exchange(digits, ""), width);
    out += letter;
  }
  return out;
}

class ListQuery {
 public:
  ListQuery(Probe& probe, const ListRoute& route, const json::array& all)
      : probe_(probe), route_(route), all_(all), target_(std::string(route.target) + "&namespace=*") {
    for (const json::value& row : all) expected_.push_back(&row);
  }

  void select() {
    if (route_.has_prefix && probe_.rng.chance(0.2)) {
      const std::string prefix = text_at(draw_row(), "ID").substr(0, 1);
      add("prefix", prefix);
      std::erase_if(expected_, [&](const auto* row) { return !text_at(*row, "ID").starts_with(prefix); });
      if (route_.size != count_jobs)
        std::ranges::sort(expected_, {}, [](const auto* row) { return text_at(*row, "ID"); });
    }
    if (probe_.rng.chance(0.5)) return;
    const std::string filter = draw_filter();
    add("filter", filter);
    std::erase_if(expected_, [&](const auto* row) { return !api_model::passes_filter(filter, *row); });
  }

  void require_counts() {
    const std::string_view field = draw_field();
    add("count_by", field);
    std::map<std::string, std::pair<json::value, std::uint64_t>> counts;
    for (const json::value* row : expected_)
      ++counts.try_emplace(natural_key(at(*row, field)), at(*row, field), 0).first->second.second;
    json::array pattern;
    for (const auto& [key, one] : counts) pattern.push_back(json::object{{"Value", one.first}, {"Count", one.second}});
    probe_.require_like(pattern, probe_.send("GET", target_).value());
  }

  void order() {
    if (probe_.rng.chance(0.3)) {
      add("reverse", "true");
      std::ranges::reverse(expected_);
    }
    is_sorted_ = probe_.rng.chance(0.6);
    if (!is_sorted_) return;
    const bool by_creation = all_.front().as_object().contains("CreateIndex") && probe_.rng.chance(0.6);
    const std::string_view field = by_creation ? "CreateIndex" : draw_field();
    const bool descends = probe_.rng.chance(0.5);
    add("sort", fmt::format("{}{}", descends ? "-" : "", field));
    std::map<const json::value*, std::string> keys;
    for (const json::value* row : expected_) keys[row] = natural_key(at(*row, field));
    std::ranges::stable_sort(expected_,
                             [&](auto* a, auto* b) { return descends ? keys[b] < keys[a] : keys[a] < keys[b]; });
    if (probe_.rng.chance(0.5)) return;
    const std::string first = draw_filter();
    add("sort_first", first);
    std::ranges::stable_partition(expected_, [&](const auto* row) { return api_model::passes_filter(first, *row); });
  }

  void require_pages() {
    constexpr std::size_t max_pages = 2;
    const std::size_t per_page = 1 + probe_.rng.below(4);
    add("per_page", std::to_string(per_page));
    std::string token;
    for (std::size_t first = 0; first < max_pages * per_page; first += per_page) {
      const Reply page = probe_.send("GET", target_ + "&next_token=" + url_encoded(token));
      json::array pattern;
      for (std::size_t i = first; i < std::min(first + per_page, expected_.size()); ++i)
        pattern.push_back(api_model::only(*expected_[i], "ID ModifyIndex"));
      probe_.require(page.status == 200, "fails: " + page.body.substr(0, 100));
      probe_.require_like(pattern, page.value());
      probe_.require(!is_sorted_ || page.header("X-Nomad-Total") == std::to_string(expected_.size()),
                     fmt::format("has a total of {}, not {}", page.header("X-Nomad-Total"), expected_.size()));
      token = page.header("X-Nomad-NextToken");
      probe_.require(token.empty() == (first + per_page >= expected_.size()), "is wrong about a further page");
      if (token.empty()) return;
    }
  }

 private:
  void add(std::string_view name, std::string_view value) {
    target_ += fmt::format("&{}={}", name, url_encoded(value));
  }
  const json::value& draw_row() { return all_[probe_.rng.below(all_.size())]; }
  std::string_view draw_field() { return draw_from(probe_.rng, api_model::split(route_.fields, ' ')); }
  std::string draw_filter() {
    const std::string_view field = draw_field();
    const char* const comparison = probe_.rng.chance(0.5) ? "==" : "!=";
    std::string one = fmt::format(R"({} {} "{}")", field, comparison, literal_of(at(draw_row(), field)));
    if (probe_.rng.chance(0.7)) return one;
    const char* const connective = probe_.rng.chance(0.5) ? "and" : "or";
    return fmt::format("{} {} ({})", one, connective, draw_filter());
  }

  Probe& probe_;
  const ListRoute& route_;
  const json::array& all_;
  std::string target_;
  ListRows expected_;
  bool is_sorted_ = false;
};

}  // namespace

void probe_list(Probe& probe) {
  const ListRoute route = draw_from(probe.rng, list_routes);
  const json::value plain = probe.send("GET", std::string(route.target) + "&namespace=*").value();
  const json::array& all = items_at(plain, "");
  const std::size_t stored = route.size(probe.rows);
  probe.require(all.size() == stored, fmt::format("lists {} of {} rows", all.size(), stored));
  constexpr int queries = 4;
  for (int round = 0; round < queries && !all.empty(); ++round) {
    ListQuery query(probe, route, all);
    query.select();
    if (probe.rng.chance(0.15)) {
      query.require_counts();
      continue;
    }
    query.order();
    query.require_pages();
  }
}

}  // namespace simulator::readers
