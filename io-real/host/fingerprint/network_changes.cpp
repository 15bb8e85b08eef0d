#include "io-real/host/fingerprint/network_changes.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <optional>
#include <utility>

#include "io-real/host/fingerprint/fingerprint.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace io_real::host {
namespace {

// An address and its routes come one after the other, and each new container causes several messages.
constexpr int network_settle_ms = 500;

// Leaves out the link-local addresses, of which each container's interface has one.
std::string network_summary(const core::world::NetworkChanged& now) {
  std::string out = now.default_interface;
  for (const core::world::NetworkInterface& interface : now.interfaces)
    for (const std::string& address : interface.addresses)
      if (!address.starts_with("fe80:")) out += ' ' + interface.device + '=' + address;
  return out;
}

}  // namespace

NetworkChanges::NetworkChanges(std::function<void(core::world::NetworkChanged)> report)
    : report_(std::move(report)),
      netlink_(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE)),
      stop_(::eventfd(0, EFD_CLOEXEC)) {
  sockaddr_nl groups{};
  groups.nl_family = AF_NETLINK;
  groups.nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE;
  if (!stop_ || ::bind(netlink_.get(), reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0) return;
  const thread::SignalsBlocked blocked;
  thread_ = std::thread([this] { run(); });
}

NetworkChanges::~NetworkChanges() {
  if (!is_watching()) return;
  ::eventfd_write(stop_.get(), 1);
  thread_.join();
}

void NetworkChanges::run() const {
  std::optional<std::string> reported;
  do {
    core::world::NetworkChanged now{find_interfaces(), find_default_interface()};
    const std::string summary = network_summary(now);
    if (std::exchange(reported, summary) != summary) report_(std::move(now));
  } while (await_change());
}

// Returns false when the thread is to end. What the messages say does not matter, nor whether some were lost.
bool NetworkChanges::await_change() const {
  std::array<pollfd, 2> waits{{{stop_.get(), POLLIN, 0}, {netlink_.get(), POLLIN, 0}}};
  ::poll(waits.data(), waits.size(), -1);
  if (::poll(waits.data(), 1, network_settle_ms) > 0) return false;
  for (char byte = 0; ::recv(netlink_.get(), &byte, 1, 0) >= 0 || errno == ENOBUFS;) {
  }
  return true;
}

}  // namespace io_real::host
