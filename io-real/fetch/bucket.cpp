#include "io-real/fetch/bucket.hpp"

#include <chrono>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "io-real/fetch/beneath.hpp"
#include "io-real/fetch/bucket_credentials.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

using core::artifact::Source;

constexpr std::uint64_t max_page_bytes = 16 * 1024 * 1024;
// Metadata services hand out credentials that are valid for at least five more minutes.
constexpr core::Duration credentials_lifetime = std::chrono::minutes(4);

std::string credentials_hint(const Order& order, const Source& source) {
  const std::string cloud = source.kind == Source::Kind::s3 ? "aws" : "gce";
  if (order.artifact.instance.cloud == cloud) return "; no credentials are configured, and the instance has none";
  return "; no credentials were found (the instance's own are used only with client.cloud = \"" + cloud + "\")";
}

}  // namespace

std::optional<Source> checksum_object(const Source& source) {
  constexpr std::string_view file = "file:";
  if (!source.checksum.starts_with(file)) return std::nullopt;
  auto parsed = core::artifact::parse_source(source.checksum.substr(file.size()), {}, "file");
  return parsed && parsed->is_in_bucket() ? std::optional(std::move(*parsed)) : std::nullopt;
}

Bucket::Bucket(const Curl& curl, const Order& order, const Source& source, std::string home)
    : order_(order),
      source_(source),
      home_(std::move(home)),
      prefix_(source.object.key),
      settings_(source.kind == Source::Kind::s3 ? core::cloud::aws_settings(aws_sources(order, source.object, home_))
                                                : core::cloud::AwsSettings{}),
      http_(curl, settings_.ca_bundle),
      store_(source, order.env) {
  if (source.kind == Source::Kind::s3) store_.configure(settings_);
  if (!prefix_.empty() && !prefix_.ends_with('/')) prefix_ += '/';
}

// Runs `request` with valid credentials, and once more if the response names the bucket's real region.
Report Bucket::send(const std::function<Report()>& request) {
  if (!settings_.ca_bundle.empty() && !host::read_small_file(settings_.ca_bundle))
    return {"cannot read the CA bundle " + settings_.ca_bundle +
            ": it must exist and be in client.artifact.filesystem_isolation_extra_paths"};
  if (const core::WallTime now = signing_time(); now.unix_ns >= credentials_expire_.unix_ns) {
    auto found = find_credentials(http_, order_, source_, home_);
    if (!found) return found.error();
    credentials_ = std::move(*found);
    credentials_expire_ = {now.unix_ns + credentials_lifetime.count()};
  }
  Report report = request();
  const Response& response = http_.response();
  if (report.status != 0 &&
      store_.correct_region(response.bucket_region.empty() ? core::cloud::region_in_error(response.body)
                                                           : response.bucket_region))
    report = request();
  if (report.error.empty()) ++requests_done_;
  if (report.status == 0) return report;
  const std::string code = store_.error_code(response.body);
  if (!code.empty()) report.error += " (" + code + ')';
  report.interrupted = core::cloud::is_transient_error(code);
  if (credentials_.is_anonymous() && (report.status == 401 || report.status == 403))
    report.error += credentials_hint(order_, source_);
  return report;
}

Report Bucket::fetch_key(const std::string& key, const std::string& version, const std::string& path,
                         std::uint64_t max_bytes, Progress& progress) {
  if (progress.complete) return {};
  const bool insecure = order_.artifact.insecure;
  return send([&] {
    const core::world::CallHttp request = store_.get(key, version, credentials_, signing_time());
    Download what = download_of(request, max_bytes, insecure);
    what.verifies = settings_.verifies_checksums;
    Report report = http_.download(what, path, progress);
    const Response& response = http_.response();
    if (response.redirect.empty() || !response.bucket_region.empty()) return report;
    // A gateway may redirect to a signed URL. Our credentials stay behind.
    what = {core::artifact::parse_url(response.redirect), {}, insecure, "", max_bytes, nullptr, what.verifies};
    if (source_.kind == Source::Kind::s3) what.headers["Accept-Encoding"] = "identity";
    return http_.download(what, path, progress);
  });
}

Report Bucket::fetch_object(const std::string& path, std::uint64_t max_bytes, Progress& progress) {
  return fetch_key(source_.object.key, source_.object.version, path, max_bytes, progress);
}

Report Bucket::next_page() {
  const std::string token = page_ ? page_->next : "";
  const auto failure = [&](Report report) {
    report.error.insert(0, "failed to list the objects below \"" + prefix_ + "\": ");
    return report;
  };
  const Report report = send([&] {
    return http_.call(store_.list(prefix_, token, credentials_, signing_time()), max_page_bytes,
                      order_.artifact.insecure);
  });
  if (!report.error.empty()) return failure(report);
  auto page = store_.read_page(http_.response().body);
  if (!page) return failure({page.error()});
  if (!token.empty() && page->next == token) return failure({"the server repeats a page"});
  listed_ += page->keys.size();
  if (listed_ > max_prefix_objects) return failure({"there are more than " + std::to_string(max_prefix_objects)});
  page_ = std::move(*page);
  done_of_page_ = 0;
  return {};
}

// A page may be empty although more follow.
Report Bucket::list_prefix() {
  while (!page_ || (listed_ == 0 && !page_->next.empty()))
    if (Report report = next_page(); !report.error.empty()) return report;
  return {};
}

Report Bucket::fetch_listed(const std::string& key, const std::string& folder, std::uint64_t max_bytes) {
  if (key.ends_with('/')) return {};  // a marker that consoles create for a directory
  const auto parts = key.starts_with(prefix_) ? components_of("./" + key.substr(prefix_.size())) : std::nullopt;
  if (!parts || parts->empty()) return {"the key does not name a file inside the destination"};
  std::filesystem::path path = folder;
  for (const std::string& part : *parts) path /= part;
  std::error_code error;
  std::filesystem::create_directories(path.parent_path(), error);
  if (error == std::errc::not_a_directory || error == std::errc::file_exists)
    return {"another object has the name of its directory"};
  if (error) return {error.message()};
  if (Report report = fetch_key(key, "", path, max_bytes, of_listed_); !report.error.empty()) return report;
  total_bytes_ += std::filesystem::file_size(path, error);
  of_listed_ = {};
  if (error) return {error.message()};
  if (max_bytes == 0 || total_bytes_ <= max_bytes) return {};
  return {"the objects together are larger than the limit of " + std::to_string(max_bytes) + " bytes"};
}

Report Bucket::fetch_prefix(const std::string& folder, std::uint64_t max_bytes) {
  if (Report report = list_prefix(); !report.error.empty()) return report;
  if (!page_ || !has_objects()) return {"there are no objects below \"" + prefix_ + '"'};
  std::error_code error;
  std::filesystem::create_directory(folder, error);
  if (error) return {folder + ": " + error.message()};
  while (true) {
    for (; done_of_page_ < page_->keys.size(); ++done_of_page_) {
      const std::string& key = page_->keys[done_of_page_];
      Report report = fetch_listed(key, folder, max_bytes);
      if (report.error.empty()) continue;
      report.error.insert(0, "object \"" + key + "\": ");
      return report;
    }
    if (page_->next.empty()) return {};
    if (Report report = next_page(); !report.error.empty()) return report;
  }
}

}  // namespace io_real::fetch
