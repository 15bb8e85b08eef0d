// Pagination and JSON output for lists. Internal to this folder.
//
//     auto page = Page::of(call);
//     state.nodes("", [&](const auto& node) { return page->add(*node, node->id, node->create_index, shapes); });
//     return page->answer(call);
//
// A Page holds at most one row more than it returns. In ascending key order it writes each row immediately and stops
// when full. In other orders it visits every row and keeps the rows that sort first. A list without a page size keeps
// no rows: it writes each while it is in the processor's cache, and sorts the text.
//
// With `sort` (search/row_order.hpp) it also counts the rows, and a page's token is the number of rows before it. With
// `count_by` it returns the values of one field with their counts, instead of the rows.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/api.hpp"
#include "core/api/search/row_filter.hpp"
#include "core/api/search/row_order.hpp"
#include "core/describe/json_text.hpp"

namespace core::api {

struct Call;

/// A list response that is written row by row and charged to the request's budget. The getters of a row's JsonShape
/// receive the state as their context.
class JsonList {
 public:
  explicit JsonList(const Call& call);
  /// Appends a row. Returns false if the request's budget is exhausted.
  bool add(describe::JsonView row);
  /// Announces about so many rows in all, so that a long text need not be copied as it grows.
  void expect(std::size_t rows) { expected_rows_ = rows; }
  std::size_t size() const { return rows_; }
  /// The length of the text so far.
  std::size_t bytes() const { return writer_.size(); }
  Answer answer();

 private:
  base::Budget* budget_;
  describe::JsonWriter writer_;
  std::size_t rows_ = 0;
  std::size_t expected_rows_ = 0;
};

class Page {
 public:
  /// `by_creation` is oldest first, or by ID if the list has an ID prefix. `newest_first` sorts by the index passed to
  /// add(), descending.
  enum class Order { by_key, by_creation, newest_first };
  /// Selects which of the caller's visible namespaces are listed.
  enum class From { any_namespace, the_query };

  /// A row's key, which a page token shows as "id" or "namespace.id". The string views point into the row.
  struct Key {
    Key(const std::string& of) : id(of) {}  // NOLINT(google-explicit-constructor)
    Key(std::string_view in, std::string_view of) : namespace_(in), id(of) {}
    std::string_view namespace_;
    std::string_view id;
  };
  struct Shapes {
    const describe::JsonShape& shown;
    const describe::JsonShape& filtered;  // the fields a filter can use, possibly more than are shown
  };

  /// Returns an error response if the parameters are invalid.
  static std::expected<Page, Answer> of(const Call& call, Order order = Order::by_key, From from = From::any_namespace);

  /// These return the key at which a scan may start, or an empty string to start at the first row. Use first_id() for
  /// rows ordered by ID, and first_key() for rows ordered by namespace and ID. `separator` is the character between the
  /// namespace and the ID in the page token.
  std::string first_id() const;
  std::string first_key(char separator = '.') const;

  /// Announces that at most so many rows will be offered. This only saves time.
  void expect(std::size_t rows) {
    if (!filter_ && per_page_ == 0) list_.expect(rows);
  }

  /// Offers a row; rows must arrive in key order. Rows that the caller may not see are dropped, regardless of the
  /// route's own checks. The shapes, and any row without an `owner`, must stay valid until answer(). Returns false once
  /// further rows cannot change the response.
  template <class Row>
  bool add(const Row& row, Key key, std::uint64_t index, Shapes shapes, std::shared_ptr<const void> owner = {}) {
    static_assert(requires { row.create_index; }, "pass the row itself, not a pointer to it");
    if (has_place_for({key, index}) && is_visible(row))
      take({{key, index}, {&shapes.shown, &row}, nullptr, std::move(owner)}, &shapes.filtered);
    return !is_complete_;
  }
  /// Overload for a row without a shape: `make` builds its JSON on demand. The key may be a temporary.
  template <std::invocable Make, class Row>
  bool add(const Row& row, Key key, std::uint64_t index, Make make) {
    static_assert(requires { row.create_index; }, "pass the row itself, not a pointer to it");
    if (has_place_for({key, index}) && is_visible(row)) take_built({key, index}, std::move(make));
    return !is_complete_;
  }
  /// The same if the row's JSON is costly. `brief` has the fields that the filter and the order read.
  template <class Row>
  bool add_brief(const Row& row, Key key, std::uint64_t index, const boost::json::value& brief,
                 std::function<boost::json::value()> make) {
    if (has_place_for({key, index}) && is_visible(row)) take_built({key, index}, std::move(make), &brief);
    return !is_complete_;
  }
  /// Whether the list is sorted, and `filter` and `sort_first` consist of comparisons that pass this test.
  bool is_sorted_with_only(RowFilter::ComparisonTest passes) const;
  /// Of a sorted list: whether so many rows are more than this page and those before it hold.
  bool ends_within(std::uint64_t rows) const { return per_page_ != 0 && rows > offset_ && rows - offset_ > per_page_; }
  /// Of a sorted list: how many rows have matched the filter so far.
  std::uint64_t total() const { return total_; }
  /// Counts rows that match the filter, but are not offered because they sort after the page.
  void add_to_total(std::uint64_t rows) { total_ += rows; }
  /// Returns false if a row with this key and index can never be on the page.
  bool wants(Key key, std::uint64_t index) { return has_place_for({key, index}); }
  /// Whether the rows may be offered from the highest index down instead, starting at first_index().
  bool takes_newest_first() const { return order_ == Order::newest_first && reverse_ && !visits_all_rows(); }
  std::uint64_t first_index() const { return skips_ ? token_index_ : ~std::uint64_t{0}; }
  /// In that order: whether no row with this index or a lower one can change the response.
  bool is_full_above(std::uint64_t index) const {
    return per_page_ != 0 && kept_.size() > per_page_ && index < kept_.front().place.index;
  }
  /// Returns the page as a JSON response, with the next page's token in a header.
  Answer answer(const Call& call);

