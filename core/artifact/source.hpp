// Parses an artifact's `source`, `options` and `mode` by go-getter's rules: shorthands ("github.com/user/repo"), forced
// protocols ("git::https://..."), subdirectories ("...//dir") and options in the URL query.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <string>
#include <string_view>

#include "core/artifact/object_location.hpp"
#include "core/artifact/url.hpp"

namespace core::artifact {

struct Source {
  enum class Kind { http, git, s3, gcs, hg };
  /// Whether the destination is a file or a directory.
  enum class Result {
    file,       // the destination is the downloaded file
    directory,  // the destination contains the downloaded files
  };
  Kind kind = Kind::http;
  Result result = Result::directory;
  Url url;               // the URL without the query options that are parsed into the fields below
  std::string subdir;    // the subdirectory to keep; may contain "*" and "?"
  std::string archive;   // archive format ("tar.gz"); empty to skip unpacking
  std::string checksum;  // unparsed; "file:URL" refers to a checksum file
  std::string filename;  // path of a single downloaded file, relative to the destination
  bool is_file = true;   // true for a single file or archive, false for a repository or a prefix

  // Options for git and Mercurial sources.
  std::string ref;
  std::uint32_t depth = 0;  // 0 clones the full history
  std::string ssh_key;      // in base64

  // For S3 and GCS sources.
  ObjectLocation object{};
  bool may_be_prefix = false;  // if there is no such object, download the objects below "KEY/" instead

  bool is_repository() const { return kind == Kind::git || kind == Kind::hg; }
  bool is_in_bucket() const { return kind == Kind::s3 || kind == Kind::gcs; }
};

/// Parses an artifact source and its options. `mode` must be "any", "file" or "dir".
std::expected<Source, std::string> parse_source(std::string_view source,
                                                const std::map<std::string, std::string>& options,
                                                std::string_view mode);

}  // namespace core::artifact
