#include "agent/config/tzdata.hpp"

#include <fstream>
#include <string>

#include "core/cron/tzif.hpp"

namespace agent::config {

core::cron::TimeZones read_tzdata(const std::filesystem::path& folder, std::int64_t now) {
  constexpr std::streamsize max_zone_bytes = 16 << 10;  // the largest real zone file is 4 KiB
  core::cron::TimeZones out;
  std::string bytes(max_zone_bytes, '\0');
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().lexically_relative(folder).string();
    // Zone names start with a capital letter. This skips index files and the copies in "posix" and "right".
    if (name.front() < 'A' || name.front() > 'Z') {
      entry.disable_recursion_pending();
      continue;
    }
    if (std::error_code unreadable; !entry->is_regular_file(unreadable)) continue;
    std::ifstream file(entry->path(), std::ios::binary);
    file.read(bytes.data(), max_zone_bytes);
    core::cron::add_zone(out, name, {bytes.data(), static_cast<std::size_t>(file.gcount())}, now);
  }
  return out;
}

}  // namespace agent::config
