// Reads the input of `var put` and `var lock` from a file, standard input or KEY=VALUE arguments.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "agent/cli/call.hpp"

namespace agent::cli {

/// The contents of a variable specification file.
struct VarSpec {
  std::string namespace_;
  std::string path;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;  // expected index of the stored variable; 0 if it must not exist
  std::int64_t create_time = 0;
  std::int64_t modify_time = 0;
  std::map<std::string, std::string> items;
};
BOOST_DESCRIBE_STRUCT(VarSpec, (), (namespace_, path, create_index, modify_index, create_time, modify_time, items))

/// Returns the API request body.
Json var_body(const VarSpec& spec);

class VarSpecReader {
 public:
  /// `note` receives progress messages for -verbose.
  VarSpecReader(Call& call, std::string form, std::function<void(const std::string&)> note)
      : call_(call), form_(std::move(form)), note_(std::move(note)) {}

  /// Builds a specification from the leading arguments and removes them from `args`. They can be @FILE, `-`, or a
  /// variable path with an optional file. Errors are returned, not printed.
  std::expected<VarSpec, std::string> take(std::vector<std::string>& args, bool takes_stdin);
  /// Adds items from KEY=VALUE arguments. A value can be @FILE, or `-` for stdin, and an empty value removes the item.
  /// An argument that is only `-` or @FILE is read as a JSON object of items.
  std::expected<void, std::string> add_items(const std::vector<std::string>& args, VarSpec& into);
  /// Warnings about item names that templates can access only with `index`.
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  std::expected<std::string, std::string> file(const std::string& argument);
  std::expected<VarSpec, std::string> parse(const std::string& bytes) const;
  std::expected<void, std::string> add_item(const std::string& argument, std::map<std::string, std::string>& into);
  std::expected<std::string, std::string> standard_input();

  Call& call_;
  std::string form_;
  std::function<void(const std::string&)> note_;
  std::vector<std::string> warnings_;
  bool read_input_ = false;
};

}  // namespace agent::cli
