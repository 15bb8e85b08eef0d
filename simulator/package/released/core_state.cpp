// Functions of core_state that only programs of earlier releases call.
#include "core/state/alloc_index.hpp"
#include "core/state/schema.hpp"

namespace core::state {
namespace {

const AllocIndex::Alloc& indexed_alloc(const void* entry) {
  return std::launder(static_cast<const AllocIndex::Entry*>(entry))->alloc;
}

}  // namespace

AllocIndex::Iterator::Iterator(const PersistentMap<detail::Tree>::Iterator& group, std::string_view first_id)
    : group_(group), in_group_(group.at_end() ? detail::Cursor{} : group->value.lower_bound(first_id)) {
  settle();
}

AllocIndex::Iterator& AllocIndex::Iterator::operator++() {
  in_group_.advance();
  settle();
  return *this;
}

void AllocIndex::Iterator::settle() {
  if (!at_end() && in_group_.at_end() && !(++group_).at_end()) in_group_ = group_->value.lower_bound({});
  entry_ = {};
  if (at_end()) return;
  const Alloc& alloc = indexed_alloc(in_group_.entry());
  entry_ = {pair_key(group_->key, alloc->id), alloc};
}

const AllocIndex::Alloc* AllocIndex::find(std::string_view key) const {
  const std::size_t end = key.rfind('\0');
  const detail::Tree* const group = end != std::string_view::npos ? groups_.find(key.substr(0, end)) : nullptr;
  const void* const entry = group != nullptr ? group->find(key.substr(end + 1)) : nullptr;
  return entry != nullptr ? &indexed_alloc(entry) : nullptr;
}

AllocIndex::Iterator AllocIndex::lower_bound(std::string_view key) const {
  // A group's name may contain the separator, as a job's key does.
  for (std::size_t end = key.find('\0'); end != std::string_view::npos; end = key.find('\0', end + 1))
    if (groups_.contains(key.substr(0, end))) return {groups_.lower_bound(key.substr(0, end)), key.substr(end + 1)};
  return {groups_.lower_bound(key), {}};
}

void AllocIndex::for_each_from(std::string_view key,
                               base::FunctionRef<bool(const std::string&, const Alloc&)> visit) const {
  for (Iterator at = lower_bound(key); !at.at_end(); ++at)
    if (!visit(at->key, at->value)) return;
}

AllocIndex::operator PersistentMap<Alloc>() const {
  PersistentMap<Alloc> out;
  for (const KeyedEntry& entry : *this) out.insert_or_assign(entry.key, entry.value);
  return out;
}

}  // namespace core::state
