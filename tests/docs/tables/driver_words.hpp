// The manual's descriptions of the drivers' configuration keys.
#pragma once

#include <span>
#include <string_view>

namespace tests::docs {

struct DriverWords {
  std::string_view driver;  // if empty, the row applies to every driver that has the key
  std::string_view key;
  std::string_view words;
};

/// These functions return the description of a key in `plugin "DRIVER" { config { } }` or in a task's `config`, or ""
/// if the key has none.
std::string_view words_of_setting(std::string_view driver, std::string_view key);
std::string_view words_of_task_key(std::string_view driver, std::string_view key);

}  // namespace tests::docs
