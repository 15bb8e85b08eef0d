#include "io-real/telemetry/host_report.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <mntent.h>
#include <sys/statvfs.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cctype>
#include <cerrno>
#include <span>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "io-real/host/system/files.hpp"

namespace io_real::telemetry {
namespace {

namespace json = boost::json;

std::string system_name() {
  utsname name{};
  if (::uname(&name) != 0) return host::errno_text("uname", errno);
  return fmt::format("{} {} {} {} {}", name.machine, name.nodename, name.release, name.sysname, name.version);
}

std::span<const unsigned char> address_bytes(const sockaddr* address, int family) {
  if (family == AF_INET)
    return {reinterpret_cast<const unsigned char*>(&reinterpret_cast<const sockaddr_in*>(address)->sin_addr), 4};
  return reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr.s6_addr;
}

std::string address_text(const sockaddr* address, int family) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(family, address_bytes(address, family).data(), text.data(), text.size());
  return text.data();
}

json::array network_report() {
  json::array out;
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) {
    out.push_back(json::object{{"error", host::errno_text("getifaddrs", errno)}});
    return out;
  }
  for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    const int family = one->ifa_addr != nullptr && one->ifa_netmask != nullptr ? one->ifa_addr->sa_family : AF_UNSPEC;
    if (family != AF_INET && family != AF_INET6) continue;
    int bits = 0;
    for (const unsigned char byte : address_bytes(one->ifa_netmask, family)) bits += std::popcount(byte);
    const std::string address = address_text(one->ifa_addr, family);
    out.push_back(json::object{{"name", std::string(one->ifa_name)},
                               {"type", family == AF_INET ? "IPv4" : "IPv6"},
                               {"address", address},
                               {"host", address},
                               {"netmask", address_text(one->ifa_netmask, family)},
                               {"mask_bits", std::to_string(bits)},
                               {"string", fmt::format("{}/{}", address, bits)}});
  }
  ::freeifaddrs(all);
  return out;
}

bool looks_secret(std::string name, std::string_view value) {
  for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  constexpr std::array words{"TOKEN",   "SECRET",          "PASS", "KEY", "AUTH", "CREDENTIAL", "LICENSE",
                             "ENCRYPT", "AWS_METADATA_URL"};
  const bool is_url_with_user = value.contains("://") && value.contains('@');
  return is_url_with_user || std::ranges::any_of(words, [&](const char* word) { return name.contains(word); });
}

json::object environment_report() {
  json::object out;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view both = *entry;
    const std::string name(both.substr(0, both.find('=')));
    const std::string value(both.substr(std::min(name.size() + 1, both.size())));
    out[name] = looks_secret(name, value) ? "<redacted>" : value;
  }
  return out;
}

// Reports only local disks, because querying an unreachable network file system would hang.
json::object disk_report() {
  json::object out;
  FILE* const mounts = ::setmntent("/proc/self/mounts", "r");
  if (mounts == nullptr) return out;
  std::array<char, 8192> buffer{};
  for (mntent mount{}; ::getmntent_r(mounts, &mount, buffer.data(), buffer.size()) != nullptr;) {
    const std::string folder = mount.mnt_dir;
    const bool is_local = folder == "/" || std::string_view(mount.mnt_fsname).starts_with("/dev/") ||
                          std::string_view(mount.mnt_type) == "zfs";
    struct statvfs disk{};
    if (!is_local || ::statvfs(mount.mnt_dir, &disk) != 0) continue;
    out[folder] = json::object{{"DiskMB", (disk.f_blocks * disk.f_frsize) >> 20},
                               {"UsedMB", ((disk.f_blocks - disk.f_bavail) * disk.f_frsize) >> 20}};
  }
  ::endmntent(mounts);
  return out;
}

std::string file_report(const std::string& path) { return host::read_small_file(path).value_or("cannot read " + path); }

}  // namespace

std::string host_report() {
  return json::serialize(json::object{{"OS", system_name()},
                                      {"Network", network_report()},
                                      {"ResolvConf", file_report("/etc/resolv.conf")},
                                      {"Hosts", file_report("/etc/hosts")},
                                      {"Environment", environment_report()},
                                      {"Disk", disk_report()}});
}

}  // namespace io_real::telemetry
