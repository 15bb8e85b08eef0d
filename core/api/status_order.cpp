#include "core/api/status_order.hpp"

#include <algorithm>
#include <concepts>
#include <map>
#include <ranges>
#include <set>
#include <string_view>
#include <vector>
#include "core/model/serving.hpp"

namespace core::api {
namespace {

using CountEntry = state::Shortlists::Counts::Entry;

bool wants_page_by_status(const Call& call, const Page& page, RowFilter::ComparisonTest is_of_status) {
  const std::string sort = call.query.get("sort") + ',';
  return (sort.starts_with("CreateIndex,") || sort.starts_with("-CreateIndex,")) && call.query.get("prefix").empty() &&
         call.query.number("per_page", 0).value_or(0) > 0 && page.is_sorted_with_only(is_of_status);
}

template <class Row>
class StatusWalk {
 public:
  StatusWalk(const Call& call, Page& page, Page::Shapes shapes, const state::StatusCounts& counts,
             const state::Shortlists::Counts& jobs)
      : call_(call), page_(page), shapes_(shapes), counts_(counts), jobs_(jobs), reader_(call.state()) {
    for (auto it = counts.by_namespace.begin(); !it.at_end() && spend_on_row(call.budget); ++it)
      if (call.is_listed(std::string_view(it->key).substr(1)))
        left_[it->key.front()] += static_cast<std::uint64_t>(it->value);
  }

  /// Offers a hot row that the request tells apart from the others of its class.
  bool offer_exception(const state::Ref<Row>& row) {
    if (!call_.is_listed(row->namespace_)) return spend_on_row(call_.budget);
    exceptions_.insert(row->id);
    --left_[state::status_class(*row)];
    return page_.add(*row, row->id, row->create_index, shapes_);
  }

  void run() {
    for (const auto& [status, rows] : left_)
      if (rows > 0) walk(status, rows);
  }

 private:
  struct Offered {
    std::set<std::string_view> jobs;
    std::map<std::uint64_t, std::uint64_t> by_index;
    std::uint64_t rows = 0;
  };

  void walk(char status, std::uint64_t rows) {
    const std::uint64_t total_before = page_.total();
    Offered offered;
    std::uint64_t passed = 0;  // the rows at the indexes visited so far
    const auto visit = [&](const CountEntry* entry) {
      const std::string_view index = std::string_view(entry->key).substr(1);
      for (auto it = jobs_.lower_bound(index); !it.at_end() && it->key.starts_with(index) && spend_on_row(call_.budget);
           ++it)
        offer_job(std::string_view(it->key).substr(index.size()), status, offered);
      passed += offered.by_index[state::sorted_number(index)];
      const bool is_filtered_out = offered.rows > 0 && page_.total() == total_before;
      return !is_filtered_out && offered.rows < rows && !page_.ends_within(passed) && !call_.budget.is_used_up();
    };
    const std::string prefix(1, status);
    if (call_.query.get("sort").starts_with('-'))
      each_creation_back(counts_.by_creation, prefix, ~std::uint64_t{0}, call_.state().index(), visit);
    else
      for (auto it = counts_.by_creation.lower_bound(prefix);
           !it.at_end() && it->key.starts_with(prefix) && visit(&*it);)
        ++it;
    if (page_.total() > total_before) page_.add_to_total(rows - offered.rows);
  }

  void offer_job(std::string_view key, char status, Offered& offered) {
    constexpr std::size_t max_cold_rows_held = 64;
    const std::string_view namespace_ = key.substr(0, key.find('\0'));
    if (!call_.is_listed(namespace_) || !offered.jobs.insert(key).second) return;
    if (reader_.rows_unpacked() > max_cold_rows_held) reader_ = state::State(call_.state());
    const auto offer = [&](const state::Ref<Row>& row) {
      if (state::status_class(*row) != status || exceptions_.contains(row->id)) return spend_on_row(call_.budget);
      ++offered.rows;
      ++offered.by_index[row->create_index];
      return page_.add(*row, row->id, row->create_index, shapes_, row);
    };
    if constexpr (std::same_as<Row, model::Allocation>)
      reader_.allocs_of_job(namespace_, key.substr(namespace_.size() + 1), offer);
    else
      reader_.evals_of_job(namespace_, key.substr(namespace_.size() + 1), offer);
  }

  const Call& call_;
  Page& page_;
  Page::Shapes shapes_;
  const state::StatusCounts& counts_;
  const state::Shortlists::Counts& jobs_;  // that created rows, by index
  state::State reader_;                    // holds the cold rows that are read through it, so it is replaced in time
  std::map<char, std::uint64_t> left_;     // by class: the listed rows, without the exceptions
  std::set<std::string_view> exceptions_;
};

}  // namespace

// The map has only a forward iterator, so this reads ranges of indexes that double in width.
void each_creation_back(const state::Shortlists::Counts& created, const std::string& prefix, std::uint64_t last,
                        std::uint64_t newest, base::FunctionRef<bool(const CountEntry*)> visit) {
  const auto is_in_range = [&](std::string_view key) {
    return key.starts_with(prefix) && state::sorted_number(key.substr(prefix.size())) <= last;
  };
  std::vector<const CountEntry*> range;
  range.reserve(64);
  for (std::uint64_t width = 32;; width = std::max(width, 2 * width)) {
    const std::uint64_t top = std::min(last, newest);
    const std::uint64_t first = top - std::min(top, width);
    range.clear();
    for (auto it = created.lower_bound(prefix + state::sortable(first)); !it.at_end() && is_in_range(it->key); ++it)
      range.push_back(&*it);
    if (!std::ranges::all_of(range | std::views::reverse, visit) || first == 0) return;
    last = first - 1;
  }
}

bool offer_allocs_by_status(const Call& call, Page& page, Page::Shapes shapes) {
  bool reads_serving = false;
  const auto is_of_status = [&](const Filter::Expression& one) {
    const std::string& field = one.selector.front();
    reads_serving = reads_serving || field == "Serving";
    if (field == "NextAllocation") return one.op == FilterOperator::equal && one.value.empty();
    return field == "ClientStatus" || field == "DesiredStatus" || field == "Serving";
  };
  if (!wants_page_by_status(call, page, is_of_status)) return false;
  const state::Shortlists& lists = call.state().shortlists();
  StatusWalk<model::Allocation> walk(call, page, shapes, lists.allocs_by_status(), lists.allocs_by_creation());
  // An allocation's class does not depend on its node.
  for (auto it = lists.node_uses().begin(); reads_serving && !it.at_end() && spend_on_row(call.budget); ++it)
    if (!model::is_reachable(call.state().node(it->key).get()))
      call.state().live_allocs_of_node(it->key, [&](const state::Ref<model::Allocation>& alloc) {
        return alloc->terminal() ? spend_on_row(call.budget) : walk.offer_exception(alloc);
      });
  walk.run();
  return true;
}

bool offer_evals_by_status(const Call& call, Page& page, Page::Shapes shapes) {
  const auto is_of_status = [](const Filter::Expression& one) { return one.selector.front() == "Status"; };
  if (!wants_page_by_status(call, page, is_of_status)) return false;
  const state::Shortlists& lists = call.state().shortlists();
  StatusWalk<model::Evaluation>(call, page, shapes, lists.evals_by_status(), lists.evals_by_creation()).run();
  return true;
}

}  // namespace core::api
