#include "tests/docs/tables/described.hpp"

#include <string_view>

#include <fmt/format.h>

#include "core/describe/scalar.hpp"
#include "core/describe/text.hpp"

namespace tests::docs {
namespace {

using core::describe::Field;
using core::describe::Kind;
using core::describe::Type;

std::string written(std::string_view field) {
  if (field.ends_with('_')) field.remove_suffix(1);  // C++ keywords have a suffix, as in "template_"
  return std::string(field);
}

std::string takes(const Type& type) {
  switch (type.kind) {
    case Kind::boolean:
      return "`true`, `false`";
    case Kind::integer:
    case Kind::natural:
    case Kind::floating:
      return "number";
    case Kind::duration:
      return "duration";
    case Kind::list:
      return type.element().kind == Kind::structure ? "blocks" : "list";
    case Kind::map:
      return "block: name = value";
    case Kind::optional:
      return takes(type.element());
    case Kind::json:
    case Kind::structure:
      return "block";
    default:
      return "string";
  }
}

// Shortens "24h0m0s" to "24h".
std::string short_duration(std::string text) {
  for (const std::string_view tail : {"m0s", "h0m"})
    if (text.ends_with(tail)) text.resize(text.size() - 2);
  return text;
}

std::string fallback(const Type& type, const void* at) {
  switch (type.kind) {
    case Kind::boolean:
    case Kind::integer:
    case Kind::natural:
    case Kind::floating: {
      std::string text;
      core::describe::append_text(text, type, at);
      return text;
    }
    case Kind::duration: {
      const auto duration = *static_cast<const core::Duration*>(at);
      return duration == core::Duration{} ? "" : short_duration(core::describe::duration_text(duration));
    }
    case Kind::text:
      return *static_cast<const std::string*>(at);
    default:
      return "";
  }
}

void add(const Type& type, void* at, const Leaf& outer, bool in_lists, std::vector<Leaf>& out) {
  std::vector<const Field*> blocks;
  const auto inside = [&](const Field& field) {
    Leaf leaf = outer;
    const std::string name = written(field.name);
    leaf.key += (outer.key.empty() ? "" : ".") + name;
    leaf.json_path += (outer.json_path.empty() ? "" : ".") + field.json_name;
    return leaf;
  };
  for (const Field& field : type.fields) {
    const Type& held = field.type();
    const bool many = held.kind == Kind::map || (in_lists && held.kind == Kind::list);
    if (held.kind == Kind::structure || (many && held.element().kind == Kind::structure)) {
      blocks.push_back(&field);
      continue;
    }
    Leaf leaf = inside(field);
    leaf.takes = takes(held);
    leaf.fallback = fallback(held, field.in(at));
    out.push_back(std::move(leaf));
  }
  for (const Field* field : blocks) {
    const Type& held = field->type();
    Leaf leaf = inside(*field);
    leaf.place += (outer.place.empty() ? "" : " > ") + written(field->name);
    if (held.kind == Kind::structure) {
      add(held, field->in(at), leaf, in_lists, out);
      continue;
    }
    if (held.kind == Kind::list) {  // these blocks have no label
      add(held.element(), held.list_append(field->in(at)), leaf, in_lists, out);
      continue;
    }
    leaf.place += " \"NAME\"";
    const std::string any;
    add(held.element(), held.map_at(field->in(at), &any), leaf, in_lists, out);
  }
}

}  // namespace

std::vector<Leaf> leaves(const Type& type, void* as_born, bool blocks_in_lists) {
  std::vector<Leaf> out;
  add(type, as_born, {}, blocks_in_lists, out);
  return out;
}

}  // namespace tests::docs
