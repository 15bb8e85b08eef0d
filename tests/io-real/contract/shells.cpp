#include "tests/io-real/contract/shells.hpp"

#include <gtest/gtest.h>
#include <linux/filter.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <fstream>

#include "io-real/disk/file_disk.hpp"
#include "io-real/net/streams.hpp"
#include "tests/io-real/loopback.hpp"
#include "tests/io-real/scratch_folder.hpp"
#include "tests/io-sim/puppet.hpp"

namespace tests {
namespace {

using namespace std::chrono_literals;

class RealShell final : public Shell {
 public:
  explicit RealShell(bool own_mount) : own_mount_(own_mount) {
    if (own_mount &&
        (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
         ::mount("disk", folder_.path().c_str(), "tmpfs", 0, "size=1m") != 0))
      throw std::runtime_error("cannot mount a disk");
    for (const int agent : {0, 1}) {
      const auto report = [this, agent](core::world::Event event) { events[agent].push_back(std::move(event)); };
      streams_[agent] =
          io_real::net::Streams::open(context_, {.rpc = loopback}, report, std::make_shared<io_real::net::Intake>())
              .value();
      streams_[agent]->start();
    }
    address_ = *streams_[1]->address(core::world::Listener::rpc);
    disk_ = io_real::disk::FileDisk::open(folder_.path(), [this](const core::world::Event& event) {
              boost::asio::post(context_, [this, event] { events[0].push_back(event); });
            }).value();
    ::getrlimit(RLIMIT_NOFILE, &descriptors_);
  }
  ~RealShell() override {
    ::setrlimit(RLIMIT_NOFILE, &descriptors_);
    disk_.reset();
    if (own_mount_) ::umount2(folder_.path().c_str(), MNT_DETACH);
  }

  void carry_out(int agent, core::world::Effect effect) override {
    core::base::visit(
        [&](auto& what) {
          if constexpr (requires { disk_->carry_out(what); }) disk_->carry_out(what);
          if constexpr (requires { streams_[agent]->carry_out(what); }) streams_[agent]->carry_out(what);
        },
        effect);
  }
  void step() override { context_.run_one_for(10ms); }
  core::Duration elapsed() const override { return std::chrono::steady_clock::now() - began_; }
  core::Address address() const override { return address_; }
  void stop_peer() override { streams_[1]->stop(); }

  // A socket filter drops packets before TCP sees them, and needs no privileges.
  void forget_connections() override {
    sock_filter drop{BPF_RET | BPF_K, 0, 0, 0};
    const sock_fprog program{1, &drop};
    for (int fd = 3; fd < 1024; ++fd) {
      sockaddr_in peer{};
      sockaddr_in own{};
      socklen_t size = sizeof peer;
      if (::getpeername(fd, reinterpret_cast<sockaddr*>(&peer), &size) != 0 || peer.sin_family != AF_INET) continue;
      ::getsockname(fd, reinterpret_cast<sockaddr*>(&own), &size);
      if (ntohs(peer.sin_port) != address_.port && ntohs(own.sin_port) != address_.port) continue;
      EXPECT_EQ(::setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program), 0);
    }
  }

  void set_fault(Fault fault, bool is_on) override {
    if (fault == Fault::no_descriptors) {
      const rlimit limit{is_on ? 0 : descriptors_.rlim_cur, descriptors_.rlim_max};
      EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &limit), 0);
    } else if (fault == Fault::read_only) {
      EXPECT_EQ(::mount(nullptr, folder_.path().c_str(), nullptr, MS_REMOUNT | (is_on ? MS_RDONLY : 0), nullptr), 0);
    } else {
      std::ofstream(folder_.path() / "filler") << std::string(is_on ? 2 << 20 : 0, 'x');
    }
  }

 private:
  bool own_mount_;
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  ScratchFolder folder_;
  boost::asio::io_context context_;
  std::unique_ptr<io_real::net::Streams> streams_[2];
  std::unique_ptr<io_real::disk::FileDisk> disk_;
  core::Address address_;
  rlimit descriptors_{};
};

class SimulatedShell final : public Shell {
 public:
  SimulatedShell() {
    for (const int agent : {0, 1})
      world_.start(
          world_.add_node(std::to_string(agent), agent == 0 ? "10.0.0.1" : "10.0.0.2", {},
                          [this, agent](std::uint64_t) { return std::make_unique<io_sim::Puppet>(diaries_[agent]); }));
  }

  void carry_out(int agent, core::world::Effect effect) override {
    diaries_[agent].next.push_back(std::move(effect));
    world_.signal(static_cast<io_sim::NodeId>(agent), core::world::Signal::hangup);
    world_.run_until(world_.now());
  }
  void step() override {
    world_.run_until(world_.now() + 10ms);
    for (const int agent : {0, 1})
      for (auto& [now, event] : std::exchange(diaries_[agent].heard, {}))
        if (!core::base::holds_alternative<core::world::Woken>(event) &&
            !core::base::holds_alternative<core::world::Signalled>(event))
          events[agent].push_back(std::move(event));
  }
  core::Duration elapsed() const override { return world_.now() - io_sim::TrueTime{}; }
  core::Address address() const override { return world_.address(1, io_sim::World::rpc_port); }
  void stop_peer() override { world_.kill(1); }
  void forget_connections() override { world_.forget_connections(0, 1); }
  void set_fault(Fault fault, bool is_on) override {
    io_sim::DiskFaults& faults = world_.disk(0).faults() = {};
    faults.no_descriptors = is_on && fault == Fault::no_descriptors;
    faults.is_read_only = is_on && fault == Fault::read_only;
    if (is_on && fault == Fault::disk_full) faults.capacity_bytes = world_.disk(0).used_bytes();
  }

 private:
  io_sim::Diary diaries_[2];
  io_sim::World world_{1, {}};
};

}  // namespace

std::unique_ptr<Shell> real_shell(bool own_mount) { return std::make_unique<RealShell>(own_mount); }
std::unique_ptr<Shell> simulated_shell() { return std::make_unique<SimulatedShell>(); }

}  // namespace tests
