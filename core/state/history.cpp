// Records the history of changes (README.md, "History").
#include "core/state/apply.hpp"
#include "core/state/shortlists.hpp"

namespace core::state {
namespace {

std::string subject_key(const model::HistoryEntry& entry) {
  return pair_key(job_key(entry.namespace_, entry.subject_id), history_key(entry));
}

}  // namespace

std::string history_key(const model::HistoryEntry& entry) {
  return (entry.is_of_node() ? "n" : "j") + sortable(entry.index) + sortable(entry.position);
}

void Tables::index(const Ref<model::HistoryEntry>& entry) {
  (entry->is_of_node() ? history_by_node_ : history_by_job_).insert_or_assign(subject_key(*entry), entry);
}

void Tables::unindex(const model::HistoryEntry& entry) {
  (entry.is_of_node() ? history_by_node_ : history_by_job_).erase(subject_key(entry));
}

void State::history_of(std::string_view namespace_, std::string_view id,
                       const Visit<model::HistoryEntry>& visit) const {
  for_each_prefixed(tables_.history_by_subject(namespace_.empty()), pair_key(job_key(namespace_, id), ""), visit);
}

}  // namespace core::state
