// Tests artifact source parsing, based on go-getter's documentation and tests.
#include "core/artifact/source.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace core::artifact {
namespace {

using Options = std::map<std::string, std::string>;

Source parsed(std::string_view text, std::string_view mode = "any", const Options& options = {}) {
  const auto source = parse_source(text, options, mode);
  EXPECT_TRUE(source) << text << ": " << source.error();
  return source.value_or(Source{});
}
std::string refused(std::string_view text, std::string_view mode = "any", const Options& options = {}) {
  const auto source = parse_source(text, options, mode);
  EXPECT_FALSE(source) << text;
  return source ? "" : source.error();
}

TEST(ArtifactSource, AFileKeepsTheNameOfItsUrl) {
  const Source source = parsed("https://example.com/dir/app%20one?x=1&y=a%26b");
  EXPECT_EQ(source.kind, Source::Kind::http);
  EXPECT_EQ(source.result, Source::Result::directory);
  EXPECT_EQ(source.filename, "app one");
  EXPECT_EQ(source.archive, "");
  EXPECT_EQ(source.url.text(), "https://example.com/dir/app%20one?x=1&y=a%26b");
}

TEST(ArtifactSource, OptionsMayStandInTheQueryOrBeside) {
  const Source source = parsed("http://h/app?checksum=md5:00&archive=false&filename=other&x=1", "any",
                               {{"checksum", "sha256:11"}, {"x", "2"}});
  EXPECT_EQ(source.checksum, "sha256:11");
  EXPECT_EQ(source.filename, "other");
  EXPECT_EQ(source.url.text(), "http://h/app?x=2");
}

TEST(ArtifactSource, ArchivesAreKnownByTheLongestEnding) {
  EXPECT_EQ(parsed("http://h/a.tar.gz").archive, "tar.gz");
  EXPECT_EQ(parsed("http://h/a.gz").archive, "gz");
  EXPECT_EQ(parsed("http://h/a.zip?x=1").archive, "zip");
  EXPECT_EQ(parsed("http://h/a.zip?archive=false").archive, "");
  EXPECT_EQ(parsed("http://h/a.zip?archive=0").archive, "");
  EXPECT_EQ(parsed("http://h/download?archive=tar.gz").archive, "tar.gz");
  EXPECT_EQ(parsed("http://h/zip").archive, "");
  EXPECT_EQ(parsed("http://h/a.tar.gz", "any", {{"archive", "false"}}).filename, "a.tar.gz");
}

TEST(ArtifactSource, ShortFormsMeanRepositories) {
  const Source github = parsed("github.com/user/repo");
  EXPECT_EQ(github.kind, Source::Kind::git);
  EXPECT_EQ(github.url.text(), "https://github.com/user/repo.git");
  const Source folder = parsed("github.com/user/repo/sub//inner?ref=feature/x&depth=3");
  EXPECT_EQ(folder.url.text(), "https://github.com/user/repo.git");
  EXPECT_EQ(folder.subdir, "sub/inner");
  EXPECT_EQ(folder.ref, "feature/x");
  EXPECT_EQ(folder.depth, 3U);
  EXPECT_EQ(parsed("gitlab.com/user/repo.git").url.text(), "https://gitlab.com/user/repo.git");
  EXPECT_EQ(parsed("bitbucket.org/user/repo").url.text(), "https://bitbucket.org/user/repo.git");
  EXPECT_EQ(parsed("git@github.com:user/repo.git").url.text(), "ssh://git@github.com/user/repo.git");
  EXPECT_EQ(parsed("git::deploy@host:repos/x.git//sub").url.text(), "ssh://deploy@host/repos/x.git");
}

TEST(ArtifactSource, GitTakesItsOptionsAndHttpKeepsThem) {
  const Source git = parsed("git::https://h/r.git", "any", {{"ref", "v1"}, {"depth", "1"}, {"sshkey", "a+b="}});
  EXPECT_EQ(git.ref, "v1");
  EXPECT_EQ(git.depth, 1U);
  EXPECT_EQ(git.ssh_key, "a+b=");
  EXPECT_EQ(git.url.text(), "https://h/r.git");
  EXPECT_EQ(parsed("https://gitlab.example/raw?ref=main").url.text(), "https://gitlab.example/raw?ref=main");
}

TEST(ArtifactSource, FileModeIsForOneFile) {
  EXPECT_EQ(parsed("http://h/app", "file").result, Source::Result::file);
  EXPECT_EQ(parsed("https://example.com").result, Source::Result::file);
  EXPECT_TRUE(parsed("git::http://h/r.git/file", "file").is_file);
  EXPECT_FALSE(parsed("git::http://h/r.git").is_file);
  EXPECT_NE(refused("http://h/a.zip//sub", "file"), "");
}

TEST(ArtifactSource, WhatCannotBeFetchedIsRefusedByName) {
  EXPECT_EQ(refused("/etc/passwd"), "download not supported for scheme 'file'");
  EXPECT_EQ(refused("file:///etc/passwd"), "download not supported for scheme 'file'");
  EXPECT_EQ(refused("ftp://h/x"), "download not supported for scheme 'ftp'");
  EXPECT_TRUE(refused("local/file").starts_with("invalid source string"));
  EXPECT_TRUE(refused("git::ext::sh -c true").starts_with("invalid source") ||
              refused("git::ext::sh -c true").starts_with("download not supported"));
  EXPECT_TRUE(refused("git::ssh://git@github.com:user/repo.git").starts_with("invalid port number"));
  EXPECT_NE(refused("git::http://h/r.git?ref=--upload-pack=x"), "");
  EXPECT_NE(refused("git::http://h/r.git?checksum=md5:00"), "");
  EXPECT_NE(refused("http://h/dir/"), "");
  EXPECT_NE(refused("http://h/file", "dir"), "");
  EXPECT_NE(refused("http://h//dir/file"), "");
  EXPECT_NE(refused("http://h/x?filename=../y"), "");
  EXPECT_NE(refused("http://h/x.zip//a/../../b"), "");
  EXPECT_NE(refused("   "), "");
}

TEST(ArtifactUrl, CredentialsAreNotShown) {
  EXPECT_EQ(redacted("git::https://me:secret@h/r.git?ref=a"), "git::https://me:redacted@h/r.git?ref=a");
  EXPECT_EQ(redacted("https://h/x?sshkey=abc&y=1"), "https://h/x?sshkey=redacted&y=1");
  EXPECT_EQ(redacted("https://h/x?X-Amz-Signature=abc"), "https://h/x?X-Amz-Signature=redacted");
  EXPECT_EQ(redacted("github.com/user/repo"), "github.com/user/repo");
}

// Parsing does not crash on any input, and the subdirectory and file name of a parsed source never contain a ".."
// component.
RC_GTEST_PROP(ArtifactSource, AnyTextIsReadOrRefused, (const std::string& text)) {
  for (const std::string prefix : {"", "http://", "git::", "http://h/x.zip//", "github.com/a/b?"})
    for (const char* const mode : {"any", "file", "dir"}) {
      const auto source = parse_source(prefix + text, {}, mode);
      if (!source) continue;
      RC_ASSERT(('/' + source->subdir + '/').find("/../") == std::string::npos);
      RC_ASSERT(('/' + source->filename + '/').find("/../") == std::string::npos);
    }
}

RC_GTEST_PROP(ArtifactUrl, EscapingLosesNothing, (const std::string& text)) {
  RC_ASSERT(unescaped(escaped(text), true) == text);
}

}  // namespace
}  // namespace core::artifact
