#include "io-real/fetch/worker.hpp"

#include <fcntl.h>
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <clocale>
#include <cstdlib>
#include <expected>
#include <filesystem>
#include <optional>

#include "core/artifact/checksum.hpp"
#include "io-real/fetch/beneath.hpp"
#include "io-real/fetch/bucket.hpp"
#include "io-real/fetch/confine.hpp"
#include "io-real/fetch/digest.hpp"
#include "io-real/fetch/download.hpp"
#include "io-real/fetch/git.hpp"
#include "io-real/fetch/mercurial.hpp"
#include "io-real/fetch/unpack.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

namespace fs = std::filesystem;
using core::artifact::Checksum;
using core::artifact::Source;
using core::artifact::Url;

constexpr std::size_t max_checksum_list = 4 * 1024 * 1024;
constexpr const char* search_path = "/usr/local/bin:/usr/bin:/bin";

void set_environment(const Order& order, const std::string& folder) {
  ::clearenv();
  ::setenv("PATH", search_path, 1);
  for (const auto& [name, value] : order.env) ::setenv(name.c_str(), value.c_str(), 1);
  // libcurl reads only `http_proxy`. Accept `HTTP_PROXY` too, as Go does.
  if (const char* const proxy = std::getenv("HTTP_PROXY")) ::setenv("http_proxy", proxy, 0);
  ::setenv("HOME", (folder + '/' + home_name).c_str(), 1);
  ::setenv("TMPDIR", folder.c_str(), 1);
  ::unsetenv("NETRC");               // the netrc file has been copied to the worker's home directory
  ::setlocale(LC_CTYPE, "C.UTF-8");  // for non-ASCII names in archives
}

class Worker {
 public:
  Worker(const Order& order, const Source& source, std::string folder, Curl curl, Archive archive)
      : order_(order),
        source_(source),
        folder_(std::move(folder)),
        curl_(curl),
        archive_(archive),
        checksum_object_(checksum_object(source)) {
    if (source.is_in_bucket()) bucket_.emplace(curl_, order, source, path(home_name));
  }
  /// Makes one fetch attempt, skipping the downloads that an earlier attempt completed.
  Report attempt();
  std::uint64_t requests_done() const { return bucket_ ? bucket_->requests_done() : 0; }

 private:
  std::string path(const char* name) const { return folder_ + '/' + name; }
  Report fetch_directory();
  Report fetch_file(const std::string& to);
  Report fetch_checksum_list();
  Report fetch_url(const Url& url, const std::string& to, std::uint64_t limit, Progress& progress) const;
  std::optional<Url> checksum_list() const;
  std::string make_result(const std::string& file) const;
  std::string whole_folder() const { return path(source_.subdir.empty() ? result_name : "whole"); }
  std::string fetch_of_repository(const std::string& to);
  std::string clone_to(const Source& source, const std::string& to) const;
  std::string verify(const std::string& file) const;
  std::expected<Checksum, std::string> wanted_checksum() const;
  std::string place_file(const std::string& file) const;
  std::string take_subdir() const;

  const Order& order_;
  const Source& source_;
  std::string folder_;
  Curl curl_;
  Archive archive_;
  std::optional<Source> checksum_object_;
  std::optional<Bucket> bucket_;
  bool is_directory_ = !source_.is_file;
  Progress of_file_;
  Progress of_checksums_;
};

Report Worker::attempt() {
  if (is_directory_) return fetch_directory();
  const std::string file = path("download");
  Report fetched = fetch_file(file);
  // A store answers 403 for a missing object if the caller may not list its key. SeaweedFS answers for a directory with
  // an empty object.
  const bool seems_missing =
      fetched.status == 404 || fetched.status == 403 || (of_file_.complete && of_file_.bytes == 0);
  if (bucket_ && source_.may_be_prefix && seems_missing) {
    if (Report listed = bucket_->list_prefix(); listed.interrupted || listed.status >= 429) return listed;
    is_directory_ = bucket_->has_objects();
    if (is_directory_) return fetch_directory();
  }
  if (!fetched.error.empty()) return fetched;
  if (Report report = fetch_checksum_list(); !report.error.empty()) return report;
  return {make_result(file)};
}

