#include "agent/config/load.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/config/text_files.hpp"
#include "agent/config/unenforced.hpp"
#include "core/drivers/driver.hpp"
#include "core/hcl/hcl.hpp"
#include "core/jobspec/reader.hpp"
#include "core/template/unicode.hpp"

namespace agent::config {
namespace {

namespace fs = std::filesystem;
using core::jobspec::KeyRule;

constexpr KeyRule key_rules[] = {
    {"AgentConfig", "dev_mode", "", {}},
};

// A built-in driver's `config` is checked here. An external plugin's schema is known only when the plugin runs.
void check_plugins(const core::hcl::Body& file, core::jobspec::BodyReader& reader,
                   const core::jobspec::Context& context, FileNotes& notes) {
  core::hcl::Diagnostics told;  // blocks in a wrong form are reported where they are read
  for (const core::hcl::Block& plugin : core::hcl::find_blocks(file, "plugin", 1, told)) {
    notes.places[fmt::format("plugin {}", plugin.label())] =
        fmt::format("{}:{}:{}", plugin.header.source->name(), plugin.header.start.line, plugin.header.start.column);
    const core::drivers::Row* const driver = core::drivers::find_row_of_plugin(plugin.label());
    const core::hcl::Attribute* const external = plugin.body->find("external");
    const auto is_external = external != nullptr ? core::hcl::evaluate(*external->value, *context, told) : std::nullopt;
    if (driver == nullptr || (is_external && core::hcl::to_bool(*is_external).value_or(true))) continue;
    const core::describe::Type* const types[] = {&driver->plugin_config()};
    for (const core::hcl::Block& config : core::hcl::find_blocks(*plugin.body, "config", 0, told))
      reader.read(*config.body, types, context);
  }
}

std::string line_of(const core::hcl::Diagnostic& d) {
  const std::string what = d.detail.empty() ? d.summary : d.summary + ": " + d.detail;
  return d.file.empty() ? what : fmt::format("{}:{}:{}: {}", d.file, d.start.line, d.start.column, what);
}

ConfigError to_error(const core::hcl::Diagnostics& diagnostics) {
  ConfigError error;
  for (const auto& diagnostic : diagnostics) error.errors.push_back(line_of(diagnostic));
  return error;
}

bool is_temporary(std::string_view name) {
  return name.ends_with('~') || name.starts_with(".#") || (name.starts_with('#') && name.ends_with('#'));
}

std::string failure(const std::string& path, int error) {
  return fmt::format("{}: {}", path, std::generic_category().message(error));
}

bool has_config_ending(std::string_view name) { return name.ends_with(".hcl") || name.ends_with(".json"); }

// What cannot be looked at is no reason to go on without it: an agent with half of its configuration is another agent.
std::expected<std::vector<std::string>, std::string> files_of(const std::string& directory,
                                                              std::vector<std::string>& warnings) {
  std::vector<std::string> files;
  std::set<std::string> skipped;
  std::error_code code;
  for (fs::directory_iterator at(directory, code), end; !code && at != end; at.increment(code)) {
    const std::string name = at->path().filename().string();
    if (is_temporary(name) || !has_config_ending(core::templates::lower(name))) continue;
    // It is not read, since an agent that has run without it would change at its next start.
    if (!has_config_ending(name)) {
      skipped.insert(at->path().string());
      continue;
    }
    const bool folder = at->is_directory(code);
    if (code) return std::unexpected(failure(at->path().string(), code.value()));
    if (!folder) files.push_back(at->path().string());
  }
  if (code) return std::unexpected(failure(directory, code.value()));
  for (const std::string& path : skipped)
    warnings.push_back(fmt::format("WARNING: {} is ignored: its name must end in .hcl or .json, in lower case", path));
  std::ranges::sort(files);
  return files;
}

}  // namespace

std::string ConfigError::text() const { return fmt::format("{}", fmt::join(errors, "\n")); }

std::expected<Fragment, ConfigError> parse_config(std::string name, std::string text) {
  FileNotes unread;
  return parse_config(std::move(name), std::move(text), unread);
}

std::expected<Fragment, ConfigError> parse_config(std::string name, std::string text, FileNotes& notes) {
  auto parsed = core::hcl::parse_any(std::move(name), std::move(text),
                                     {.dialect = core::hcl::Dialect::hcl1, .keeps_repeats = true});
  core::hcl::Diagnostics out = std::move(parsed.diagnostics);
  Fragment fragment;
  if (!core::hcl::has_errors(out)) {
    const auto context = std::make_shared<const core::hcl::EvalContext>();
    core::jobspec::BodyReader reader(
        {.rules = key_rules, .forms = {}, .merge_repeated = true, .plain_unknown_keys = true}, out);
    refuse_unenforced(*parsed.file.body, out);
    const auto body = sift(*parsed.file.body, notes);
    fragment = reader.read_as<AgentConfig>(*body, context);
    check_plugins(*body, reader, context, notes);
  }
  if (core::hcl::has_errors(out)) return std::unexpected(to_error(out));
  return fragment;
}

std::expected<Loaded, ConfigError> load_paths(std::span<const std::string> paths) {
  Loaded loaded;
  for (const std::string& path : paths) {
    std::error_code code;
    std::vector<std::string> files{path};
    const bool folder = fs::is_directory(path, code);
    if (code) return std::unexpected(ConfigError{{"Error loading configuration from " + failure(path, code.value())}});
    if (folder) {
      auto found = files_of(path, loaded.warnings);
      if (!found) return std::unexpected(ConfigError{{"Error loading configuration from " + found.error()}});
      if (found->empty()) loaded.warnings.push_back("No configuration loaded from " + path);
      files = std::move(*found);
    }
    for (const std::string& file : files) {
      auto text = read_small_file(file);
      if (!text) return std::unexpected(ConfigError{{"Error loading configuration from " + text.error()}});
      auto fragment = parse_config(file, std::move(*text), loaded);
      if (!fragment) return std::unexpected(fragment.error());
      merge(loaded.fragment, *fragment);
      loaded.files.push_back(file);
    }
  }
  return loaded;
}

}  // namespace agent::config
