// The job of one service while it is being written, and the steps that fill it in.
#pragma once

#include <list>
#include <string>
#include <vector>

#include "agent/cli/compose/convert.hpp"
#include "core/hcl/value.hpp"

namespace agent::cli::compose {

using core::hcl::quote;

/// A block of HCL. Values are expressions, so strings must be quoted.
struct Block {
  std::string header;
  std::string attributes{};
  std::list<Block> blocks{};

  Block& set(std::string_view name, const std::string& value);
  Block& set(std::string_view name, std::int64_t value) { return set(name, std::to_string(value)); }
  /// A map whose keys may be any text.
  void set_map(const std::string& name, const Variables& values);
  Block& add(std::string_view type, std::string_view label = "");
  /// Returns the first block of this type, which is added if there is none.
  Block& only(const std::string& type);
  /// Without indentation.
  std::string body() const;
};

/// Formats expressions as a list.
std::string list_of(const std::vector<std::string>& values);
/// Replaces each character that is neither a letter, a digit nor in `kept`.
std::string sanitized(std::string text, char replacement, std::string_view kept = "");
/// Whether a variable or a file with this name probably holds a secret.
bool sounds_secret(std::string_view name);
/// Whether the text seems to contain a private key or a password.
bool contains_secret(std::string_view text);

/// Returns the passwords that stand in the services' environments and commands, so that they are hidden elsewhere, too.
/// The keys are the passwords, and the values their names.
Variables find_passwords(const Node& services);

struct Draft {
  Project& project;
  const Variables& passwords;
  const Node& service;
  JobFile file{};
  Block job{}, group{"group " + quote(file.name)}, task{"task " + quote(file.name)}, config{"config"};
  std::string image{};
  std::string settings{};              // its environment, commands and files, which may name other services
  std::vector<std::string> volumes{};  // that it mounts
  bool may_overlap = true;             // no volume or static port keeps two versions from running side by side
  bool has_host_name = false;
  bool is_server = false;      // it is called, or has ports, other than those of an image whose tools it runs
  bool reads_secrets = false;  // through a `secret` block

  const Node& get(std::string_view key) { return project.get(service, key); }
  /// Stores a value in the job's variable, and returns its key there.
  std::string store(const std::string& name, const std::string& value);
  /// Returns a string that the client replaces with the stored value.
  std::string hidden(const std::string& name, const std::string& value);
  /// Returns the scalar as a string of the driver's `config` or, if not `is_config`, of a check, without its secrets.
  std::string expression(const Node& scalar, bool is_config = true);
  /// The same for a list.
  std::vector<std::string> expressions(const Node& list, bool is_config = true);
};

/// The image, command, environment and other options of the container.
void translate_container(Draft& draft, const Options& options);
/// Volumes, mounted files, secrets and configs.
std::vector<VolumeFile> translate_mounts(const Streams& io, std::list<Draft>& drafts, const std::filesystem::path& out);
/// Ports, names and the health check. It reads `settings` of all drafts, so it comes after the others.
void translate_network(const Streams& io, Draft& draft, const std::list<Draft>& drafts);

}  // namespace agent::cli::compose
