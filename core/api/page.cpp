#include "core/api/page.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/api/call.hpp"
#include "core/api/variables/variable_access.hpp"

namespace core::api {
namespace {

constexpr std::uint64_t offered_row_steps = 8;
constexpr base::Cost kept_row_cost{40, 192};
// The length of a list is estimated from its first rows.
constexpr std::size_t sampled_rows = 256;
constexpr std::size_t sampled_rows_of_page = 8;
constexpr std::size_t max_reserved_bytes = std::size_t{32} << 20U;

// Orders keys as the state does: "prod" comes before "prod-eu", although "prod-eu.id" sorts before "prod.id".
int compare_keys(const Page::Key& a, const Page::Key& b) {
  return a.namespace_ == b.namespace_ ? a.id.compare(b.id) : a.namespace_.compare(b.namespace_);
}

}  // namespace

JsonList::JsonList(const Call& call) : budget_(&call.budget), writer_(call.query.pretty(), call.view.state()) {
  writer_.begin_list();
}

bool JsonList::add(describe::JsonView row) {
  const std::size_t before = writer_.size();
  writer_.add_item(row);
  const std::size_t sample = expected_rows_ > sampled_rows ? sampled_rows : sampled_rows_of_page;
  if (++rows_ == sample && expected_rows_ > sample)
    writer_.reserve(std::min<std::uint64_t>(
        {writer_.size() / sample * expected_rows_ * 11 / 10, max_reserved_bytes, budget_->limit().bytes / 2}));
  return spend_on_text(*budget_, writer_.size() - before);
}

Answer JsonList::answer() {
  writer_.end_list();
  return {200, {{"Content-Type", "application/json"}}, writer_.finish()};
}

std::expected<Page, Answer> Page::of(const Call& call, Order order, From from) {
  auto filter = filter_of(call);
  if (!filter) return std::unexpected(filter.error());
  const auto per_page = call.query.number("per_page", 0);
  if (!per_page)
    return std::unexpected(failure(400, fmt::format("Could not parse per_page value \"{}\"", per_page.error())));
  Page out(call);
  out.order_ = order == Order::by_creation && !call.query.get("prefix").empty() ? Order::by_key : order;
  out.from_ = from;
  out.per_page_ = *per_page;
  if (*per_page <= sampled_rows) out.list_.expect(*per_page);
  out.reverse_ = call.query.flag("reverse") != (order == Order::newest_first);
  out.filter_ = std::move(*filter);
  if (auto error = out.read_order(call)) return std::unexpected(failure(400, std::move(*error)));
  if (!out.visits_all_rows()) out.read_token(call.query.get("next_token"));
  return out;
}

std::optional<std::string> Page::read_order(const Call& call) {
  if (call.query.has("count_by")) {
    auto field = RowField::parse(call.query.get("count_by"));
    if (!field) return "failed to read count_by: " + field.error();
    count_by_ = std::move(*field);
    return std::nullopt;
  }
  auto sort = RowOrder::parse(call.query, call.budget);
  if (!sort) return std::move(sort.error());
  sort_ = std::move(*sort);
  if (!sort_ || call.query.get("next_token").empty()) return std::nullopt;
  const auto offset = call.query.number("next_token", 0);
  if (!offset) return fmt::format("the next_token of a sorted list must be a number, not \"{}\"", offset.error());
  offset_ = *offset;
  return std::nullopt;
}

// A page resumes at the token's sort position, so it works even if that row has been deleted.
void Page::read_token(std::string token) {
  skips_ = !token.empty();
  token_key_ = std::move(token);
  if (order_ == Order::by_key) return;
  const char* const begin = token_key_.data();
  const auto [stopped, error] = std::from_chars(begin, begin + token_key_.size(), token_index_);
  if (error != std::errc{}) return;
  const auto digits = static_cast<std::size_t>(stopped - begin);
  if (digits == token_key_.size())
    token_key_ = reverse_ ? "\xff" : "";  // an index-only token starts at the first row with that index
  else if (*stopped == '.')
    token_key_.erase(0, digits + 1);
}

std::string Page::first_id() const { return is_in_given_order() ? token_key_ : ""; }

std::string Page::first_key(char separator) const {
  const std::string_view token = token_key_;
  const std::size_t at = token.find(separator);
  if (!is_in_given_order() || at == std::string_view::npos) return "";
  return state::pair_key(token.substr(0, at), token.substr(at + 1));
}

bool Page::is_sorted_with_only(RowFilter::ComparisonTest passes) const {
  const auto is_simple = [&](const RowFilter& one) { return one.compares_only(passes); };
  return sort_ && std::ranges::all_of(sort_->first(), is_simple) && (!filter_ || is_simple(*filter_));
}

bool Page::is_visible(const model::Variable& row) {
  return spend_on_row(call_->budget) && may_use_variable(*call_, "list", row.namespace_, row.path);
}

bool Page::is_visible(const model::Node&) const { return call_->identity.rights->on_nodes().may("read"); }

bool Page::is_visible_in(const std::string& namespace_) {
  auto known = visible_.find(namespace_);
  if (known == visible_.end()) {
    const bool visible = from_ == From::the_query ? call_->is_listed(namespace_) : call_->may_see(namespace_);
    known = visible_.emplace(namespace_, visible).first;
  }
  return known->second;
}

bool Page::comes_before(const Place& a, const Place& b) const {
  if (order_ != Order::by_key && a.index != b.index) return (a.index < b.index) != reverse_;
  const int order = compare_keys(a.key, b.key);
  return reverse_ ? order > 0 : order < 0;
}

bool Page::sorts_before(const Entry& a, const Entry& b) const {
  return a.rank != b.rank ? a.rank < b.rank : comes_before(a.place, b.place);
}

bool Page::is_before_token(const Place& place) const {
  Key token(token_key_);
  if (!place.key.namespace_.empty()) {
    const std::size_t dot = std::min(token.id.find('.'), token.id.size());
    token = {token.id.substr(0, dot), token.id.substr(std::min(dot + 1, token.id.size()))};
  }
  return comes_before(place, {token, token_index_});
}

bool Page::has_place_for(const Place& place) {
  if (!call_->budget.spend(offered_row_steps)) is_complete_ = true;
  if (is_complete_ || (skips_ && is_before_token(place))) return false;
  if (visits_all_rows()) return true;
  if (failed_ && !comes_before(place, failed_->place)) return false;
  return per_page_ == 0 || kept_.size() <= per_page_ || comes_before(place, kept_.front().place);
}

// `filtered` is null for a row without a shape.
void Page::take(Entry entry, const describe::JsonShape* filtered, const boost::json::value* brief) {
  if (is_in_given_order()) skips_ = false;
  boost::json::value tree;
  if (filtered == nullptr && brief == nullptr && (filter_ || visits_all_rows())) {
    tree = entry.built->make();
    spend_on_json(call_->budget, tree, false);
  }
  const auto row = filtered == nullptr ? describe::view_of(brief != nullptr ? *brief : tree)
                                       : describe::JsonView{filtered, entry.shown.at};
  if (filter_) {
    auto said = filter_->matches(row, call_->view.state(), call_->budget);
    if (!said) {
      error_ = std::move(said.error());
      failed_ = std::move(entry);
      is_complete_ = is_in_given_order() || visits_all_rows();
      return;
    }
    if (!*said) return;
  }
  if (visits_all_rows()) {
    if (auto error = rank_or_count(std::move(entry), row)) {
      error_ = std::move(*error);
      is_complete_ = true;
    }
    return;
  }
  if (!is_in_given_order() && per_page_ != 0) return keep(std::move(entry));
  if (!tree.is_null()) entry.shown = describe::view_of(tree);
  is_in_given_order() ? write(entry) : write_unsorted(entry);
}

void Page::take_built(const Place& place, std::function<boost::json::value()> make, const boost::json::value* brief) {
  auto built =
      std::make_unique<Built>(Built{std::string(place.key.namespace_), std::string(place.key.id), std::move(make)});
  const Place own{{built->namespace_, built->id}, place.index};
  take({own, {}, std::move(built)}, nullptr, brief);
}

std::optional<std::string> Page::rank_or_count(Entry entry, describe::JsonView row) {
  ++total_;
  if (count_by_) {
    // Only shown fields can be counted, because the response contains their values.
    auto value = count_by_->of(entry.shown.shape != nullptr ? entry.shown : row, call_->view.state(), call_->budget);
    if (!value) return std::move(value.error());
    // Different texts can have the same sort key.
    std::string key = sort_key(*value) + boost::json::serialize(*value);
    const auto [place, is_new] = counts_.try_emplace(std::move(key), std::move(*value), 0);
    ++place->second.second;
    call_->budget.spend(kept_row_cost.steps, is_new ? kept_row_cost.bytes + 2 * place->first.size() : 0);
  } else if (sort_) {
    auto rank = sort_->rank(row, call_->view.state(), call_->budget);
    if (!rank) return std::move(rank.error());
    entry.rank = std::move(*rank);
    keep(std::move(entry));
  }
  return std::nullopt;
}

void Page::keep(Entry entry) {
  const auto in_order = [this](const Entry& a, const Entry& b) { return sorts_before(a, b); };
  const bool replaces = ends_within(kept_.size());
  if (replaces && !sorts_before(entry, kept_.front())) return;
  call_->budget.spend(kept_row_cost.steps, replaces ? 0 : kept_row_cost.bytes + entry.rank.size());
  if (replaces) {
    std::ranges::pop_heap(kept_, in_order);
    kept_.pop_back();
  }
  kept_.push_back(std::move(entry));
  if (per_page_ != 0) std::ranges::push_heap(kept_, in_order);
}

// Writes a row to the response. If the page is already full, the row's key becomes the next page's token instead.
void Page::write(const Entry& entry) {
  if (per_page_ != 0 && list_.size() == per_page_) {
    const Key& key = entry.place.key;
    next_token_ = order_ == Order::by_key ? "" : fmt::format("{}.", entry.place.index);
    *next_token_ += fmt::format("{}{}{}", key.namespace_, key.namespace_.empty() ? "" : ".", key.id);
    if (sort_) next_token_ = std::to_string(offset_ + per_page_);
    is_complete_ = true;
  } else if (entry.shown.shape != nullptr) {
    is_complete_ = !list_.add(entry.shown);
  } else {
    const boost::json::value tree = entry.built->make();
    is_complete_ = !spend_on_json(call_->budget, tree, false) || !list_.add(describe::view_of(tree));
  }
}

void Page::write_unsorted(const Entry& entry) {
  const auto& [key, index] = entry.place;
  const std::size_t begin = list_.bytes() + (written_.empty() ? 0 : 1);
  call_->budget.spend(kept_row_cost.steps, kept_row_cost.bytes);
  write(entry);
  written_.push_back({index, written_keys_.size(), key.namespace_.size(), key.id.size(), begin, list_.bytes()});
  written_keys_.append(key.namespace_).append(key.id);
}

void Page::sort_text(std::string& text) {
  const auto place_of = [keys = written_keys_.data()](const Written& row) {
    return Place{{{keys + row.key_at, row.namespace_size}, {keys + row.key_at + row.namespace_size, row.id_size}},
                 row.index};
  };
  const auto in_order = [&](const Written& a, const Written& b) {
    if (order_ != Order::by_key && a.index != b.index) return (a.index < b.index) != reverse_;
    return comes_before(place_of(a), place_of(b));
  };
  if (std::ranges::is_sorted(written_, in_order)) return;
  const std::size_t end = written_.back().end;
  std::string sorted;
  sorted.reserve(text.size());
  sorted.append(text, 0, written_.front().begin);
  std::ranges::sort(written_, in_order);
  for (const Written& row : written_) sorted.append(text, row.begin, row.end - row.begin).push_back(',');
  sorted.pop_back();
  text = std::move(sorted.append(text, end));
}

Answer Page::answer(const Call& call) {
  std::ranges::sort(kept_, [this](const Entry& a, const Entry& b) { return sorts_before(a, b); });
  const std::size_t first = std::min<std::uint64_t>(offset_, kept_.size());
  list_.expect(kept_.size() - first);
  for (std::size_t at = first; at < kept_.size(); ++at) {
    if (is_complete_ || (failed_ && comes_before(failed_->place, kept_[at].place))) break;
    write(kept_[at]);
  }
  for (const auto& [key, counted] : counts_) {
    const boost::json::value row = boost::json::object{{"Value", counted.first}, {"Count", counted.second}};
    if (!list_.add(describe::view_of(row))) break;
  }
  if (call.budget.is_used_up()) return over_budget(call.budget);
  if (!error_.empty() && !next_token_) return failure(400, "failed to read result page: " + error_);
  Answer out = list_.answer();
  sort_text(out.body);
  if (next_token_) out.headers["X-Nomad-NextToken"] = std::move(*next_token_);
  if (visits_all_rows()) out.headers["X-Nomad-Total"] = std::to_string(total_);
  return out;
}

}  // namespace core::api
