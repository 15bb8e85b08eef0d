#include "io-real/telemetry/own_process.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <sstream>

#include <fmt/format.h>

#include "io-real/host/system/files.hpp"

namespace io_real::telemetry {
namespace {

// Parses the /proc `stat` file of a process or thread. Fields are numbered as in proc(5).
class StatFile {
 public:
  explicit StatFile(const std::string& folder) {
    const std::string line = host::read_line(folder + "/stat");
    std::istringstream rest(line.substr(line.rfind(')') + 1));  // the process name may itself contain ')'
    fields_.assign(std::istream_iterator<std::string>(rest), {});
  }
  bool was_read() const { return fields_.size() + first_field > 22; }
  const std::string& state() const { return fields_.front(); }
  double cpu_seconds() const { return seconds(14) + seconds(15); }
  double seconds_after_boot() const { return seconds(22); }

 private:
  static constexpr std::size_t first_field = 3;
  double seconds(std::size_t number) const {
    return std::strtod(fields_[number - first_field].c_str(), nullptr) / static_cast<double>(::sysconf(_SC_CLK_TCK));
  }
  std::vector<std::string> fields_;
};

// Parses a file with lines such as "VmRSS: 12 kB".
std::map<std::string, double> numbers_in(const char* path) {
  std::map<std::string, double> out;
  std::ifstream file(path);
  for (std::string key, rest; file >> key && std::getline(file, rest);)
    out[key] = std::strtod(rest.c_str(), nullptr) * (rest.ends_with(" kB") ? 1024 : 1);
  return out;
}

struct Region {
  Mapping mapping;
  std::string permissions;
  std::uint64_t resident = 0;
};

std::vector<Region> regions_in(const char* path) {
  std::vector<Region> out;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("Rss:") && !out.empty()) out.back().resident = std::strtoull(&line[4], nullptr, 10) * 1024;
    std::istringstream words(line);
    Region one;
    char dash = 0;
    std::string device, inode;
    words >> std::hex >> one.mapping.start >> dash >> one.mapping.limit >> one.permissions >> one.mapping.offset >>
        device >> inode;
    if (!words || dash != '-') continue;
    std::getline(words >> std::ws, one.mapping.file);
    out.push_back(std::move(one));
  }
  return out;
}

}  // namespace

std::map<std::string, double> process_figures() {
  std::map<std::string, double> out;
  const auto status = numbers_in("/proc/self/status");
  for (const auto& [key, name] : {std::pair{"VmRSS:", "process_resident_memory_bytes"},
                                  {"RssAnon:", "process_anonymous_memory_bytes"},
                                  {"VmSize:", "process_virtual_memory_bytes"},
                                  {"Threads:", "process_threads"}})
    if (const auto found = status.find(key); found != status.end()) out[name] = found->second;
  if (const StatFile stat("/proc/self"); stat.was_read()) {
    static const double booted = numbers_in("/proc/stat")["btime"];
    out["process_cpu_seconds_total"] = stat.cpu_seconds();
    out["process_start_time_seconds"] = booted + stat.seconds_after_boot();
  }
  if (const std::size_t open = host::paths_in("/proc/self/fd").size(); open > 0)
    out["process_open_fds"] = static_cast<double>(open - 1);  // exclude the descriptor used for listing
  if (rlimit limit{}; ::getrlimit(RLIMIT_NOFILE, &limit) == 0)
    out["process_max_fds"] = static_cast<double>(limit.rlim_cur);
  return out;
}

std::string command_line() {
  std::string out = host::read_small_file("/proc/self/cmdline").value_or("");
  if (out.ends_with('\0')) out.pop_back();
  return out;
}

std::vector<Mapping> executable_mappings() {
  std::vector<Mapping> out;
  for (Region& region : regions_in("/proc/self/maps"))
    if (region.permissions.contains('x')) out.push_back(std::move(region.mapping));
  return out;
}

Profile memory_profile() {
  std::map<std::string, std::uint64_t> by_file;
  for (const Region& region : regions_in("/proc/self/smaps")) by_file[region.mapping.file] += region.resident;
  Profile out{"resident_space", "bytes", "Resident memory by mapping. Allocation sites are not recorded."};
  for (const auto& [file, bytes] : by_file)
    if (bytes > 0)
      out.samples.push_back(
          {bytes, {file.empty() ? "heap and thread stacks" : file, file.starts_with('/') ? "files" : "anonymous"}});
  return out;
}

Profile thread_profile() {
  Profile out{"threads", "count", "Threads, and where in the kernel they wait. This program has no goroutines."};
  for (const std::filesystem::path& folder : host::paths_in("/proc/self/task")) {
    const StatFile stat(folder);
    if (!stat.was_read()) continue;  // the thread has exited
    const std::string id = folder.filename();
    const std::string place = host::read_line(folder / "wchan");
    out.samples.push_back(
        {1,
         {"state " + stat.state() + (place.empty() || place == "0" ? "" : " in " + place),
          fmt::format("{} {}, {:.2f}s of CPU", id == std::to_string(::getpid()) ? "event loop" : "thread", id,
                      stat.cpu_seconds())}});
  }
  return out;
}

}  // namespace io_real::telemetry
