// The entries of the history of changes that a write implies, as docs/operating/history.md describes them.
#pragma once

#include "simulator/rules/jobs/promise.hpp"

namespace simulator::promises {

/// A field without a value may be anything.
struct ImpliedEntry {
  std::vector<model::HistoryKind> kinds;  // any one of them
  std::string namespace_;
  std::string subject_id;
  bool is_required = true;  // false if the rows cannot tell whether the change has happened
  std::optional<std::uint64_t> version{};
  std::optional<bool> has_author{};
  std::optional<std::int64_t> time{};
  std::optional<std::string> detail{};
  std::optional<std::int64_t> from{};
  std::optional<std::int64_t> to{};  // for a kind that adds up, the part of this write
};

/// Leaves out ACL objects, logins, and the versions that begin or end a wait for dependencies.
std::vector<ImpliedEntry> implied_entries(const Change& change, const Past& past);

}  // namespace simulator::promises
