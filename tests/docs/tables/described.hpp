// Lists the keys of a configuration struct, nested as in configuration files.
#pragma once

#include <string>
#include <vector>

#include "core/describe/type.hpp"

namespace tests::docs {

struct Leaf {
  std::string key;        // such as "client.host_volume.path"
  std::string json_path;  // such as "Client.HostVolume.Path"
  std::string place;      // the enclosing blocks: `client > host_volume "NAME"`
  std::string takes;      // the value's type, such as "duration"
  std::string fallback;   // the default value, or empty

  /// Formats the default for a table cell.
  std::string shown_default() const { return fallback.empty() ? "" : "`" + fallback + "`"; }
};

/// Returns all keys below `type` in field order. `as_born` is a default value of `type`; sample blocks are added to it.
/// With `blocks_in_lists`, a list of blocks yields the keys of its element; otherwise it is a single key.
std::vector<Leaf> leaves(const core::describe::Type& type, void* as_born, bool blocks_in_lists);
template <class T>
std::vector<Leaf> leaves() {
  T value;
  return leaves(core::describe::type_of<T>(), &value, false);
}
template <class T>
std::vector<Leaf> leaves_with_lists() {
  T value;
  return leaves(core::describe::type_of<T>(), &value, true);
}

}  // namespace tests::docs
