#include "core/client/options.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include "core/base/glob.hpp"
#include "core/base/text.hpp"
#include "core/drivers/config.hpp"

namespace core::client {
namespace {

using Words = std::vector<std::string>;

// Parses a comma-separated option. `older` is the option's legacy name, which is used if `name` is not set.
std::optional<Words> option_list(const Options& options, const std::string& name, const std::string& older = "") {
  auto found = options.find(name);
  if (found == options.end() && !older.empty()) found = options.find(older);
  if (found == options.end()) return std::nullopt;
  Words words;
  for (std::string_view rest = found->second; !rest.empty();) {
    const std::string_view word = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    if (const std::string_view inner = base::trimmed(word, " \t\n"); !inner.empty()) words.emplace_back(inner);
  }
  return words;
}

bool is_listed(const Words& words, std::string_view word) { return std::ranges::find(words, word) != words.end(); }

// Applies the options KIND.allowlist and KIND.denylist.
bool lists_permit(const Options& options, const std::string& kind, std::string_view name) {
  const Words allowed = option_list(options, kind + ".allowlist", kind + ".whitelist").value_or(Words{});
  const Words denied = option_list(options, kind + ".denylist", kind + ".blacklist").value_or(Words{});
  return (allowed.empty() || is_listed(allowed, name)) && !is_listed(denied, name);
}

}  // namespace

std::optional<Words> denied_variables(const Options& options) {
  return option_list(options, "env.denylist", "env.blacklist");
}

bool may_use_driver(const Options& options, std::string_view driver) { return lists_permit(options, "driver", driver); }

bool may_fingerprint(const Options& options, std::string_view name) {
  return lists_permit(options, "fingerprint", name);
}

bool may_run_as(const Options& options, std::string_view driver, std::string_view user) {
  const auto drivers = option_list(options, "user.checked_drivers");
  // If `user.checked_drivers` is set, default to Nomad's denylist. If neither option is set, allow all users, as
  // earlier releases did.
  const Words denied =
      option_list(options, "user.denylist", "user.blacklist").value_or(drivers ? Words{"root"} : Words{});
  return !is_listed(drivers.value_or(Words{"exec", "java", "qemu"}), driver) || !is_listed(denied, user);
}

bool has_private_folders(const Options& options) {
  const auto found = options.find("driver.raw_exec.private_folders");
  return found != options.end() && drivers::parse_bool(found->second).value_or(true);
}

bool may_set_for_provider(const Options& options, std::string_view name) {
  if (const auto allowed = option_list(options, "secrets.env.allowlist"))
    return std::ranges::any_of(*allowed, [&](const std::string& pattern) { return base::matches_glob(pattern, name); });
  static constexpr std::array denied{
      // Variables that affect the dynamic linker, the C library and shells.
      "LD_*", "GCONV_PATH", "GLIBC_*", "MALLOC_*", "LOCPATH", "NLSPATH", "HOSTALIASES", "RES_OPTIONS", "LOCALDOMAIN",
      "TZDIR", "TERMINFO*", "PATH", "CDPATH", "FPATH", "HOME", "TMPDIR", "XDG_*", "SHELL", "SHELLOPTS", "BASH*", "ENV",
      "IFS", "PS4", "PROMPT_COMMAND", "GLOBIGNORE", "ZDOTDIR", "EDITOR", "VISUAL", "BROWSER", "*PAGER", "LESS*",
      "*_ASKPASS",
      // Variables that affect language runtimes.
      "PYTHON*", "PERL*", "RUBY*", "GEM_*", "BUNDLE_*", "NODE_OPTIONS", "NODE_PATH", "NODE_EXTRA_CA_CERTS",
      "NODE_TLS_*", "*JAVA_OPTIONS", "JAVA_*", "CLASSPATH", "LUA_*", "PHPRC", "PHP_*", "TCL*", "AWKPATH", "AWKLIBPATH",
      "DOTNET_*", "GODEBUG",
      // Variables that select configuration files (which can specify commands), certificates or proxies.
      "GIT_*", "GNUPGHOME", "KUBECONFIG", "*_CONFIG", "*_CONFIG_FILE", "*_CONFIG_DIR", "*_CONFIG_PATH",
      "*_CREDENTIALS_FILE", "OPENSSL_*", "SSL*", "CURL_*", "WGETRC", "*_CA_BUNDLE", "*_PROXY"};
  std::string upper(name);
  for (char& c : upper) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return std::ranges::none_of(denied, [&](const char* pattern) { return base::matches_glob(pattern, upper); });
}

}  // namespace core::client