Report Worker::fetch_directory() {
  Report report = bucket_ ? bucket_->fetch_prefix(whole_folder(), order_.unpacked_bytes)
                          : Report{clone_to(source_, whole_folder())};
  if (report.error.empty() && !source_.subdir.empty()) report.error = take_subdir();
  return report;
}

std::string Worker::make_result(const std::string& file) const {
  const std::string whole = whole_folder();
  if (auto error = verify(file); !error.empty()) return error;
  if (source_.archive.empty()) return place_file(file);
  const bool single = source_.result == Source::Result::file;
  if (!single && ::mkdir(whole.c_str(), 0755) != 0) return host::errno_text("mkdir", errno);
  const auto& limits = order_.artifact.limits;
  if (auto error = unpack(archive_, {.archive = file,
                                     .type = source_.archive,
                                     .target = whole,
                                     .single_file = single,
                                     .max_bytes = order_.unpacked_bytes,
                                     .max_files = limits.files});
      !error.empty())
    return error;
  ::unlink(file.c_str());
  return source_.subdir.empty() ? "" : take_subdir();
}

Report Worker::fetch_file(const std::string& to) {
  if (bucket_) return bucket_->fetch_object(to, order_.unpacked_bytes, of_file_);
  if (!source_.is_repository()) return fetch_url(source_.url, to, order_.artifact.limits.bytes, of_file_);
  Report report{of_file_.complete ? "" : fetch_of_repository(to)};
  of_file_.complete = report.error.empty();
  return report;
}

std::optional<Url> Worker::checksum_list() const {
  constexpr std::string_view list = "file:";
  if (!source_.checksum.starts_with(list)) return std::nullopt;
  if (checksum_object_) return checksum_object_->url;
  return core::artifact::parse_url(std::string_view(source_.checksum).substr(list.size()));
}

Report Worker::fetch_checksum_list() {
  const auto url = checksum_list();
  if (!url) return {};
  if (!checksum_object_ && url->scheme != "http" && url->scheme != "https")
    return {"invalid checksum: the checksum file URL must use http, https, s3 or gcs"};
  Report report = checksum_object_ ? Bucket(curl_, order_, *checksum_object_, path(home_name))
                                         .fetch_object(path("checksums"), max_checksum_list, of_checksums_)
                                   : fetch_url(*url, path("checksums"), max_checksum_list, of_checksums_);
  if (!report.error.empty()) report.error.insert(0, "invalid checksum: Error downloading checksum file: ");
  return report;
}

Report Worker::fetch_url(const Url& url, const std::string& to, std::uint64_t limit, Progress& progress) const {
  const auto& artifact = order_.artifact;
  return download(curl_,
                  {.url = url,
                   .headers = artifact.headers,
                   .insecure = artifact.insecure,
                   .netrc = path(home_name) + "/.netrc",
                   .max_bytes = limit},
                  to, progress);
}

std::string Worker::clone_to(const Source& source, const std::string& to) const {
  Url url = source.url;
  if (url.scheme != "ssh") url.user_info.clear();
  const Clone what{
      .source = source, .url = url.text(), .home = path(home_name), .folder = to, .insecure = order_.artifact.insecure};
  return source.kind == Source::Kind::hg ? clone_mercurial(what) : clone(what);
}

