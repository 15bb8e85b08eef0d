// A failed directory read must return an error, never a partial result.
#include <gtest/gtest.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <utility>

#include "io-real/disk/file_disk.hpp"
#include "tests/io-real/answers.hpp"
#include "tests/io-real/scratch_folder.hpp"
#include "tests/support/failing_read.hpp"

namespace {

namespace fs = std::filesystem;
namespace world = core::world;
using Call = tests::FailingRead::Call;

class FailingDisk : public testing::Test {
 protected:
  void SetUp() override {
    fs::create_directories(data_ / "raft");
    std::ofstream(data_ / "raft/a") << "one";
    std::ofstream(data_ / "raft/b") << "two";
  }

  /// Returns the contents of `folder` as "name=bytes name=bytes", or the error.
  std::string read(const std::string& folder) const {
    tests::Answers answers;
    auto disk =
        io_real::disk::FileDisk::open(data_.string(), [&](world::Event event) { answers.push(std::move(event)); });
    if (!disk) return disk.error();
    (*disk)->carry_out(world::ReadDirectory{{1}, folder});
    const auto event = answers.next();
    if (!event) return "no answer";
    const auto& answer = core::base::get<world::DirectoryRead>(*event);
    std::string text = answer.error;
    for (const auto& file : answer.files) text += (text.empty() ? "" : " ") + file.name + "=" + file.bytes;
    return text;
  }

  /// Like read(), but runs in a process in which one call under the data directory fails.
  std::string read_while(Call call, const std::string& path, int error = EIO, std::uint64_t times = 1) const {
    const fs::path told = scratch_.path() / "told";
    const int code = tests::run_with({call, (data_ / path).string(), error, times}, [&] {
      std::ofstream(told) << read("raft");
      return 0;
    });
    EXPECT_EQ(code, 0);
    std::ifstream in(told);
    return {std::istreambuf_iterator<char>(in), {}};
  }

  tests::ScratchFolder scratch_;
  fs::path data_ = scratch_.path() / "data";
};

TEST_F(FailingDisk, WhatCannotBeReadIsAnErrorWithItsPlace) {
  EXPECT_EQ(read("raft"), "a=one b=two");
  EXPECT_EQ(read_while(Call::open, "raft"), "open raft: Input/output error");
  EXPECT_EQ(read_while(Call::list, "raft"), "list raft: Input/output error");
  EXPECT_EQ(read_while(Call::stat, "raft/b"), "stat raft/b: Input/output error");
  EXPECT_EQ(read_while(Call::open, "raft/b"), "open raft/b: Input/output error");
  EXPECT_EQ(read_while(Call::read, "raft/b"), "read raft/b: Input/output error");
  EXPECT_EQ(read_while(Call::end, "raft/b"), "read raft/b: unexpected end of file after 0 of 3 bytes");
}

TEST_F(FailingDisk, AFolderThatMayNotBeReadIsNotEmpty) {
  EXPECT_EQ(read_while(Call::open, "raft", EACCES), "open raft: Permission denied");
}

TEST_F(FailingDisk, AFileThatGoesWhileItIsReadIsAnError) {
  EXPECT_EQ(read_while(Call::stat, "raft/a", ENOENT), "stat raft/a: No such file or directory");
  EXPECT_EQ(read_while(Call::open, "raft/a", ENOENT), "open raft/a: No such file or directory");
}

TEST_F(FailingDisk, AShortageIsGivenTimeToPass) {
  for (const int error : {EMFILE, ENFILE, ENOMEM, EINTR}) {
    EXPECT_EQ(read_while(Call::open, "raft", error, 2), "a=one b=two");
    EXPECT_EQ(read_while(Call::list, "raft", error, 2), "a=one b=two");
    EXPECT_EQ(read_while(Call::open, "raft/a", error, 2), "a=one b=two");
  }
}

TEST_F(FailingDisk, LinksAreFollowedAndThoseThatLeadNowhereAreNoEmptyFolders) {
  fs::rename(data_ / "raft", scratch_.path() / "volume");
  fs::create_directory_symlink(scratch_.path() / "volume", data_ / "raft");
  fs::rename(scratch_.path() / "volume/b", scratch_.path() / "b");
  fs::create_symlink(scratch_.path() / "b", scratch_.path() / "volume/b");
  EXPECT_EQ(read("raft"), "a=one b=two");
  fs::remove(scratch_.path() / "b");
  EXPECT_EQ(read("raft"), "stat raft/b: No such file or directory");
  fs::remove_all(scratch_.path() / "volume");
  const std::string nowhere = "open raft: the symlink's target does not exist";
  EXPECT_EQ(read("raft"), nowhere);
  EXPECT_EQ(read("raft/wal"), nowhere);
}

TEST_F(FailingDisk, AFolderThatNoFileSystemCouldSyncIsNoError) {
  const auto sync = [&](int error) {
    const fs::path told = scratch_.path() / "told";
    const int code = tests::run_with({Call::sync, (data_ / "raft").string(), error, 100}, [&] {
      tests::Answers answers;
      auto disk =
          io_real::disk::FileDisk::open(data_.string(), [&](world::Event event) { answers.push(std::move(event)); });
      (*disk)->carry_out(world::DiskBatch{{1}, {world::SyncDirectory{"raft"}}});
      const auto event = answers.next();
      std::ofstream(told) << (event ? core::base::get<world::DiskBatchDone>(*event).error : "no answer");
      return 0;
    });
    EXPECT_EQ(code, 0);
    std::ifstream in(told);
    return std::string{std::istreambuf_iterator<char>(in), {}};
  };
  for (const int error : {EINVAL, ENOTSUP, EBADF}) EXPECT_EQ(sync(error), "") << error;
  EXPECT_EQ(sync(EIO), "fsync raft: Input/output error");
}

}  // namespace
