// Runs the same cases against io-real and io-sim, and compares the events. io-sim/README.md lists what differs.
#include <gtest/gtest.h>

#include <functional>
#include <thread>

#include "core/describe/text.hpp"
#include "tests/io-real/contract/shells.hpp"
#include "tests/io-real/machine.hpp"

namespace tests {
namespace {

using namespace core::world;
using namespace std::chrono_literals;

// Drives one shell, and writes down the events that a case waits for.
struct Play {
  Shell& shell;
  std::vector<std::string> transcript{};

  template <class Wanted>
  Wanted take(int agent) {
    const core::Duration hung_at = shell.elapsed() + 2min;
    while (shell.events[agent].empty() && shell.elapsed() < hung_at) shell.step();
    if (shell.events[agent].empty()) throw std::runtime_error("no event came");
    const Event event = std::move(shell.events[agent].front());
    shell.events[agent].pop_front();
    if (!core::base::holds_alternative<Wanted>(event))
      throw std::runtime_error("unexpected: " + core::describe::text_of(event));
    return core::base::get<Wanted>(event);
  }
  template <class Wanted>
  Wanted expect(int agent) {
    Wanted event = take<Wanted>(agent);
    if constexpr (requires { event.peer; }) event.peer = {};
    // Only the cause is compared, not the name of the system call.
    if constexpr (requires { event.error; }) event.error.erase(0, event.error.rfind(':') + 1);
    transcript.push_back(core::describe::text_of(Event(event)));
    return event;
  }
  /// Returns the ID that the stream has at agent 1.
  StreamId connect(StreamId stream) {
    shell.carry_out(0, OpenStream{stream, shell.address()});
    expect<StreamConnected>(0);
    return expect<StreamAccepted>(1).stream;
  }
  std::string read(int agent, std::size_t bytes) {
    std::string out;
    while (out.size() < bytes) out += take<StreamReceived>(agent).bytes;
    return out;
  }
  DiskBatchDone write(std::vector<DiskOp> ops) {
    shell.carry_out(0, DiskBatch{{1}, std::move(ops)});
    return expect<DiskBatchDone>(0);
  }
  std::vector<FileContents> list(const std::string& folder) {
    shell.carry_out(0, ReadDirectory{{2}, folder});
    return expect<DirectoryRead>(0).files;
  }
};

void compare(const std::function<void(Play&)>& one_case, bool own_mount = false) {
  std::vector<std::string> transcripts[2];
  for (const bool is_real : {false, true})
    std::jthread([&] {
      SCOPED_TRACE(is_real ? "io-real" : "io-sim");
      EXPECT_NO_THROW({
        const auto shell = is_real ? real_shell(own_mount) : simulated_shell();
        Play play{*shell};
        one_case(play);
        transcripts[is_real] = play.transcript;
      });
    }).join();
  EXPECT_EQ(transcripts[0], transcripts[1]);
}

TEST(Sockets, WhatWasSentBeforeACloseArrivesInOrder) {
  compare([](Play& play) {
    const StreamId accepted = play.connect({2});
    play.shell.carry_out(1, SendStream{accepted, "hello"});
    EXPECT_EQ(play.read(0, 5), "hello");
    const std::string large(3 << 20, 'x');
    for (const std::string& bytes : {std::string("a"), large, std::string("z")})
      play.shell.carry_out(0, SendStream{{2}, bytes});
    play.shell.carry_out(0, CloseStream{{2}});
    EXPECT_TRUE(play.read(1, large.size() + 2) == 'a' + large + 'z');
    EXPECT_EQ(play.expect<StreamClosed>(1).reason, "EOF");
    EXPECT_TRUE(play.shell.events[0].empty());
  });
}

TEST(Sockets, AnAgentThatHasExitedClosesAndRefusesConnections) {
  compare([](Play& play) {
    play.connect({2});
    play.shell.stop_peer();
    play.expect<StreamClosed>(0);
    play.shell.carry_out(0, OpenStream{{4}, play.shell.address()});
    EXPECT_EQ(play.expect<StreamClosed>(0).reason, "connect: connection refused");
  });
}

TEST(Sockets, TooMuchUnsentDataEndsAStream) {
  compare([](Play& play) {
    play.connect({2});
    play.shell.carry_out(0, SendStream{{2}, std::string(65 << 20, 'x')});
    EXPECT_EQ(play.expect<StreamClosed>(0).reason, "write: send queue is full");
  });
}

TEST(Sockets, NoneOpensWithoutADescriptor) {
  compare([](Play& play) {
    play.shell.set_fault(Shell::Fault::no_descriptors, true);
    play.shell.carry_out(0, OpenStream{{2}, play.shell.address()});
    play.shell.set_fault(Shell::Fault::no_descriptors, false);
    EXPECT_EQ(play.expect<StreamClosed>(0).reason, "socket: too many open files");
    play.connect({4});
  });
}

// Agent 0 gives up on its data, and agent 1 on its keep-alive probes.
TEST(SilentSockets, OnlyTheSocketOptionsEndAForgottenConnection) {
  compare([](Play& play) {
    play.connect({2});
    play.shell.forget_connections();
    play.shell.carry_out(0, SendStream{{2}, "lost"});
    play.connect({4});
    while (play.shell.events[0].empty() && play.shell.events[1].empty() && play.shell.elapsed() < 2min)
      play.shell.step();
    EXPECT_GE(play.shell.elapsed(), 29s);
    for (const int agent : {0, 1}) EXPECT_EQ(play.expect<StreamClosed>(agent).reason, "read: connection timed out");
  });
}

TEST(Disks, FilesAreWrittenCutRenamedAndRemoved) {
  compare([](Play& play) {
    EXPECT_TRUE(play.list("d").empty());
    play.write({MakeDirectory{"d/below"}, WriteAt{"d/b", 3, "holes"}, Preallocate{"d/a", 8}, WriteAt{"d/a", 0, "ab"},
                WriteAt{"d/below/c", 0, "c"}, Sync{"d/a"}, SyncDirectory{"d"}});
    EXPECT_EQ(play.list("d").size(), 2U);
    play.write({Truncate{"d/b", 5}, Truncate{"d/b", 7}, Rename{"d/b", "d/a"}, Remove{"d/none"}, Remove{"d/below"}});
    EXPECT_EQ(play.list("d").at(0).bytes, std::string("\0\0\0ho\0\0", 7));
    EXPECT_TRUE(play.list("d/below").empty());
  });
}

TEST(Disks, ABatchStopsAtAMissingFile) {
  compare([](Play& play) {
    for (const DiskOp& op : {DiskOp(Truncate{"d/none", 1}), DiskOp(Sync{"d/none"}), DiskOp(Rename{"d/none", "d/x"})}) {
      const DiskBatchDone done = play.write({MakeDirectory{"d"}, op, WriteAt{"d/later", 0, "x"}});
      EXPECT_NE(done.error, "");
      EXPECT_EQ(done.ops_to_retry, 0U);
    }
    EXPECT_TRUE(play.list("d").empty());
  });
}

void refuse_and_retry(Play& play, Shell::Fault fault) {
  const std::vector<DiskOp> ops{WriteAt{"d/log", 0, std::string(8192, 'x')}, Sync{"d/log"}};
  play.write({MakeDirectory{"d"}});
  play.shell.set_fault(fault, true);
  EXPECT_EQ(play.write(ops).ops_to_retry, 2U);
  play.shell.set_fault(fault, false);
  EXPECT_EQ(play.write(ops).error, "");
  EXPECT_EQ(play.list("d").at(0).bytes.size(), 8192U);
}

TEST(Disks, AWriteWithoutADescriptorMayBeRetried) {
  compare([](Play& play) { refuse_and_retry(play, Shell::Fault::no_descriptors); });
}

TEST(Disks, AWriteToAFullOrReadOnlyDiskMayBeRetried) {
  if (!can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
  for (const Shell::Fault fault : {Shell::Fault::disk_full, Shell::Fault::read_only})
    compare([&](Play& play) { refuse_and_retry(play, fault); }, true);
}

}  // namespace
}  // namespace tests
