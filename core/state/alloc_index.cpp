#include "core/state/alloc_index.hpp"

#include <new>
#include <string>

#include "core/state/schema.hpp"

namespace core::state {
namespace {

const AllocIndex::Entry& index_entry_at(const void* at) {
  return *std::launder(static_cast<const AllocIndex::Entry*>(at));
}

constexpr detail::EntryType index_entry_type = [] {
  detail::EntryType type = detail::EntryOperations<AllocIndex::Entry>::type;
  type.key = [](const void* at) -> const std::string& { return index_entry_at(at).alloc->id; };
  return type;
}();

bool visit_group(const detail::Tree& group, const AllocIndex::Visit& visit) {
  for (detail::Cursor at = group.lower_bound({}); !at.at_end(); at.advance())
    if (!visit(index_entry_at(at.entry()))) return false;
  return true;
}

}  // namespace

bool AllocIndex::put(std::string_view group, const Alloc& alloc) {
  const detail::Tree::Slot slot = groups_.writable(group).slot_for(alloc->id, index_entry_type);
  if (slot.is_new)
    ::new (slot.entry) Entry{alloc, alloc->alloc_modify_index};
  else
    *std::launder(static_cast<Entry*>(slot.entry)) = {alloc, alloc->alloc_modify_index};
  if (slot.is_new) ++size_;
  return slot.is_new;
}

void AllocIndex::erase(std::string_view group, std::string_view id) {
  const detail::Tree* const found = groups_.find(group);
  if (found == nullptr || found->find(id) == nullptr) return;
  --size_;
  if (found->size() == 1)
    groups_.erase(group);
  else
    groups_.writable(group).erase(id);
}

void AllocIndex::for_each(std::string_view group, Visit visit) const {
  if (const detail::Tree* const found = groups_.find(group)) visit_group(*found, visit);
}

void AllocIndex::for_each_prefixed(std::string_view prefix, Visit visit) const {
  if (prefix.ends_with('\0'))
    if (const detail::Tree* const named = groups_.find(prefix.substr(0, prefix.size() - 1))) {
      visit_group(*named, visit);
      return;
    }
  groups_.for_each_from(prefix, [&](const std::string& key, const detail::Tree& group) {
    return key.starts_with(prefix) && visit_group(group, visit);
  });
}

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
  const Alloc& alloc = index_entry_at(in_group_.entry()).alloc;
  entry_ = {pair_key(group_->key, alloc->id), alloc};
}

const AllocIndex::Alloc* AllocIndex::find(std::string_view key) const {
  const std::size_t end = key.rfind('\0');
  const detail::Tree* const group = end != std::string_view::npos ? groups_.find(key.substr(0, end)) : nullptr;
  const void* const entry = group != nullptr ? group->find(key.substr(end + 1)) : nullptr;
  return entry != nullptr ? &index_entry_at(entry).alloc : nullptr;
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

}  // namespace core::state
