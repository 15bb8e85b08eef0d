#include "simulator/tools/rehearse/selection.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/output/columns.hpp"
#include "core/base/nearest.hpp"
#include "core/base/text.hpp"

namespace simulator::rehearse {
namespace {

constexpr std::size_t shortest_id_prefix = 4;

std::vector<std::string> split_at(std::string_view words, char separator) {
  std::vector<std::string> out;
  for (const std::string_view part : core::base::split(words, {&separator, 1}, core::base::EmptyParts::keep))
    out.push_back(agent::cli::trimmed(part));
  return out;
}

// Returns an empty string if the member has no value for `key`.
std::string value_of(const Member& member, std::string_view key) {
  if (key == "datacenter") return member.datacenter;
  if (member.node == nullptr) return "";
  if (key == "class") return member.node->node_class;
  if (key == "pool") return member.node->node_pool;
  const core::base::TextMap& values = key.starts_with("meta.") ? member.node->meta : member.node->attributes;
  const auto found = values.find(key.substr(key.find('.') + 1));
  return found == values.end() ? "" : found->second;
}

template <class Fits>
Selection members_that(const std::vector<Member>& members, Fits fits) {
  Selection out;
  for (std::size_t number = 0; number < members.size(); ++number)
    if (members[number].alive && fits(members[number])) out.insert(number);
  return out;
}

std::string hint(std::string_view typed, const std::set<std::string>& known) {
  const std::string near = core::base::nearest(typed, {known.begin(), known.end()});
  return near.empty() ? "" : fmt::format(" (did you mean {}?)", near);
}

std::expected<Selection, std::string> select_by_value(const std::vector<Member>& members, const std::string& key,
                                                      const std::string& value, Notes& notes) {
  if (key != "datacenter" && key != "class" && key != "pool" && !key.starts_with("meta.") && !key.starts_with("attr."))
    return std::unexpected(
        fmt::format("unknown key \"{}\"; expected meta.NAME, attr.NAME, datacenter, class or pool", key));
  std::set<std::string> known;
  for (const Member& member : members) known.insert(value_of(member, key));
  if (known.erase("") > 0 && key == "datacenter")
    notes.doubts.emplace_back("The datacenter of some servers is unknown, so they are not affected in the rehearsal.");
  if (!known.contains(value))
    return std::unexpected(fmt::format("no running node has {}={}{}", key, value, hint(value, known)));
  if (key != "datacenter")
    notes.assumptions.emplace_back(
        "Servers have no metadata, so a server is selected only if a client on its machine is selected.");
  return members_that(members, [&](const Member& member) { return value_of(member, key) == value; });
}

std::expected<Selection, std::string> select_by_term(const std::vector<Member>& members, const std::string& term,
                                                     Notes& notes) {
  if (term.empty()) return std::unexpected("empty selector; expected a node, a datacenter or KEY=VALUE");
  if (const auto equals = term.find('='); equals != std::string::npos)
    return select_by_value(members, agent::cli::trimmed(term.substr(0, equals)),
                           agent::cli::trimmed(term.substr(equals + 1)), notes);
  Selection out = members_that(members, [&](const Member& one) {
    // A server's name ends with its region.
    return one.name == term || one.machine == term || (!one.node && one.name.substr(0, one.name.rfind('.')) == term);
  });
  if (out.empty() && term == "leader") out = members_that(members, [](const Member& one) { return one.leads; });
  if (!out.empty()) return out;
  if (std::ranges::count(members, term, &Member::datacenter) > 0)
    return select_by_value(members, "datacenter", term, notes);
  if (term.size() >= shortest_id_prefix)
    out = members_that(members, [&](const Member& one) { return one.node && one.node->id.starts_with(term); });
  if (out.size() > 1) return std::unexpected(fmt::format("the IDs of {} nodes begin with \"{}\"", out.size(), term));
  if (!out.empty()) return out;
  std::set<std::string> known;
  for (const Member& member : members)
    if (member.alive) known.insert({member.name, member.datacenter});
  return std::unexpected(
      fmt::format("no running node, server or datacenter is named \"{}\"{}", term, hint(term, known)));
}

}  // namespace

std::expected<Selection, std::string> select(const std::vector<Member>& members, std::string_view words, Notes& notes) {
  Selection out;
  for (const std::string& term : split_at(words, ',')) {
    const auto some = select_by_term(members, term, notes);
    if (!some) return some;
    out.insert(some->begin(), some->end());
  }
  for (const std::size_t number : Selection(out))
    out.merge(members_that(members, [&](const Member& other) { return share_a_machine(members[number], other); }));
  return out;
}

std::expected<std::vector<Selection>, std::string> select_sides(const std::vector<Member>& members,
                                                                std::string_view words, Notes& notes) {
  const std::vector<std::string> texts = split_at(words, '|');
  if (texts.size() < 2) return std::unexpected("a partition needs at least two sides, as in \"dc1 | dc2\"");
  Selection rest = members_that(members, [](const Member&) { return true; });
  std::vector<Selection> out;
  for (const std::string& text : texts) {
    const auto side = text == "rest" ? rest : select(members, text, notes);
    if (!side) return std::unexpected(side.error());
    if (side->empty()) return std::unexpected("no agents are left for \"rest\"");
    for (const std::size_t number : *side)
      if (rest.erase(number) == 0)
        return std::unexpected(fmt::format("{} is on more than one side of the partition", members[number].name));
    out.push_back(*side);
  }
  if (!rest.empty())
    notes.assumptions.push_back(
        fmt::format("Agents not assigned to a side of the partition can reach all sides: {} and {} more.",
                    members[*rest.begin()].name, rest.size() - 1));
  return out;
}

}  // namespace simulator::rehearse
