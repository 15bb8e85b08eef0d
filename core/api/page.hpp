// Lists: which rows a page has, and their JSON. The folder's own.
//
//     auto page = Page::of(call);
//     state.nodes("", [&](const auto& node) { return page->add(*node, node->id, node->create_index, shapes); });
//     return page->answer(call);
//
// A page keeps no more rows than it returns. In the order of keys it writes each row as it comes, and asks for no more
// once it is full. In any other order it looks at the place of every row, and keeps the first ones so far.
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
#include "core/describe/json_text.hpp"

namespace core::api {

struct Call;

/// An answer that is a list, written row by row and paid from the request's budget. The state is the getters' context.
class JsonList {
 public:
  explicit JsonList(const Call& call);
  /// False when the budget is used up.
  bool add(describe::JsonView row);
  std::size_t size() const { return rows_; }
  Answer answer();

 private:
  base::Budget* budget_;
  describe::JsonWriter writer_;
  std::size_t rows_ = 0;
};

class Page {
 public:
  /// `by_creation` is oldest first, but by id where the list is one of ids with a prefix. `newest_first` goes by
  /// the index that is given to add(), from the highest down.
  enum class Order { by_key, by_creation, newest_first };
  /// Rows of which namespaces, among those that the caller may see.
  enum class From { any_namespace, the_query };

  /// "id", or "namespace.id", in a page's token. It views what the row holds.
  struct Key {
    Key(const std::string& of) : id(of) {}  // NOLINT(google-explicit-constructor)
    Key(std::string_view in, std::string_view of) : namespace_(in), id(of) {}
    std::string_view namespace_;
    std::string_view id;
  };
  struct Shapes {
    const describe::JsonShape& shown;
    const describe::JsonShape& filtered;  // what a filter looks at, which may be more
  };

  /// An answer when the parameters make no sense.
  static std::expected<Page, Answer> of(const Call& call, Order order = Order::by_key, From from = From::any_namespace);

  /// Where a walk of the state may begin, because the page has no row before it: for rows that are offered by id, and
  /// for those by namespace and id, with `separator` between the two in the token. Empty: at the first row.
  std::string first_id() const;
  std::string first_key(char separator = '.') const;

  /// Offers a row of the state; all come in the order of their keys. One that the caller has no right to see is left
  /// out here, whatever the route has checked. The shapes have to last until answer(), and so has a row without an
  /// `owner`. False: no further row can change the answer.
  template <class Row>
  bool add(const Row& row, Key key, std::uint64_t index, Shapes shapes, std::shared_ptr<const void> owner = {}) {
    static_assert(requires { row.create_index; }, "give the row itself, not a pointer to it");
    if (has_place_for({key, index}) && is_visible(row))
      take({{key, index}, {&shapes.shown, &row}, nullptr, std::move(owner)}, &shapes.filtered);
    return !is_complete_;
  }
  /// The same for a row that has no shape: `make` builds its JSON, if that is needed. The key may be a temporary.
  template <std::invocable Make, class Row>
  bool add(const Row& row, Key key, std::uint64_t index, Make make) {
    static_assert(requires { row.create_index; }, "give the row itself, not a pointer to it");
    if (has_place_for({key, index}) && is_visible(row)) take_built({key, index}, std::move(make));
    return !is_complete_;
  }
  /// False: a row with this key and index need not be offered, now or later.
  bool wants(Key key, std::uint64_t index) { return has_place_for({key, index}); }
  /// The list as JSON, with the header that says where the next page begins.
  Answer answer(const Call& call);

 private:
  struct Place {
    Key key;
    std::uint64_t index = 0;
  };
  /// What an entry of a row without a shape owns.
  struct Built {
    std::string namespace_;
    std::string id;
    std::function<boost::json::value()> make;
  };
  struct Entry {
    Place place;
    describe::JsonView shown;
    std::unique_ptr<Built> built{};
    std::shared_ptr<const void> owner{};  // of the row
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

  bool is_in_given_order() const { return order_ == Order::by_key && !reverse_; }
  bool comes_before(const Place& a, const Place& b) const;
  bool is_before_token(const Place& place) const;
  bool has_place_for(const Place& place);
  void take(Entry entry, const describe::JsonShape* filtered);
  void take_built(const Place& place, std::function<boost::json::value()> make);
  void keep(Entry entry);
  void write(const Entry& entry);
  void read_token(std::string token);

  const Call* call_;
  Order order_ = Order::by_key;
  From from_ = From::any_namespace;
  std::uint64_t per_page_ = 0;  // 0: all
  bool reverse_ = false;
  std::optional<RowFilter> filter_;
  std::map<std::string, bool, std::less<>> visible_;  // by namespace

  bool skips_ = false;  // rows before the token
  std::uint64_t token_index_ = 0;
  std::string token_key_;

  /// A page and one more row at the most. With `per_page_` it is a heap that has the last one on top.
  std::vector<Entry> kept_;
  /// The first row that the filter could not judge, and why. It counts only if the page reaches it.
  std::optional<Entry> failed_;
  std::string error_;

  JsonList list_;
  std::optional<std::string> next_token_;
  bool is_complete_ = false;
};

}  // namespace core::api
