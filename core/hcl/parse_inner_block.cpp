// HCL1 allows blocks inside objects: `client = { host_volume "a" { ... } }`. They are parsed into their JSON
// equivalent.
#include <algorithm>
#include <utility>

#include "core/hcl/parser.hpp"

namespace core::hcl {

bool Parser::next_is_inner_block() {
  return options_.dialect == Dialect::hcl1 && (next_is(TokenKind::left_brace) || next_is(TokenKind::quote));
}

// Parses the labels and body after the block type. Each label becomes an object with a single key.
ExpressionPtr Parser::inner_block() {
  const Nested nested(*this);
  if (!nested) return nullptr;
  if (next_is(TokenKind::left_brace)) return object();
  if (!next_is(TokenKind::quote))
    return fail(peek().range, "Invalid block definition",
                "Expected an opening brace, or an equals sign before the value.");
  const Pos start = peek().range.start;
  ExpressionPtr label = expression();
  ExpressionPtr body = label ? inner_block() : nullptr;
  if (!body) return nullptr;
  return make(range_from(start), ObjectCons{{{std::move(label), std::move(body)}}});
}

// Repeated blocks of the same type are collected into a list.
void Parser::add_inner_block(ObjectCons& object, ExpressionPtr type, ExpressionPtr block) {
  const auto earlier =
      std::ranges::find(object.items, type->range.text(), [](const auto& item) { return item.key->range.text(); });
  if (earlier == object.items.end()) return object.items.push_back({std::move(type), std::move(block)});
  const auto* const list = std::get_if<TupleCons>(&earlier->value->node);
  TupleCons all = list != nullptr ? *list : TupleCons{{earlier->value}};
  const Range range = join(earlier->value->range, block->range);
  all.items.push_back(std::move(block));
  earlier->value = make_expression(range, std::move(all));
}

}  // namespace core::hcl
