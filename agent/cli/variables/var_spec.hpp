// What `var put` and `var lock` are to write: of a file, of standard input, of KEY=VALUE arguments.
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

/// A variable as files have it.
struct VarSpec {
  std::string namespace_;
  std::string path;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;  // that the stored one is to have; 0: there is none
  std::int64_t create_time = 0;
  std::int64_t modify_time = 0;
  std::map<std::string, std::string> items;
};
BOOST_DESCRIBE_STRUCT(VarSpec, (), (namespace_, path, create_index, modify_index, create_time, modify_time, items))

/// The body that the API takes.
Json var_body(const VarSpec& spec);

class VarSpecReader {
 public:
  /// `note` is told what is done, for -verbose.
  VarSpecReader(Call& call, std::string form, std::function<void(const std::string&)> note)
      : call_(call), form_(std::move(form)), note_(std::move(note)) {}

  /// Takes the path, or a file or `-` in its place, and a file after the path, off the front of the arguments. The
  /// error is to be printed.
  std::expected<VarSpec, std::string> take(std::vector<std::string>& args, bool takes_stdin);
  /// KEY=VALUE, where a value may be @FILE or `-`; an empty one removes the item. `-` and @FILE alone are JSON objects.
  std::expected<void, std::string> add_items(const std::vector<std::string>& args, VarSpec& into);
  /// Names that templates reach only by `index`.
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
