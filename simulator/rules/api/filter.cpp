#include "simulator/rules/api/filter.hpp"

#include <algorithm>
#include <map>

#include <boost/json/serialize.hpp>

#include "core/base/check.hpp"

namespace simulator::api_model {
namespace {

bool equals_literal(const json::value& value, std::string_view literal) {
  return value.is_string() ? value.get_string() == literal : !value.is_null() && json::serialize(value) == literal;
}

bool contains_literal(const json::value& value, std::string_view literal) {
  if (value.is_object()) return value.get_object().contains(literal);
  if (value.is_string()) return text_at(value, "").contains(literal);
  return std::ranges::any_of(items_at(value, ""), [&](const json::value& one) { return equals_literal(one, literal); });
}

std::string unquoted(std::string_view word) {
  if (word[0] != '"' && word[0] != '`') return std::string(word);
  std::string out;
  for (std::size_t i = 1; i + 1 < word.size(); ++i) {
    const bool is_escape = word[0] == '"' && word[i] == '\\';
    if (is_escape) ++i;
    out += is_escape && word[i] == 't' ? '\t' : word[i];
  }
  return out;
}

/// Evaluates while it reads. The body of a quantifier is read once for each element.
class FilterReader {
 public:
  FilterReader(std::string_view text, const json::value& row) : rest_(text), row_(row) {}

  bool disjunction() {
    bool out = conjunction();
    while (accept("or")) out = conjunction() || out;
    return out;
  }

 private:
  bool conjunction() {
    bool out = operand();
    while (accept("and")) out = operand() && out;
    return out;
  }

  bool operand() {
    if (accept("not")) return !operand();
    if (accept("any")) return has_element(true);
    if (accept("all")) return !has_element(false);
    if (!accept("(")) return comparison();
    const bool out = disjunction();
    expect(")");
    return out;
  }

  bool has_element(bool with_result) {
    const json::value collection = select(next());
    expect("as");
    const std::string_view first = next();
    const std::string_view second = accept(",") ? next() : "";
    expect("{");
    bool found = false;
    const auto try_element = [&](const json::value& key, const json::value& element) {
      FilterReader body = *this;
      body.variables_[first] = second.empty() && collection.is_array() ? element : key;
      body.variables_[second] = element;
      found = body.disjunction() == with_result || found;
    };
    if (collection.is_object())
      for (const auto& member : collection.get_object()) try_element(json::string(member.key()), member.value());
    std::size_t position = 0;
    for (const json::value& element : items_at(collection, "")) try_element(position++, element);
    disjunction();  // skips the body
    expect("}");
    return found;
  }

  bool comparison() {
    const std::string_view left = next();
    accept("is");
    const bool is_negated = accept("not");
    return compare(left, next()) != is_negated;
  }

  bool compare(std::string_view left, std::string_view operation) {
    if (operation == "in") return contains_literal(select(next()), unquoted(left));
    const json::value value = select(left);
    if (operation == "nil") return value.is_null();
    if (operation == "empty") return difference(nullptr, value).empty();
    const std::string right = unquoted(next());
    if (operation == "contains") return contains_literal(value, right);
    if (operation == "matches") return ("^" + text_at(value, "") + "$").contains(right);
    return equals_literal(value, right) == (operation == "==");
  }

  // A selector is Meta.owner, Meta["owner"] or "/Meta/owner".
  json::value select(std::string_view selector) const {
    std::string path;
    for (const char c : selector.substr(selector.starts_with("\"/") ? 2 : 0))
      if (c != '"' && c != '`' && c != ']') path += c == '[' || c == '/' ? '.' : c;
    const auto variable = variables_.find(split(path, '.')[0]);
    if (variable == variables_.end()) return at(row_, path);
    return at(variable->second, path.substr(std::min(path.size(), variable->first.size() + 1)));
  }

  std::string_view next() {
    rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(" \t\r\n")));
    std::size_t length = rest_.find_first_of(" \t\r\n(){},=!");
    if (length == 0) length = rest_[0] == '=' || rest_[0] == '!' ? 2 : 1;
    if (rest_.starts_with('"') || rest_.starts_with('`')) length = rest_.find(rest_[0], 1) + 1;
    const std::string_view word = rest_.substr(0, length);
    rest_.remove_prefix(word.size());
    return word;
  }

  bool accept(std::string_view word) {
    const std::string_view before = rest_;
    if (next() == word) return true;
    rest_ = before;
    return false;
  }

  void expect(std::string_view word) { core::check(accept(word), "a generated filter is valid"); }

  std::string_view rest_;
  const json::value& row_;
  std::map<std::string_view, json::value> variables_;
};

}  // namespace

bool passes_filter(std::string_view expression, const json::value& row) {
  return expression.empty() || FilterReader(expression, row).disjunction();
}

}  // namespace simulator::api_model
