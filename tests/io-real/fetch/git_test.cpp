// Tests fetching repositories from git's HTTP backend.
#include <fstream>

#include "tests/io-real/fetch/fetch_fixture.hpp"

namespace io_real::fetch {
namespace {

namespace fs = std::filesystem;

TEST_F(FetchTest, RepositoriesAreClonedAtTheirRef) {
  EXPECT_EQ(fetch("git::" + server->url("/git/repo.git")), "");
  EXPECT_EQ(text("local/file"), "second");
  EXPECT_TRUE(fs::exists(task() / "local" / ".git"));
  // Fetch again over the existing files.
  auto artifact = order("git::" + server->url("/git/repo.git"));
  artifact.options["ref"] = "v1";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("local/file"), "first");
  artifact.options["depth"] = "1";
  artifact.options["ref"] = "main";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("local/file"), "second");
  artifact.options = {{"ref", "nowhere"}};
  EXPECT_TRUE(fetch(artifact).error.ends_with("invalid ref: \"nowhere\""));
}

TEST_F(FetchTest, OneFolderOrFileOfARepository) {
  EXPECT_EQ(fetch("git::" + server->url("/git/repo.git//sub/*?ref=v1")), "");
  EXPECT_EQ(files(), "deep");
  EXPECT_EQ(text("local/deep"), "first");
  auto artifact = order("git::" + server->url("/git/repo.git/file"));
  artifact.mode = "file";
  artifact.destination = "web/local/single";
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("local/single"), "second");
}

TEST_F(FetchTest, ARepositorysLinksAreMadeAndNotFollowed) {
  EXPECT_EQ(fetch("git::" + server->url("/git/repo.git?ref=bad")), "");
  EXPECT_EQ(std::filesystem::read_symlink(task() / "local/out"), "/etc/passwd");
  auto artifact = order("git::" + server->url("/git/repo.git/out?ref=bad"));
  artifact.mode = "file";
  artifact.destination = "web/local/single";
  EXPECT_TRUE(fetch(artifact).error.ends_with("the repository does not contain the file \"out\""));
}

TEST_F(FetchTest, PasswordsOfRepositoriesStayOutOfThem) {
  std::string url = "git::" + server->url("/private-git/repo.git");
  const std::string refused = fetch(url);
  EXPECT_NE(refused.find("git exited with 128"), std::string::npos) << refused;
  url.insert(url.find("//") + 2, "me:secret@");
  EXPECT_EQ(fetch(url), "");
  EXPECT_EQ(text("local/file"), "second");
  EXPECT_EQ(text("local/.git/config").find("secret"), std::string::npos);
}

TEST_F(FetchTest, ARepositoryOfThisMachineNeedsAnExtraPath) {
  EXPECT_EQ(fetch("git::" + server->url("/git/repo.git")), "");  // the server has created the repository by now
  fs::path repository;
  for (const auto& entry : fs::directory_iterator(root))
    if (fs::exists(entry.path() / "repo.git")) repository = entry.path() / "repo.git";
  auto artifact = order("git::file://" + repository.string());
  artifact.destination = "web/local/copy";
  EXPECT_NE(fetch(artifact).error, "");
  for (const auto& passed : {root, repository.parent_path()})
    fs::permissions(passed, fs::perms::others_read | fs::perms::others_exec, fs::perm_options::add);
  EXPECT_NE(fetch(artifact).error, "");
  config.filesystem_isolation_extra_paths = {"d:r:" + repository.string()};
  fetcher =
      std::make_unique<Fetcher>(loop, config, [this](core::world::Event event) { events.push_back(std::move(event)); });
  EXPECT_EQ(fetch(artifact).error, "");
  EXPECT_EQ(text("local/copy/file"), "second");
}

}  // namespace
}  // namespace io_real::fetch
