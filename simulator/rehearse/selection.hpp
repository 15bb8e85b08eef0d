// Which agents the words of -kill, -drain, -like and -partition mean.
#pragma once

#include <expected>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/rehearse/replica.hpp"

namespace simulator::rehearse {

/// Numbers in Replica::members.
using Selection = std::set<std::size_t>;

/// `words` are terms with commas between them. A term is a name, the beginning of a node's ID, a datacenter, "leader",
/// or KEY=VALUE with meta.NAME, attr.NAME, datacenter, class or pool as the key. Agents on one machine go together.
/// A term that means nobody is an error. What is unknown about servers goes into `notes`.
std::expected<Selection, std::string> select(const std::vector<Member>& members, std::string_view words, Notes& notes);

/// "dc1 | dc2", or "meta.rack=r1 | rest".
std::expected<std::vector<Selection>, std::string> select_sides(const std::vector<Member>& members,
                                                                std::string_view words, Notes& notes);

}  // namespace simulator::rehearse