// As in go-getter, the last component of ".../repository.git/file" names the file.
std::string Worker::fetch_of_repository(const std::string& to) {
  Source repository = source_;
  const std::string whole_path = source_.url.path;
  const auto slash = whole_path.rfind('/');
  if (slash == std::string::npos || slash == 0) return "the URL does not name a file in a git repository";
  repository.url.path = whole_path.substr(0, slash);
  const std::string name = core::artifact::unescaped(whole_path.substr(slash + 1));
  const std::string folder = path("repository");
  if (auto error = clone_to(repository, folder); !error.empty()) return error;
  const host::Fd root(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  const host::Fd file = open_below(root.get(), name.empty() ? "." : name, O_RDONLY);
  struct stat status{};
  if (!file || ::fstat(file.get(), &status) != 0 || !S_ISREG(status.st_mode))
    return "the repository does not contain the file \"" + name + '"';
  return ::rename((folder + '/' + name).c_str(), to.c_str()) == 0 ? "" : host::errno_text(name, errno);
}

std::expected<Checksum, std::string> Worker::wanted_checksum() const {
  const auto list = checksum_list();
  if (!list) return core::artifact::parse_checksum(source_.checksum);
  const Url& url = *list;
  const std::string text = host::read_small_file(path("checksums")).value_or("");
  auto found = core::artifact::find_checksum(text, core::artifact::unescaped(url.path),
                                             core::artifact::unescaped(source_.url.path));
  if (!found)
    return std::unexpected("invalid checksum: " + found.error() + " in " + core::artifact::redacted(url.text()));
  return found;
}

std::string Worker::verify(const std::string& file) const {
  if (source_.checksum.empty()) return "";
  const auto wanted = wanted_checksum();
  if (!wanted) return wanted.error();
  const auto actual = digest_of(file, wanted->type);
  if (!actual) return actual.error();
  if (*actual == wanted->hex) return "";
  const std::string name = source_.url.path.substr(source_.url.path.rfind('/') + 1);
  return "Checksums did not match for " + name + ". Expected: " + wanted->hex + " Got: " + *actual + " (" +
         wanted->type + ')';
}

std::string Worker::place_file(const std::string& file) const {
  std::string to = path(result_name);
  if (source_.result == Source::Result::directory) {
    to += '/' + source_.filename;
    std::error_code error;
    fs::create_directories(fs::path(to).parent_path(), error);
    if (error) return source_.filename + ": " + error.message();
  }
  return ::rename(file.c_str(), to.c_str()) == 0 ? "" : host::errno_text(source_.filename, errno);
}

std::string Worker::take_subdir() const {
  const std::string whole = path("whole");
  glob_t found{};
  const int failed = ::glob((whole + '/' + source_.subdir).c_str(), GLOB_NOSORT, nullptr, &found);
  const std::string match = failed == 0 ? found.gl_pathv[0] : "";
  const auto count = found.gl_pathc;
  ::globfree(&found);
  const std::string name = "subdir \"" + source_.subdir + '"';
  if (failed != 0) return name + " not found";
  if (count > 1) return name + " matches multiple paths";
  const host::Fd root(::open(whole.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!open_below(root.get(), match.substr(whole.size() + 1), O_RDONLY | O_DIRECTORY | O_NOFOLLOW))
    return errno == ENOTDIR || errno == ELOOP ? name + " is not a directory" : walk_error(name, errno);
  return ::rename(match.c_str(), path(result_name).c_str()) == 0 ? "" : host::errno_text(name, errno);
}

}  // namespace

Report fetch_confined(const Order& order, const Source& source, const std::string& folder, int keeper) {
  const auto curl = load_curl();
  if (!curl) return {curl.error()};
  const auto archive = load_archive();
  if (!archive) return {archive.error()};
  const std::uint64_t bytes = order.artifact.limits.bytes;
  const std::uint64_t maximum = bytes == 0 || order.unpacked_bytes == 0 ? 0 : std::max(bytes, order.unpacked_bytes);
  const Confined confined = confine(
      {.folder = folder, .isolate = order.isolate, .extra_paths = order.extra_paths, .max_file_bytes = maximum});
  if (!confined.error.empty()) return {confined.error};
  set_environment(order, confined.folder);
  curl->global_init(CURL_GLOBAL_DEFAULT);
  Worker worker(order, source, confined.folder, *curl, *archive);
  while (true) {
    Report report = worker.attempt();
    report.requests_done = worker.requests_done();
    if (!report.can_resume()) return report;
    if (!host::write_all(keeper, encode_report(report)) || !receive_command(keeper)) return report;
  }
}

}  // namespace io_real::fetch
