#include "agent/cli/jobs/job_functions.hpp"

#include <crypt.h>
#include <sys/random.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <memory>

#include <fmt/format.h>
#include <re2/re2.h>

#include "agent/cli/files.hpp"
#include "core/base/base64.hpp"
#include "core/hcl/utf8.hpp"

namespace agent::cli {
namespace {

namespace fs = std::filesystem;
using core::hcl::Arguments;
using core::hcl::Budget;
using core::hcl::call_error;
using core::hcl::CallResult;
using core::hcl::Value;

/// Resolves and reads the files that a job file refers to.
class JobFiles {
 public:
  JobFiles(const Streams& io, const std::string& job_file)
      : io_(&io), folder_(job_file == "-" ? fs::path() : fs::path(job_file).parent_path()) {}

  std::string expand(std::string path) const {
    if (path != "~" && !path.starts_with("~/")) return path;
    const auto home = io_->environment.find("HOME");
    return home == io_->environment.end() ? path : home->second + path.substr(1);
  }

  std::string find(const std::string& path) const {
    const fs::path wanted = expand(path);
    std::string beside = (folder_ / wanted).lexically_normal().string();
    if (wanted.is_absolute() || folder_.empty() || file_exists(*io_, beside)) return beside;
    return file_exists(*io_, wanted.string()) ? wanted.string() : beside;
  }

  CallResult read(const std::string& path, bool base64) const {
    const std::string found = find(path);
    auto bytes = read_file(*io_, found, core::hcl::max_value_weight);
    if (!bytes) return call_error(fmt::format("failed to read {}: {}", found, bytes.error()), 0);
    if (base64) return Value(core::base::to_base64(*bytes));
    if (core::hcl::find_invalid_utf8(*bytes))
      return call_error(
          fmt::format("contents of {} are not valid UTF-8; use the filebase64 function to obtain the Base64 encoded "
                      "contents",
                      found),
          0);
    return Value(std::move(*bytes));
  }

  CallResult exists(const std::string& path) const {
    const std::string found = find(path);
    if (!file_exists(*io_, found)) return Value(false);
    std::error_code error;
    if (!io_->read_file && !fs::is_regular_file(found, error)) return call_error(found + " is not a regular file", 0);
    return Value(true);
  }

  CallResult list(const std::string& path, const std::string& pattern) const;

