// Tests waiting on a file descriptor while other descriptors are being closed.
#include "io-real/host/system/watched.hpp"

#include <fcntl.h>

#include <array>
#include <optional>

#include <gtest/gtest.h>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "io-real/host/system/files.hpp"

namespace io_real::host {
namespace {

using boost::asio::posix::stream_descriptor;

struct OpenPipe {
  OpenPipe() {
    int ends[2] = {-1, -1};
    EXPECT_EQ(::pipe2(ends, O_CLOEXEC | O_NONBLOCK), 0);
    read.reset(ends[0]);
    write.reset(ends[1]);
  }
  Fd read;
  Fd write;
};

TEST(Watched, AnEventOfAClosedDescriptorIsNotTakenForOneOfTheNext) {
  boost::asio::io_context loop;
  OpenPipe wanted;
  std::optional<Watched> watched;
  bool came = false;

  // Two events arrive together. The first handler closes the other descriptor, whose event is already queued.
  std::array<OpenPipe, 2> others;
  std::array<std::optional<stream_descriptor>, 2> descriptors;
  for (std::size_t i = 0; i < others.size(); ++i) {
    descriptors[i].emplace(loop, others[i].read.release());
    ASSERT_TRUE(write_all(others[i].write.get(), "x"));
    descriptors[i]->async_wait(stream_descriptor::wait_read, [&, other = 1 - i](const boost::system::error_code&) {
      if (watched) return;
      descriptors[other].reset();
      watched.emplace(loop, std::move(wanted.read));
      watched->when_readable([&] { came = true; });
    });
  }
  loop.poll();
  ASSERT_TRUE(watched);
  EXPECT_FALSE(came) << "nothing was written";

  ASSERT_TRUE(write_all(wanted.write.get(), "x"));
  loop.run_for(std::chrono::seconds(60));
  EXPECT_TRUE(came);
}

TEST(Watched, IsNotToldOfOnceItIsGone) {
  boost::asio::io_context loop;
  OpenPipe pipe;
  bool came = false;
  std::optional<Watched> watched(std::in_place, loop, std::move(pipe.read));
  watched->when_readable([&] { came = true; });
  ASSERT_TRUE(write_all(pipe.write.get(), "x"));
  const Fd released = watched->release();
  watched.reset();
  loop.run_for(std::chrono::seconds(60));
  EXPECT_FALSE(came);
  char byte = 0;
  EXPECT_EQ(::read(released.get(), &byte, 1), 1) << "who took it back reads it";
}

}  // namespace
}  // namespace io_real::host