 private:
  struct Place {
    Key key;
    std::uint64_t index = 0;
  };
  /// Storage for a row without a shape.
  struct Built {
    std::string namespace_;
    std::string id;
    std::function<boost::json::value()> make;
  };
  struct Entry {
    Place place;
    describe::JsonView shown;
    std::unique_ptr<Built> built{};
    std::shared_ptr<const void> owner{};  // keeps the row alive
    std::string rank{};                   // from `sort_`
  };

  /// A row that is written, but perhaps not in its final place.
  struct Written {
    std::uint64_t index;
    std::size_t key_at, namespace_size, id_size;  // in `written_keys_`
    std::size_t begin, end;                       // of its text, without a comma
  };

  explicit Page(const Call& call) : call_(&call), list_(call) {}

  bool is_visible(const model::Variable& row);
  bool is_visible(const model::Node& row) const;
  template <class Row>
  bool is_visible(const Row& row) {
    if constexpr (requires { row.namespace_; })
      return is_visible_in(row.namespace_);
    else
      return true;
  }
  bool is_visible_in(const std::string& namespace_);

  bool visits_all_rows() const { return sort_ || count_by_; }
  bool is_in_given_order() const { return order_ == Order::by_key && !reverse_ && !visits_all_rows(); }
  bool sorts_before(const Entry& a, const Entry& b) const;
  bool comes_before(const Place& a, const Place& b) const;
  bool is_before_token(const Place& place) const;
  bool has_place_for(const Place& place);
  void take(Entry entry, const describe::JsonShape* filtered, const boost::json::value* brief = nullptr);
  void take_built(const Place& place, std::function<boost::json::value()> make,
                  const boost::json::value* brief = nullptr);
  /// Applies `sort_` or `count_by_` to a row. Returns an error message if the row lacks a field that they name.
  std::optional<std::string> rank_or_count(Entry entry, describe::JsonView row);
  void keep(Entry entry);
  void write(const Entry& entry);
  void write_unsorted(const Entry& entry);
  void sort_text(std::string& text);
  void read_token(std::string token);
  std::optional<std::string> read_order(const Call& call);

  const Call* call_;
  Order order_ = Order::by_key;
  From from_ = From::any_namespace;
  std::uint64_t per_page_ = 0;  // 0 means no limit
  bool reverse_ = false;
  std::optional<RowFilter> filter_;
  std::map<std::string, bool, std::less<>> visible_;  // caches whether each namespace is listed

  bool skips_ = false;  // whether rows before the token are being skipped
  std::uint64_t token_index_ = 0;
  std::string token_key_;

  /// The rows to sort: those before the page, the page, and one more. If `per_page_` is set, this is a heap whose top
  /// is the row that sorts last.
  std::vector<Entry> kept_;
  /// The first row on which the filter failed. The error is reported only if the page reaches that row.
  std::optional<Entry> failed_;
  std::string error_;

  JsonList list_;
  std::vector<Written> written_;
  std::string written_keys_;
  std::optional<std::string> next_token_;
  bool is_complete_ = false;

  std::optional<RowOrder> sort_;
  std::uint64_t offset_ = 0;  // the number of sorted rows before this page
  std::uint64_t total_ = 0;
  std::optional<RowField> count_by_;
  std::map<std::string, std::pair<boost::json::value, std::uint64_t>> counts_;  // by sort key and JSON text
};

}  // namespace core::api
