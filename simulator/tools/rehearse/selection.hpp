// Resolves the values of -kill, -drain, -like and -partition to agents.
#pragma once

#include <expected>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/tools/rehearse/replica.hpp"

namespace simulator::rehearse {

/// Indexes into Replica::members.
using Selection = std::set<std::size_t>;

/// `words` is a comma-separated list of terms. A term is a name, a node ID prefix, a datacenter, "leader", or KEY=VALUE
/// where KEY is meta.NAME, attr.NAME, datacenter, class or pool. Agents on the same machine are selected together. A
/// term that matches nothing is an error. Missing server information is recorded in `notes`.
std::expected<Selection, std::string> select(const std::vector<Member>& members, std::string_view words, Notes& notes);

/// Parses the sides of a partition, such as "dc1 | dc2" or "meta.rack=r1 | rest".
std::expected<std::vector<Selection>, std::string> select_sides(const std::vector<Member>& members,
                                                                std::string_view words, Notes& notes);

}  // namespace simulator::rehearse
