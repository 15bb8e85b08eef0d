#include "core/state/alloc_index.hpp"

#include <new>
#include <string>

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

}  // namespace core::state
