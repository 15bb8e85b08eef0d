#include "io-real/host/plugins/plugin_resolver.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <thread>

#include "core/base/text.hpp"
#include "io-real/host/supervisor/own_resolver.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/mounts.hpp"

namespace io_real::host {

std::string with_name_servers(const std::vector<std::string>& servers, const std::filesystem::path& file,
                              const std::function<void()>& spawn) {
  std::string text;
  for (const std::string& server : servers) text += "nameserver " + server + '\n';
  for (const std::string& line : core::base::split<std::string>(read_small_file("/etc/resolv.conf").value_or(""), "\n"))
    if (!line.starts_with("nameserver")) text += line + '\n';
  if (read_small_file(file) != text && (!replace_file(file, text, false) || ::chmod(file.c_str(), 0644) != 0))
    return errno_text("write " + file.string(), errno);
  const auto enter = [&]() -> std::string {
    if (!use_own_resolver(file)) return errno_text("mount /etc/resolv.conf", errno);
    // The plugin must see what the agent mounts for its tasks later.
    const std::string mounts = read_small_file("/proc/thread-self/mountinfo").value_or("");
    if (std::ranges::none_of(parse_mountinfo(mounts),
                             [](const Mount& one) { return one.point == "/" && one.is_shared; }))
      return "the root mount is not shared";
    spawn();
    return "";
  };
  std::string error;
  try {
    std::thread([&] { error = enter(); }).join();
  } catch (const std::system_error& failure) {
    error = failure.what();
  }
  return error;
}

}  // namespace io_real::host
