// A Compose project as Docker Compose reads it, and all that is to be said about its files.
//
// Values are read through the project, which refuses those of a wrong type and remembers each key that was read.
// unread() then gives the others, so no key can be dropped silently. After an error, readers return an empty value.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "agent/cli/streams.hpp"
#include "agent/cli/yaml.hpp"
#include "core/base/time.hpp"

namespace agent::cli::compose {

using yaml::Node;
using Variables = std::map<std::string, std::string>;

struct Options {
  std::vector<std::string> files, profiles, env_files;
  std::vector<std::string> images;  // SERVICE=IMAGE
  std::string project;
  friend bool operator==(const Options&, const Options&) = default;
};

struct Finding {
  /// A note tells of a choice, a warning of something that is left out or works differently. An error stops a run.
  enum class Level : std::uint8_t { note, warning, error };
  yaml::Place place;  // line 0: the whole file
  Level level;
  std::string text;
  friend auto operator<=>(const Finding&, const Finding&) = default;
};

class Project {
 public:
  struct Source {
    std::string name;                 // as findings show it
    std::filesystem::path directory;  // that its relative paths start from
  };

  std::string name;
  bool is_named = false;  // false: the name is only that of the directory
  std::filesystem::path directory;
  Node root;                       // all files merged, in the long syntax (syntax.hpp), with the enabled services
  std::set<std::string> disabled;  // services whose profiles are not enabled
  Variables variables;             // of the shell and `.env`
  std::vector<Source> sources;
  std::map<yaml::Place, Variables> interpolated;  // the variables that went into each value
  std::set<Finding> findings;

  void note(const Node& at, std::string text) { findings.insert({at.place, Finding::Level::note, std::move(text)}); }
  void warn(const Node& at, std::string text) { findings.insert({at.place, Finding::Level::warning, std::move(text)}); }
  void error(const Node& at, std::string text) { findings.insert({at.place, Finding::Level::error, std::move(text)}); }
  bool has_errors() const;
  /// "compose.yaml:12: warning: ..."
  std::string describe(const Finding& finding) const;
  /// The absolute path that `written` means in the file of `at`.
  std::filesystem::path path(const Node& at, const std::string& written) const;

  const Node& get(const Node& map, std::string_view key);
  /// All entries of a map, or items of a list.
  std::span<const Node> each(const Node& node);
  /// Counts a value as read with all that is in it.
  const Node& skip(const Node& map, std::string_view key);
  std::string text(const Node& node);
  std::string text(const Node& map, std::string_view key) { return text(get(map, key)); }
  /// A list of strings, or one.
  std::vector<std::string> texts(const Node& node);
  bool flag(const Node& node, bool otherwise = false);
  std::optional<std::int64_t> integer(const Node& node);
  std::optional<std::int64_t> bytes(const Node& node);
  std::optional<core::Duration> duration(const Node& node);
  /// The entries in and below `node` that were not read, except extensions (`x-`).
  std::vector<const Node*> unread(const Node& node) const;

 private:
  std::nullopt_t refuse(const Node& node, std::string_view wanted);
  std::map<const Node*, bool> read_;  // true: with all that is in it
};

/// Reads and merges the files. Sections of `root` may be missing if the project has errors.
Project load(const Streams& io, const Options& options);

}  // namespace agent::cli::compose