 private:
  const Streams* io_;
  fs::path folder_;
};

// Converts a glob pattern to a regular expression. `*` and `?` match within a directory, `**/` matches any number of
// directories, and `{a,b}` matches either alternative.
std::string glob_expression(std::string_view glob) {
  std::string out;
  int open = 0;
  while (!glob.empty()) {
    const char c = glob.front();
    if (glob.starts_with("**/")) {
      out += "(?:[^/]+/)*";
      glob.remove_prefix(3);
      continue;
    }
    if (glob.starts_with("**")) {
      out += ".*";
      glob.remove_prefix(2);
      continue;
    }
    glob.remove_prefix(1);
    const auto close = glob.find(']');
    if (c == '*') {
      out += "[^/]*";
    } else if (c == '?') {
      out += "[^/]";
    } else if (c == '[' && close != std::string_view::npos) {
      out += "[" + std::string(glob.substr(0, close + 1));
      glob.remove_prefix(close + 1);
    } else if (c == '{') {
      out += "(?:";
      ++open;
    } else if (c == '}' && open > 0) {
      out += ")";
      --open;
    } else if (c == ',' && open > 0) {
      out += "|";
    } else {
      out += RE2::QuoteMeta(std::string(1, c));
    }
  }
  return out;
}

CallResult JobFiles::list(const std::string& path, const std::string& pattern) const {
  const RE2 wanted(glob_expression(fs::path(pattern).lexically_normal().string()), RE2::Quiet);
  if (!wanted.ok()) return call_error("invalid glob pattern: " + wanted.error(), 1);
  const auto is_wanted = [&](const std::string& name) { return RE2::FullMatch(name, wanted); };
  auto names = list_files(*io_, find(path), is_wanted);
  // Streams with their own files cannot tell find() whether a directory exists, so it never tries the working
  // directory.
  if (io_->list_files && names && names->empty()) {
    const auto all = list_files(*io_, find(path), [](const std::string&) { return true; });
    if (all && all->empty()) names = list_files(*io_, expand(path), is_wanted);
  }
  if (!names) return call_error(names.error(), 0);
  Value::List out;
  for (std::string& name : *names) out.emplace_back(std::move(name));
  return Value(std::move(out));
}

template <class Byte, std::size_t size>
bool fill_randomly(const Streams& io, std::array<Byte, size>& bytes) {
  if (!io.random) return getrandom(bytes.data(), size, 0) == static_cast<ssize_t>(size);
  for (Byte& byte : bytes) byte = static_cast<Byte>(io.random());
  return true;
}

CallResult bcrypt(const Streams& io, Arguments given) {
  if (given.size() > 2) return call_error("bcrypt() takes no more than two arguments");
  auto cost = given.size() == 2 ? given[1].as_int() : 10;
  // Each increment of the cost doubles the hashing time. A cost of 16 takes several seconds.
  if (!cost || *cost > 16) return call_error("the cost must be a whole number, 16 or less", 1);
  if (*cost < 4) cost = 10;  // Go's bcrypt also uses the default if the cost is below the minimum
  std::array<char, 16> salt{};
  if (!fill_randomly(io, salt)) return call_error("failed to read random bytes");
  std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> setting{};
  const auto data = std::make_unique<crypt_data>();
  const char* const made = crypt_gensalt_rn("$2a$", static_cast<unsigned long>(*cost), salt.data(), salt.size(),
                                            setting.data(), setting.size()) != nullptr
                               ? crypt_rn(given[0].as_string().c_str(), setting.data(), data.get(), sizeof(crypt_data))
                               : nullptr;
  return made == nullptr ? call_error("this machine's libcrypt does not support bcrypt") : CallResult(Value(made));
}

CallResult uuid_v4(const Streams& io) {
  std::array<unsigned char, 16> bytes{};
  if (!fill_randomly(io, bytes)) return call_error("failed to read random bytes");
  bytes[6] = static_cast<unsigned char>((bytes[6] & 0x0f) | 0x40);
  bytes[8] = static_cast<unsigned char>((bytes[8] & 0x3f) | 0x80);
  std::string out;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (i == 4 || i == 6 || i == 8 || i == 10) out += '-';
    out += fmt::format("{:02x}", bytes[i]);
  }
  return Value(std::move(out));
}

}  // namespace

core::hcl::Functions job_functions(const Streams& io, const std::string& path) {
  const JobFiles files(io, path);
  const core::hcl::Parameter text{"path", core::hcl::ParameterKind::string};
  const core::hcl::Parameter pattern{"pattern", core::hcl::ParameterKind::string};
  core::hcl::Functions out;
  const auto add = [&](const char* name, std::vector<core::hcl::Parameter> parameters, const auto& call) {
    out[name] = core::hcl::Function{
        std::move(parameters), {}, [call](Arguments given, Budget&) -> CallResult { return call(given); }, {}};
  };
  add("file", {text}, [files](Arguments given) { return files.read(given[0].as_string(), false); });
  add("filebase64", {text}, [files](Arguments given) { return files.read(given[0].as_string(), true); });
  add("fileexists", {text}, [files](Arguments given) { return files.exists(given[0].as_string()); });
  add("fileset", {text, pattern},
      [files](Arguments given) { return files.list(given[0].as_string(), given[1].as_string()); });
  add("pathexpand", {text},
      [files](Arguments given) -> CallResult { return Value(files.expand(given[0].as_string())); });
  add("abspath", {text}, [&io](Arguments given) -> CallResult {
    std::error_code error;
    const fs::path absolute = fs::absolute(fs::path(io.working_directory) / given[0].as_string(), error);
    if (error) return call_error(error.message(), 0);
    return Value(absolute.lexically_normal().string());
  });
  add("bcrypt", {{"str", core::hcl::ParameterKind::string}}, [&io](Arguments given) { return bcrypt(io, given); });
  out["bcrypt"].rest = core::hcl::Parameter{"cost", core::hcl::ParameterKind::number};
  add("uuidv4", {}, [&io](Arguments) { return uuid_v4(io); });
  return out;
}

}  // namespace agent::cli
