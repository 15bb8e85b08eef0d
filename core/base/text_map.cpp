#include "core/base/text_map.hpp"

#include <algorithm>
#include <atomic>
#include <stdexcept>

namespace core::base {

TextMap::TextMap(std::initializer_list<value_type> entries) {
  if (entries.size() > 0) own(entries.size());
  for (const value_type& entry : entries) insert(entry);
}

TextMap::TextMap(const std::map<std::string, std::string>& entries) {
  if (!entries.empty()) own(entries.size()).assign(entries.begin(), entries.end());
}

TextMap::operator std::map<std::string, std::string>() const { return {begin(), end()}; }

// Decoders insert keys in order, so check the end first.
TextMap::const_iterator TextMap::lower_bound(std::string_view key) const {
  if (empty() || entries_->back().first < key) return end();
  return std::lower_bound(begin(), end(), key,
                          [](const value_type& entry, std::string_view wanted) { return entry.first < wanted; });
}

TextMap::const_iterator TextMap::find(std::string_view key) const {
  const const_iterator found = lower_bound(key);
  return found != end() && found->first == key ? found : end();
}

const std::string& TextMap::at(std::string_view key) const {
  const const_iterator found = find(key);
  if (found == end()) throw std::out_of_range("TextMap::at");
  return found->second;
}

std::vector<TextMap::value_type>& TextMap::own(std::size_t more) {
  const std::size_t needed = size() + more;
  if (entries_.use_count() != 1) {
    auto copy = std::make_shared<std::vector<value_type>>();
    copy->reserve(needed);
    copy->assign(begin(), end());
    entries_ = std::move(copy);
    return *entries_;
  }
  // Synchronize with another thread that may have read the entries just before releasing them.
  std::atomic_thread_fence(std::memory_order_acquire);
  // Grow slowly, because most maps are filled once and then kept for a long time.
  if (entries_->capacity() < needed) entries_->reserve(needed + needed / 8 + 1);
  return *entries_;
}

std::string& TextMap::operator[](std::string_view key) {
  const const_iterator found = lower_bound(key);
  const std::ptrdiff_t place = found - begin();
  if (found != end() && found->first == key) return own(0).begin()[place].second;
  std::string owned(key);  // copy first, because `key` may point into an entry that is about to move
  std::vector<value_type>& entries = own(1);
  return entries.emplace(entries.begin() + place, std::move(owned), std::string())->second;
}

void TextMap::reserve(std::size_t entries) {
  if (entries > size()) own(entries - size());
}

void TextMap::insert(const value_type& entry) {
  if (!contains(entry.first)) (*this)[entry.first] = entry.second;
}

std::size_t TextMap::erase(std::string_view key) {
  const const_iterator found = find(key);
  if (found == end()) return 0;
  const std::ptrdiff_t place = found - begin();
  std::vector<value_type>& entries = own(0);
  entries.erase(entries.begin() + place);
  return 1;
}

void TextMap::erase_if(FunctionRef<bool(const value_type&)> goes) {
  if (std::any_of(begin(), end(), goes)) std::erase_if(own(0), goes);
}

bool operator==(const TextMap& a, const TextMap& b) { return a.entries_ == b.entries_ || std::ranges::equal(a, b); }

}  // namespace core::base
