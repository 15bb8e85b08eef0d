// The scores that the scheduler gave a node, by name: "binpack", "node-affinity".
//
// Every stored allocation keeps the scores of up to five nodes. To save memory, Scores is one array sorted by name, and
// the built-in names are shared. Its interface resembles std::map, but any change invalidates iterators and references.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/describe/type.hpp"

namespace core::model {

class Scores {
 public:
  class Name {
   public:
    explicit Name(std::string_view text);
    const std::string& text() const { return *text_; }
    operator const std::string&() const { return *text_; }
    friend bool operator==(const Name& name, std::string_view text) { return *name.text_ == text; }

   private:
    std::shared_ptr<const std::string> text_;
  };
  using value_type = std::pair<Name, double>;
  using const_iterator = std::vector<value_type>::const_iterator;

  const_iterator begin() const { return entries_.begin(); }
  const_iterator end() const { return entries_.end(); }
  std::size_t size() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }
  const_iterator find(std::string_view name) const;
  bool contains(std::string_view name) const { return find(name) != end(); }
  /// Throws std::out_of_range if the name is missing, as std::map does.
  double at(std::string_view name) const;

  double& operator[](std::string_view name);
  void reserve(std::size_t entries) { entries_.reserve(entries); }

 private:
  const_iterator lower_bound(std::string_view name) const;

  std::vector<value_type> entries_;
};

}  // namespace core::model

/// Describes Scores as a map from strings to numbers.
template <>
const core::describe::Type& core::describe::type_of<core::model::Scores>();
