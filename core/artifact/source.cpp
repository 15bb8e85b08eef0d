#include "core/artifact/source.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/text.hpp"

namespace core::artifact {
namespace {

using Error = std::unexpected<std::string>;

std::string in_quotes(std::string_view text) { return '"' + std::string(text) + '"'; }

constexpr std::array archives{"bz2",     "gz",   "xz",  "tar", "tar.bz2", "tar.gz", "tar.xz",
                              "tar.zst", "tbz2", "tgz", "txz", "tzst",    "zip",    "zst"};

bool has_dot_dot(std::string_view path) {
  while (true) {
    const auto end = path.find_first_of("/\\");
    if (path.substr(0, end) == "..") return true;
    if (end == std::string_view::npos) return false;
    path.remove_prefix(end + 1);
  }
}

// The raw parts of a source string, before URL parsing.
struct RawSource {
  std::string forced;  // the forced protocol, such as "git" in "git::..."
  std::string place;   // the location, without query and subdirectory
  std::string subdir;
  std::string query;  // includes the leading "?"
};

RawSource take_apart(std::string_view text) {
  RawSource written;
  const auto letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9'); };
  if (const auto end = text.find("::"); end != std::string_view::npos && end > 0 && end + 2 < text.size() &&
                                        std::ranges::all_of(text.substr(0, end), letter)) {
    written.forced = text.substr(0, end);
    text.remove_prefix(end + 2);
  }
  if (const auto question = text.find('?'); question != std::string_view::npos) {
    written.query = text.substr(question);
    text = text.substr(0, question);
  }
  const auto scheme = text.find("://");
  const auto inner = text.find("//", scheme == std::string_view::npos ? 0 : scheme + 3);
  written.place = text.substr(0, inner);
  if (inner != std::string_view::npos) written.subdir = text.substr(inner + 2);
  return written;
}

// Splits "github.com/user/repo/dir" into the repository and the subdirectory.
std::expected<void, std::string> detect_forge(RawSource& written, std::string_view forge) {
  const auto user_end = written.place.find('/', forge.size());
  if (user_end == std::string::npos || user_end + 1 == written.place.size())
    return Error("source " + in_quotes(written.place) + ": a repository must have the form " + std::string(forge) +
                 "USER/REPOSITORY");
  const auto end = std::min(written.place.find('/', user_end + 1), written.place.size());
  std::string folder = end < written.place.size() ? written.place.substr(end + 1) : "";
  if (!folder.empty()) written.subdir = written.subdir.empty() ? folder : folder + '/' + written.subdir;
  written.place = "https://" + written.place.substr(0, end);
  if (!written.place.ends_with(".git")) written.place += ".git";
  if (written.forced.empty()) written.forced = "git";
  return {};
}

// Rewrites an scp-style source, such as "git@host:path", to an ssh:// URL. Returns false if the source has another
// form.
bool detect_scp(RawSource& written) {
  const auto at = written.place.find('@');
  const auto colon = written.place.find(':');
  if (colon == std::string::npos || colon + 1 == written.place.size()) return false;
  if (written.place[colon + 1] == ':') return false;  // reject "ext::program", because git would run that program
  const bool has_user = at != std::string::npos && at < colon;
  if (written.forced != "git" && (!has_user || written.place.substr(0, at) != "git")) return false;
  std::string path = written.place.substr(colon + 1);
  if (path.starts_with('/')) path.erase(0, 1);
  written.place = "ssh://" + written.place.substr(0, colon) + '/' + path;
  written.forced = "git";
  return true;
}

std::expected<void, std::string> detect(RawSource& written) {
  if (!parse_url(written.place).scheme.empty()) return {};
  for (const std::string_view forge : {"github.com/", "gitlab.com/", "bitbucket.org/"})
    if (written.place.starts_with(forge)) return detect_forge(written, forge);
  if (detect_scp(written)) return {};
  const std::string host = written.place.substr(0, written.place.find('/'));
  const bool is_s3 = host.ends_with(".amazonaws.com") || host.ends_with(".amazonaws.com.cn");
  if (is_s3 || host.ends_with(".googleapis.com")) {
    written.place.insert(0, "https://");
    if (written.forced.empty()) written.forced = is_s3 ? "s3" : "gcs";
    return {};
  }
  if (written.place.starts_with('/')) return Error("download not supported for scheme 'file'");
  return Error("invalid source string: " + in_quotes(written.place) + " is not a URL or a supported shorthand");
}

// Removes an option from the query and returns its value.
std::string take(Url& url, std::string_view name) {
  std::string value;
  const auto found = std::ranges::find(url.query, name, [](const auto& one) { return std::string_view(one.first); });
  if (found != url.query.end()) value = found->second;
  std::erase_if(url.query, [&](const auto& one) { return one.first == name; });
  return value;
}

std::string archive_of(std::string_view path, std::string_view option) {
  std::string_view best;
  for (const std::string_view name : archives) {
    if (name == option) return std::string(name);
    const bool fits = path.size() > name.size() && path.ends_with(name) && path[path.size() - name.size() - 1] == '.';
    if (fits && name.size() > best.size()) best = name;
  }
  return option.empty() ? std::string(best) : "";  // an unknown format disables unpacking
}

std::expected<Source::Kind, std::string> kind_of(std::string_view forced, const Url& url) {
  const std::string kind(forced.empty() ? std::string_view(url.scheme) : forced);
  if (kind == "http" || kind == "https") {
    if (url.scheme != "http" && url.scheme != "https")
      return Error("download not supported for scheme '" + url.scheme + "'");
    if (url.host.empty()) return Error("the URL has no host");
    return Source::Kind::http;
  }
  if (kind == "git" || kind == "hg") {
    constexpr std::array schemes{"http", "https", "ssh", "file"};
    if (std::ranges::find(schemes, url.scheme) == schemes.end() && (kind != "git" || url.scheme != "git"))
      return Error("download not supported for scheme '" + url.scheme + "' of a " +
                   (kind == "git" ? "git" : "Mercurial") + " repository");
    const std::string port = url.port();
    if (!std::ranges::all_of(port, [](char c) { return c >= '0' && c <= '9'; }))
      return Error("invalid port number " + in_quotes(port) +
                   "; for an scp-style path, omit ssh:// and use git::git@host:path");
    return kind == "git" ? Source::Kind::git : Source::Kind::hg;
  }
  if (kind == "s3") return Source::Kind::s3;
  if (kind == "gcs" || kind == "gs") return Source::Kind::gcs;
  if (kind == "ssh") return Error("download not supported for scheme 'ssh': use git::ssh://...");
  return Error("download not supported for scheme '" + kind + "'");
}

std::expected<void, std::string> set_folder(Source& source, std::string subdir) {
  while (subdir.starts_with('/')) subdir.erase(0, 1);
  while (subdir.ends_with('/')) subdir.pop_back();
  if (has_dot_dot(subdir)) return Error("subdirectory component contain path traversal out of the repository");
  source.subdir = std::move(subdir);
  return {};
}

std::expected<void, std::string> set_repository(Source& source) {
  source.ref = take(source.url, source.kind == Source::Kind::hg ? "rev" : "ref");
  source.ssh_key = take(source.url, "sshkey");
  constexpr std::uint32_t deepest = 1'000'000'000;
  std::uint64_t depth = 0;
  for (const char c : take(source.url, "depth")) {
    if (c < '0' || c > '9') {
      depth = 0;
      break;
    }
    depth = std::min<std::uint64_t>(depth * 10 + static_cast<std::uint64_t>(c - '0'), deepest);
  }
  source.depth = static_cast<std::uint32_t>(depth);
  if (source.ref.starts_with('-')) return Error("invalid ref: " + in_quotes(source.ref));
  return {};
}

// Checks that the mode and options are valid for an HTTP source, which is always a single file or archive. Also chooses
// the name of the downloaded file.
std::expected<void, std::string> check_file(Source& source, std::string_view mode, const std::string& path) {
  if (!source.archive.empty()) return {};
  if (!source.subdir.empty())
    return Error("\"//\" selects the subdirectory " + in_quotes(source.subdir) +
                 " of an archive or a git repository, but " + in_quotes(redacted(source.url.text())) + " is neither");
  if (mode == "file") return {};
  if (mode == "dir" || path.ends_with('/'))
    return Error("a directory cannot be downloaded over HTTP, only a file or an archive");
  if (path.empty() && source.filename.empty()) {  // no file name, so the destination is the file
    source.result = Source::Result::file;
    return {};
  }
  if (source.filename.empty()) source.filename = base_name(path);
  if (has_dot_dot(source.filename)) return Error("filename query parameter contain path traversal");
  return {};
}

// Finds the bucket and key, and decides whether they name an object, a prefix, or whichever of the two exists.
std::expected<void, std::string> set_object(Source& source, std::string_view mode, std::string_view text) {
  const std::string_view fragment = text.contains('#') ? text.substr(text.find('#') + 1) : "";
  auto location =
      source.kind == Source::Kind::s3 ? parse_s3_location(source.url) : parse_gcs_location(source.url, fragment);
  if (!location) return Error(location.error());
  source.object = std::move(*location);
  source.url.query.clear();  // it contains the keys
  const bool is_prefix = source.object.key.empty() || source.object.key.ends_with('/');
  if (source.is_file) {
    if (is_prefix) return Error("the URL names a prefix, but mode \"file\" and archives need the key of an object");
    return {};
  }
  if (mode == "dir" || is_prefix || !source.subdir.empty()) return {};
  source.is_file = true;
  source.may_be_prefix = source.checksum.empty() && source.object.version.empty();
  return check_file(source, mode, source.object.key);
}

}  // namespace

std::expected<Source, std::string> parse_source(std::string_view text,
                                                const std::map<std::string, std::string>& options,
                                                std::string_view mode) {
  text = base::trimmed(text);
  if (text.empty()) return Error("the artifact source is empty");
  if (mode != "any" && mode != "file" && mode != "dir") return Error("unknown artifact mode " + in_quotes(mode));

  RawSource written = take_apart(text);
  if (auto detected = detect(written); !detected) return Error(detected.error());
  Source source;
  source.url = parse_url(written.place + written.query);
  for (const auto& [name, value] : options) {
    take(source.url, name);
    source.url.query.emplace_back(name, value);
  }
  const auto kind = kind_of(written.forced, source.url);
  if (!kind) return Error(kind.error());
  source.kind = *kind;
  if (auto set = set_folder(source, written.subdir); !set) return Error(set.error());

  const std::string path = unescaped(source.url.path);
  source.archive = archive_of(path, take(source.url, "archive"));
  source.checksum = take(source.url, "checksum");
  if (mode == "any" && source.archive.empty()) source.filename = take(source.url, "filename");
  source.result = mode == "file" ? Source::Result::file : Source::Result::directory;
  // A repository is a directory, unless the mode is "file" or the source is an archive in the repository.
  source.is_file = source.kind == Source::Kind::http || mode == "file" || !source.archive.empty();
  const auto checked = source.is_repository()  ? set_repository(source)
                       : source.is_in_bucket() ? set_object(source, mode, text)
                                               : check_file(source, mode, path);
  if (!checked) return Error(checked.error());
  if (!source.is_file && !source.checksum.empty()) return Error("checksum cannot be specified for directory download");
  if (source.result == Source::Result::file && !source.subdir.empty())
    return Error("mode \"file\" cannot be used with a \"//\" subdirectory");
  return source;
}

}  // namespace core::artifact
